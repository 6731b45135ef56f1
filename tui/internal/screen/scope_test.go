package screen

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/theme"
)

// TestScope_Window: whole days are written as days, the last one included.
func TestScope_Window(t *testing.T) {
	zone, err := time.LoadLocation("America/Sao_Paulo")
	if err != nil {
		t.Fatal(err)
	}
	at := func(day, hour int) time.Time { return time.Date(2026, 12, day, hour, 0, 0, 0, zone) }
	for _, c := range []struct {
		from, to time.Time
		en, pt   string
	}{
		{at(15, 0), at(16, 0), "day 2026-12-15 -03", "dia 15/12/2026 -03"},
		{at(15, 0), at(20, 0), "days 2026-12-15 to 2026-12-19 -03", "dias 15/12/2026 a 19/12/2026 -03"},
		{
			at(15, 9), at(20, 0), "2026-12-15 09:00 -03 to 2026-12-20 00:00 -03",
			"15/12/2026 09:00 -03 a 20/12/2026 00:00 -03",
		},
		{
			at(15, 0), at(15, 9), "2026-12-15 00:00 -03 to 2026-12-15 09:00 -03",
			"15/12/2026 00:00 -03 a 15/12/2026 09:00 -03",
		},
	} {
		for language, want := range map[message.Language]string{message.English: c.en, message.Portuguese: c.pt} {
			e := &Env{Printer: text.NewPrinter(language, time.UTC), Theme: theme.Fixed(theme.Dark)}
			if got := e.Scope(record.Scope{From: &c.from, To: &c.to, Zone: zone.String()}); got != want {
				t.Errorf("%q, want %q", got, want)
			}
		}
	}
}
