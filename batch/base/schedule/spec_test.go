package schedule_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/base/schedule"
)

// TestP10_Slots_AcrossClockChanges: a slot in the skipped hour fires once, right after the jump; one in the
// repeated hour fires once; a schedule for every hour goes by elapsed time.
func TestP10_Slots_AcrossClockChanges(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, spec, zone, after string
		want                    []string
	}{
		{
			"spring forward", "30 2 * * *", "America/New_York", "2026-03-07T00:00:00-05:00",
			[]string{"2026-03-07T02:30:00-05:00", "2026-03-08T03:00:00-04:00", "2026-03-09T02:30:00-04:00"},
		},
		{
			"spring forward in Lisbon", "30 1 * * *", "Europe/Lisbon", "2026-03-28T00:00:00Z",
			[]string{"2026-03-28T01:30:00Z", "2026-03-29T02:00:00+01:00", "2026-03-30T01:30:00+01:00"},
		},
		{
			"the skipped hour is midnight", "0 0 * * *", "America/Sao_Paulo", "2018-11-02T12:00:00-03:00",
			[]string{"2018-11-03T00:00:00-03:00", "2018-11-04T01:00:00-02:00", "2018-11-05T00:00:00-02:00"},
		},
		{
			"the day before midnight is repeated", "0 0 * * *", "America/Sao_Paulo", "2018-02-17T12:00:00-02:00",
			[]string{"2018-02-18T00:00:00-03:00", "2018-02-19T00:00:00-03:00"},
		},
		{
			"the repeated hour is before midnight", "30 23 * * *", "America/Sao_Paulo", "2018-02-17T12:00:00-02:00",
			[]string{"2018-02-17T23:30:00-02:00", "2018-02-18T23:30:00-03:00"},
		},
		{
			"fall back", "30 1 * * *", "America/New_York", "2026-10-31T12:00:00-04:00",
			[]string{"2026-11-01T01:30:00-04:00", "2026-11-02T01:30:00-05:00"},
		},
		{
			"fall back in Lisbon", "30 1 * * *", "Europe/Lisbon", "2026-10-24T12:00:00+01:00",
			[]string{"2026-10-25T01:30:00+01:00", "2026-10-26T01:30:00Z"},
		},
		{
			"asked between the two readings", "30 1 * * *", "America/New_York", "2026-11-01T01:10:00-05:00",
			[]string{"2026-11-02T01:30:00-05:00"},
		},
		{
			"several slots in the skipped hour are one", "*/20 2 * * *", "America/New_York",
			"2026-03-08T00:00:00-05:00",
			[]string{"2026-03-08T03:00:00-04:00", "2026-03-09T02:00:00-04:00"},
		},
		{
			"every five minutes through the repeated hour", "*/5 * * * *", "America/New_York",
			"2026-11-01T01:50:00-04:00",
			[]string{"2026-11-01T01:55:00-04:00", "2026-11-01T01:00:00-05:00", "2026-11-01T01:05:00-05:00"},
		},
		{
			"every five minutes over the jump", "*/5 * * * *", "America/New_York", "2026-03-08T01:50:00-05:00",
			[]string{"2026-03-08T01:55:00-05:00", "2026-03-08T03:00:00-04:00", "2026-03-08T03:05:00-04:00"},
		},
		{
			"at an interval", "@every 90m", "America/New_York", "2026-11-01T00:00:00-04:00",
			[]string{"2026-11-01T01:30:00-04:00", "2026-11-01T02:00:00-05:00"},
		},
		{
			"a leap day", "0 3 29 2 *", "UTC", "2026-01-01T00:00:00Z",
			[]string{"2028-02-29T03:00:00Z", "2032-02-29T03:00:00Z"},
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			spec, err := schedule.Parse(tc.spec)
			if err != nil {
				t.Fatal(err)
			}
			zone := zoneOf(t, tc.zone)
			at := instant(t, tc.after)
			var got []string
			for range tc.want {
				at = schedule.Next(spec, zone, at)
				got = append(got, at.In(zone).Format(time.RFC3339))
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// TestP10_Days_OneSlotEach in each zone and hour, over a year with both changes.
func TestP10_Days_OneSlotEach(t *testing.T) {
	t.Parallel()
	for zoneName, year := range map[string]int{
		"America/New_York": 2026, "Europe/Lisbon": 2026,
		"America/Sao_Paulo": 2018, "Australia/Lord_Howe": 2026, "UTC": 2026,
	} {
		zone := zoneOf(t, zoneName)
		for hour := range 24 {
			spec, err := schedule.Parse(fmt.Sprintf("30 %d * * *", hour))
			if err != nil {
				t.Fatal(err)
			}
			days := map[string]int{}
			end := time.Date(year+1, 1, 1, 0, 0, 0, 0, zone)
			for at := schedule.Next(spec, zone,
				time.Date(year, 1, 1, 0, 0, 0, -1, zone)); at.Before(end); at = schedule.Next(spec, zone, at) {
				days[at.In(zone).Format(time.DateOnly)]++
			}
			for day, n := range days {
				if n != 1 {
					t.Errorf("%s, hour %d: %d slots on %s", zoneName, hour, n, day)
				}
			}
			if len(days) != 365 {
				t.Errorf("%s, hour %d: slots on %d days", zoneName, hour, len(days))
			}
		}
	}
}

// TestSpecs_NeverFiringRefused, and none panics.
func TestSpecs_NeverFiringRefused(t *testing.T) {
	t.Parallel()
	for _, spec := range []string{
		"CRON_TZ=America/Sao_Paulo", "TZ=", "0 2 31 2 *", "0 2 * * 8", "", "   ", "🌙 2 * * *",
		"0 2 * *", "* * * * * *", "60 2 * * *", "@every", "@nonsense",
	} {
		if s, err := schedule.Parse(spec); err == nil {
			t.Errorf("%q was taken; next firing %s", spec, s.Next(time.Now()))
		}
	}
	// Where both days are given, cron means either of them.
	spec, err := schedule.Parse("0 2 */2 * 1")
	if err != nil {
		t.Fatal(err)
	}
	at := instant(t, "2026-06-01T00:00:00Z")
	var got []string
	for range 5 {
		at = schedule.Next(spec, time.UTC, at)
		got = append(got, at.Format("Mon 02"))
	}
	if diff := cmp.Diff([]string{"Mon 01", "Wed 03", "Fri 05", "Sun 07", "Mon 08"}, got); diff != "" {
		t.Error(diff)
	}
}

func instant(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

func zoneOf(t *testing.T, name string) *time.Location {
	t.Helper()
	zone, err := time.LoadLocation(name)
	if err != nil {
		t.Fatal(err)
	}
	return zone
}
