package text

import (
	"errors"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/batch/message"
)

func TestTimes_ByLocale(t *testing.T) {
	at := time.Date(2026, time.November, 10, 0, 0, 0, 0, time.FixedZone("EST", -5*3600))
	t.Setenv("LC_ALL", "")
	for _, locale := range []string{"en_US.UTF-8", "en_GB.UTF-8", "pt_BR", "C"} {
		t.Setenv("LC_TIME", locale)
		for _, language := range []message.Language{message.English, message.Portuguese} {
			p := NewPrinter(language, at.Location())
			for _, printed := range []string{p.Time(at), p.Minute(at), p.Day(at), p.UTC(at)} {
				if got, _, err := p.Times(p.Zone).Instant(printed); err != nil || !got.Equal(at) {
					t.Errorf("%s: %q is %v, %v", locale, printed, got, err)
				}
			}
			day, err := p.Times(p.Zone).Day("10/11/2026")
			refused := locale == "en_US.UTF-8" && language == message.English
			if errors.Is(err, when.ErrOrder) != refused || !refused && day.String() != "2026-11-10" {
				t.Errorf("%s, language %v: %v, %v", locale, language, day, err)
			}
		}
	}
}
