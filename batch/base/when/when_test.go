package when

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"
)

func zoneOf(t testing.TB, name string) *time.Location {
	t.Helper()
	zone, err := time.LoadLocation(name)
	if err != nil {
		t.Fatal(err)
	}
	return zone
}

// Spellings of 2026-10-14T17:00:00Z, for a reader in São Paulo.
var spellings = []string{
	"2026-10-14 14:00:00 -03", "2026-10-14 17:00:00 UTC", "2026-10-14 14:00:00-03", "2026-10-14T17:00Z",
	"2026-10-14T14:00:00-0300", " 2026-10-14  14:00 ", "2026/10/14 2:00 PM", "10/14/2026, 2:00:00\u202fPM",
	"14.10.2026 14:00:00.00 -03", "Wed, 14 Oct 2026 17:00:00 +0000 (UTC)", "14-OCT-2026 14:00",
	"October 14, 2026 at 2:00pm", "14 de outubro de 2026 às 14:00", "2026-10-14T14:00-03:00[America/Sao_Paulo]",
	"Wed Oct 14 2026 14:00:00 GMT-0300 (Brasilia Standard Time)", "2026-10-14 13:53:32-03:06:28",
}

func TestParse_Spellings(t *testing.T) {
	t.Parallel()
	zone := zoneOf(t, "America/Sao_Paulo")
	for _, text := range spellings {
		got, err := Parse([]byte(text), Evident, zone)
		if err != nil || got.Day || got.At.UTC().Format(time.RFC3339Nano) != "2026-10-14T17:00:00Z" {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"2018-11-04", "2018/11/4", "4 Nov 2018", "2018-11-04 -02"} {
		got, err := Parse([]byte(text), Unknown, zone)
		if err != nil || !got.Day || got.At.Format(time.RFC3339) != "2018-11-04T01:00:00-02:00" {
			t.Errorf("a day without midnight, %q: %v, %v", text, got, err)
		}
	}
	if got, err := Parse([]byte("2026-10-14 UTC"), Unknown, zone); err != nil || got.Day || got.At != got.Reading {
		t.Errorf("a day of another zone: %v, %v", got, err)
	}
}

func TestParse_RefusalsNameTheCause(t *testing.T) {
	t.Parallel()
	zone := zoneOf(t, "America/New_York")
	for _, c := range []struct {
		order Order
		want  error
		texts string
	}{
		{Evident, ErrOrder, "10/11/2026|1-2-2026 10:00"},
		{Unknown, ErrOrder, "14/10/2026"},
		{DayFirst, errMonthFirst, "10/14/2026"},
		{MonthFirst, errDayFirst, "14/10/2026"},
		{DayFirst, errNoYear, "14/10/26 10:00|14 Oct 14:00 -03|14/10|14:00:00 UTC"},
		{DayFirst, errNoTime, "|2026-02-29|2026-10-14 13:00 PM|2026-10-14-09|14 Foo 2026|20261014|2026-10-14 9"},
		{DayFirst, errOffset, "2026-10-14T09:00+16|2026-10-14T09:00Z+03|2026-10-14 09:00 -03 BC"},
		{DayFirst, ErrClockChange, "2026-03-08 02:30|2026-11-01 1:30 AM"},
	} {
		for text := range strings.SplitSeq(c.texts, "|") {
			if got, err := Parse([]byte(text), c.order, zone); !errors.Is(err, c.want) {
				t.Errorf("%q: %v, %v; want %v", text, got.At, err, c.want)
			}
		}
	}
	for _, name := range []string{"CST", "EST", "AMT"} {
		_, err := Parse([]byte("2026-07-01 10:00 "+name), Unknown, zone)
		if err == nil || !strings.Contains(err.Error(), "ends in "+name) {
			t.Errorf("%s in New York's summer: %v", name, err)
		}
	}
}

// TestParse_ReadsWhatWasWritten: random instants, half of them near a clock change, as Reprise, psql in each
// DateStyle, and others write them.
func TestParse_ReadsWhatWasWritten(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	layouts := map[Order][]string{
		Unknown: {
			time.RFC3339, time.RFC1123, time.RFC1123Z, time.UnixDate, time.RubyDate, "2006-01-02 15:04:05 MST",
			"2006-01-02 15:04:05 -0700 MST", "Mon Jan 02 15:04:05 2006 MST", "Mon 02 Jan 15:04:05 2006 MST",
			"20060102T150405Z0700", "January 2, 2006 3:04:05 PM MST",
		},
		DayFirst:   {"02/01/2006 15:04:05 MST", "02.01.2006 15:04:05.00 MST"},
		MonthFirst: {"1/2/2006 3:04:05 PM MST"},
	}
	for _, name := range []string{"UTC", "America/Sao_Paulo", "America/New_York", "Europe/London", "Asia/Kathmandu"} {
		zone := zoneOf(t, name)
		for i := range 200 {
			at := time.Unix(1e9+random.Int64N(1e9), 0).In(zone)
			if _, change := at.ZoneBounds(); i%2 == 0 && !change.IsZero() {
				at = change.Add(time.Duration(random.IntN(7200)-3600) * time.Second)
			}
			for order, list := range layouts {
				for _, layout := range list {
					if got, err := Parse([]byte(at.Format(layout)), order, zone); err != nil || !got.At.Equal(at) {
						t.Fatalf("%q in %s: %v, %v", at.Format(layout), zone, got.At, err)
					}
				}
			}
		}
	}
}

func TestDuration(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]time.Duration{
		"0": 0, "1min": time.Minute, "1.5d": 36 * time.Hour, "2 Weeks": 336 * time.Hour, "-1 dia": -24 * time.Hour,
	} {
		if got, err := Duration(text); got != want || err != nil {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
	for want, texts := range map[error]string{
		errNoUnit: "10|1h30|0.5", errCalendar: "6M|6mo|1y|2 meses", errTooLong: "106752d|106751d 24h|9999999999h",
		ErrNoDuration: "|d|1,5h|2026-10-14|14 Oct 2026|1d-1h",
	} {
		for text := range strings.SplitSeq(texts, "|") {
			if got, err := Duration(text); !errors.Is(err, want) {
				t.Errorf("%q: %v, %v; want %v", text, got, err, want)
			}
		}
	}
	random := rand.New(rand.NewPCG(3, 4))
	for range 1000 {
		s := random.Int64N(9e9)
		text := fmt.Sprintf("%dd%d h %dmin %d seconds", s/86400, s/3600%24, s/60%60, s%60)
		if got, err := Duration(text); got != time.Duration(s)*time.Second || err != nil {
			t.Fatalf("%q: %v, %v", text, got, err)
		}
	}
}

// FuzzRead: no text is both a time and a duration, and an evident time is one of the two orders and the only one.
func FuzzRead(f *testing.F) {
	for _, text := range append([]string{"1d 12h", "03/10/2026", "2026-11-01 01:30 EST"}, spellings...) {
		f.Add(text)
	}
	zone := zoneOf(f, "America/New_York")
	f.Fuzz(func(t *testing.T, text string) {
		d, noDuration := Duration(text)
		if d < 0 && !strings.Contains(text, "-") {
			t.Errorf("%q overflows: %v", text, d)
		}
		got, err := Parse([]byte(text), Evident, zone)
		if err != nil {
			return
		}
		if noDuration == nil {
			t.Errorf("%q is %v and %v", text, got.At, d)
		}
		if want, err := time.Parse(time.RFC3339Nano, text); err == nil && !want.Equal(got.At) {
			t.Errorf("%q is %v, not %v", text, want, got.At)
		}
		other, err := Parse([]byte(text), DayFirst, zone)
		if err != nil {
			other, err = Parse([]byte(text), MonthFirst, zone)
		}
		if err != nil || !other.At.Equal(got.At) {
			t.Errorf("%q is %v, and in an order %v, %v", text, got.At, other.At, err)
		}
	})
}
