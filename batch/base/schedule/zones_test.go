package schedule_test

import (
	"archive/zip"
	"crypto/sha256"
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/schema/pgtest"
)

// The years over which every zone is tried.
const firstYear, lastYear = 2000, 2030

// everyZone lists the zones of the tz database that comes with Go, one of each set of aliases.
func everyZone(t *testing.T) []*time.Location {
	t.Helper()
	if testing.Short() {
		t.Skip("volume: every zone over thirty years")
	}
	root, err := pgtest.Command(t, "go", "env", "GOROOT").Output() // a build with -trimpath does not know it
	if err != nil {
		t.Fatal(err)
	}
	archive, err := zip.OpenReader(filepath.Join(strings.TrimSpace(string(root)), "lib", "time", "zoneinfo.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	seen := map[[32]byte]bool{}
	var zones []*time.Location
	for _, f := range archive.File {
		if strings.HasSuffix(f.Name, "/") {
			continue
		}
		r, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		data, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		if sum := sha256.Sum256(data); seen[sum] {
			continue
		} else {
			seen[sum] = true
		}
		zone, err := time.LoadLocationFromTZData(f.Name, data)
		if err != nil {
			t.Fatalf("%s: %v", f.Name, err)
		}
		zones = append(zones, zone)
	}
	if len(zones) < 300 {
		t.Fatalf("only %d zones", len(zones))
	}
	return zones
}

// absent are the dates that a zone left out.
var absent = map[string]bool{"Pacific/Apia 2011-12-30": true, "Pacific/Fakaofo 2011-12-30": true}

// TestDays_EveryZone: windows of consecutive days meet; none is empty but of a date that the zone left out; each
// begins at the first instant of its date.
func TestDays_EveryZone(t *testing.T) {
	t.Parallel()
	odd := 0
	for _, zone := range everyZone(t) {
		day := schedule.DayOf(time.Date(firstYear, 1, 1, 12, 0, 0, 0, zone), zone)
		from := day.Start()
		for ; from.Year() < lastYear; day = day.Add(1) {
			begin, to := from, day.Add(1).Start()
			from = to
			if h, m, s := begin.Clock(); to.Sub(begin) == 24*time.Hour && h+m+s == 0 {
				continue
			}
			odd++
			name := zone.String() + " " + day.String()
			if absent[name] != begin.Equal(to) || to.Before(begin) {
				t.Errorf("%s lasts from %s to %s", name, begin, to)
			}
			wantFirstOfDate(t, name, day, begin, to)
		}
		if want := schedule.DayOf(from, zone); day != want {
			t.Errorf("%s: counted up to %s, it is %s", zone, day, want)
		}
	}
	if odd < 5000 {
		t.Errorf("only %d days of another length than 24 hours", odd)
	}
}

// wantFirstOfDate looks at every fifth minute from a day before a window to its end: before it no date is as late as
// the day's, in it none is later.
func wantFirstOfDate(t *testing.T, name string, day schedule.Day, from, to time.Time) {
	t.Helper()
	if to.After(from) && from.Format(time.DateOnly) != day.String() {
		t.Errorf("%s begins at %s", name, from)
	}
	date := func(t time.Time) int { y, m, d := t.Date(); return y*10000 + int(m)*100 + d }
	today := date(from)
	if to.Equal(from) {
		today-- // the only dates that a zone left out are not the first of a month
	}
	for at := from.Add(-24 * time.Hour); at.Before(to); at = at.Add(5 * time.Minute) {
		if d := date(at); at.Before(from) && d >= today || d > today {
			t.Errorf("%s, which lasts from %s to %s: %s", name, from, to, at)
			return
		}
	}
}

// TestP10_Days_OneSlotInEveryZone: around each clock change, the days before consecutive slots are adjacent, for any
// hour of the slots.
func TestP10_Days_OneSlotInEveryZone(t *testing.T) {
	t.Parallel()
	changes := 0
	for _, zone := range everyZone(t) {
		for _, at := range changesOf(zone) {
			changes++
			for _, spec := range dailySpecs {
				wantDaysInARow(t, spec, zone, at)
			}
		}
	}
	if changes < 5000 {
		t.Errorf("only %d changes", changes)
	}
}

// changesOf lists the instants at which the clocks of a zone change, to within half a day.
func changesOf(zone *time.Location) (changes []time.Time) {
	at := time.Date(firstYear, 1, 1, 0, 0, 0, 0, zone)
	for _, before := at.Zone(); at.Year() < lastYear; at = at.Add(12 * time.Hour) {
		if _, now := at.Zone(); now != before {
			changes, before = append(changes, at), now
		}
	}
	return changes
}

var dailySpecs = []string{"0 0 * * *", "30 0 * * *", "30 2 * * *", "30 23 * * *"}

func wantDaysInARow(t *testing.T, text string, zone *time.Location, change time.Time) {
	t.Helper()
	spec, err := schedule.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	at := schedule.Next(spec, zone, change.Add(-72*time.Hour))
	day := schedule.DayOfSlot(spec, zone, at)
	for range 6 {
		next := schedule.Next(spec, zone, at)
		following := schedule.DayOfSlot(spec, zone, next)
		_, end := day.Add(-1).Window()
		if from, _ := following.Add(-1).Window(); !from.Equal(end) {
			t.Errorf("%s in %s: after the slot of %s comes %s, of %s", text, zone, day, next, following)
			return
		}
		at, day = next, following
	}
}
