package schedule_test

import (
	"errors"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/when"
)

// TestDayWithoutMidnight begins at the end of the jump; the one with two begins at the first; the eve has its hours.
func TestDayWithoutMidnight(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ zone, day, from, to string }{
		{"America/Santiago", "2026-09-05", "2026-09-05T00:00:00-04:00", "2026-09-06T01:00:00-03:00"},
		{"America/Santiago", "2026-09-06", "2026-09-06T01:00:00-03:00", "2026-09-07T00:00:00-03:00"},
		{"Atlantic/Azores", "2026-03-29", "2026-03-29T01:00:00Z", "2026-03-30T00:00:00Z"},
		{"Atlantic/Azores", "2026-10-25", "2026-10-25T00:00:00Z", "2026-10-26T00:00:00-01:00"},
		{"America/Havana", "2026-03-08", "2026-03-08T01:00:00-04:00", "2026-03-09T00:00:00-04:00"},
		{"America/Havana", "2026-11-01", "2026-11-01T00:00:00-04:00", "2026-11-02T00:00:00-05:00"},
		{"America/Sao_Paulo", "2018-11-04", "2018-11-04T01:00:00-02:00", "2018-11-05T00:00:00-02:00"},
		{"America/Sao_Paulo", "2018-02-17", "2018-02-17T00:00:00-02:00", "2018-02-18T00:00:00-03:00"},
		// The clocks go back a minute after midnight, into the day before.
		{"America/St_Johns", "2010-11-07", "2010-11-07T00:00:00-02:30", "2010-11-08T00:00:00-03:30"},
		{"America/Nuuk", "2024-03-30", "2024-03-30T00:00:00-02:00", "2024-03-31T00:00:00-01:00"},
		{"Pacific/Apia", "2011-12-29", "2011-12-29T00:00:00-10:00", "2011-12-31T00:00:00+14:00"},
		{"Pacific/Apia", "2011-12-30", "2011-12-31T00:00:00+14:00", "2011-12-31T00:00:00+14:00"},
	} {
		day, err := schedule.ParseDay(tc.day, zoneOf(t, tc.zone))
		if err != nil {
			t.Fatal(err)
		}
		from, to := day.Window()
		if got := from.Format(time.RFC3339) + " " + to.Format(time.RFC3339); got != tc.from+" "+tc.to {
			t.Errorf("%s in %s: %s, want %s %s", tc.day, tc.zone, got, tc.from, tc.to)
		}
	}
}

// TestSlot_AfterJumpOwnDay: the jump at the end of 30 March ends on the 31st.
func TestSlot_AfterJumpOwnDay(t *testing.T) {
	t.Parallel()
	zone := zoneOf(t, "America/Nuuk")
	spec, err := schedule.Parse("30 23 * * *")
	if err != nil {
		t.Fatal(err)
	}
	at := instant(t, "2024-03-29T12:00:00Z")
	for _, want := range []string{
		"2024-03-29T23:30:00-02:00 of 2024-03-29", "2024-03-31T00:00:00-01:00 of 2024-03-30",
		"2024-03-31T23:30:00-01:00 of 2024-03-31",
	} {
		at = schedule.Next(spec, zone, at)
		if got := at.In(zone).Format(time.RFC3339) + " of " + schedule.DayOfSlot(spec, zone, at).String(); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// TestInstants_Written, and those that a clock change makes mean none or two.
func TestInstants_Written(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		zone, text, want string
		day              bool
	}{
		{"America/Sao_Paulo", "2018-11-04", "2018-11-04T01:00:00-02:00", true},
		{"America/Sao_Paulo", "04/11/2018", "2018-11-04T01:00:00-02:00", true},
		{"America/Sao_Paulo", "2026-10-14T09:30", "2026-10-14T09:30:00-03:00", false},
		{"America/Sao_Paulo", "14/10/2026 09:30:01", "2026-10-14T09:30:01-03:00", false},
		{"America/Sao_Paulo", "2026-10-14 09:30:01.5", "2026-10-14T09:30:01.5-03:00", false},
		{"America/Sao_Paulo", "2026-10-14T09:30:00Z", "2026-10-14T09:30:00Z", false},
		{"America/New_York", "2026-11-01T02:00", "2026-11-01T02:00:00-05:00", false},
		{"America/New_York", "2026-11-01T00:59:59", "2026-11-01T00:59:59-04:00", false},
	} {
		at, day, err := (schedule.Reader{Zone: zoneOf(t, tc.zone)}).Instant(tc.text)
		if err != nil || at.Format(time.RFC3339Nano) != tc.want || day != tc.day {
			t.Errorf("%s: %s, %v, %v", tc.text, at.Format(time.RFC3339Nano), day, err)
		}
	}
	for zone, texts := range map[string][]string{
		"America/New_York":    {"2026-03-08T02:30", "2026-11-01T01:00", "2026-11-01T01:59:59"},
		"Australia/Lord_Howe": {"2026-10-04T02:15", "2026-04-05T01:45"},
		"Antarctica/Troll":    {"2026-03-29T01:30", "2026-10-25T01:00", "2026-10-25T02:59"}, // two hours
		"America/Sao_Paulo":   {"2018-11-04 00:00", "2018-02-17T23:30"},
	} {
		for _, text := range texts {
			reader := schedule.Reader{Zone: zoneOf(t, zone)}
			if at, _, err := reader.Instant(text); !errors.Is(err, when.ErrClockChange) {
				t.Errorf("%s in %s: %s, %v", text, zone, at, err)
			}
		}
	}
	for _, text := range []string{
		"", "yesterday", "2026-02-30", "31/02/2026", "2026-10-14T25:00",
		"2026-10-14T09:30:00-3",
	} {
		reader := schedule.Reader{Zone: time.UTC}
		if at, _, err := reader.Instant(text); err == nil || errors.Is(err, when.ErrClockChange) {
			t.Errorf("%q: %s, %v", text, at, err)
		}
	}
}

// TestOnceADay: of a schedule that may have two slots on one date it is not said.
func TestOnceADay(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		"0 2 * * *": true, "@daily": true, "@weekly": true, "5 0 1 * 1": true,
		"0 2,3 * * *": false, "*/30 2 * * *": false, "0 * * * *": false, "* * * * *": false, "@hourly": false,
		"@every 24h": false, "@every 5m": false,
	} {
		spec, err := schedule.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := schedule.OnceADay(spec); got != want {
			t.Errorf("%s: %v", text, got)
		}
	}
}

// TestDayBefore_NoGap: daily reports cover every instant of a year, whatever the clocks do at their time.
func TestDayBefore_NoGap(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"America/New_York", "America/Santiago", "Australia/Lord_Howe", "Africa/Cairo", "UTC"} {
		zone, err := schedule.Zone(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, spec := range []string{"0 8 * * *", "30 2 * * *", "15 0 * * *", "59 23 * * *"} {
			daily, err := schedule.Parse(spec)
			if err != nil {
				t.Fatal(err)
			}
			slot := schedule.Next(daily, zone, time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC))
			for range 366 {
				next := schedule.Next(daily, zone, slot)
				if from := schedule.DayBefore(next, zone); from.After(slot) || slot.Sub(from) > time.Hour {
					t.Errorf("%s, %s: the report at %s begins at %s, the one before ended at %s", name, spec, next, from, slot)
				}
				slot = next
			}
		}
	}
}
