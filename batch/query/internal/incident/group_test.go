package incident

import (
	"fmt"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// hour returns nil for 0.
func hour(n int) *time.Time {
	if n == 0 {
		return nil
	}
	return new(time.Date(2026, 10, 14, n, 0, 0, 0, time.UTC))
}

func check(name string, firstEvent, lastEvent, opened, ended int) Sighting {
	return Sighting{Name: name, Handler: "h", EndedAt: hour(ended), Verdict: &record.Verdict{
		OpenedAt: hour(opened), Found: record.Findings{First: hour(firstEvent), Last: hour(lastEvent)},
	}}
}

func deploy(name string, state change.State, firstEvent, lastEvent, seen, replaced int) Sighting {
	return Sighting{Name: name, Handler: "h", EndedAt: hour(replaced), Deploy: &change.Change{
		State: state, SeenAt: *hour(seen), OpenedAt: hour(seen), ReplacedAt: hour(replaced),
		Found: change.Tally{First: hour(firstEvent), Last: hour(lastEvent)},
	}}
}

func TestGroup(t *testing.T) {
	t.Parallel()
	ofOtherHandler := check("night", 1, 2, 12, 0)
	ofOtherHandler.Handler = "other"
	putOff := deploy("bug", change.Acknowledged, 1, 2, 10, 14)
	putOff.Deploy.Doubted = true
	for name, c := range map[string]struct {
		sightings []Sighting
		want      string
	}{
		"a check and its repeat": {[]Sighting{check("night", 1, 2, 10, 11), check("night.2", 1, 2, 20, 0)}, "[[night]]"},
		"two nights":             {[]Sighting{check("one", 1, 2, 10, 0), check("two", 1, 2, 11, 0)}, "[[one] [two]]"},
		"a bug, its night and its fix": {[]Sighting{
			deploy("fix", change.Open, 3, 4, 14, 0), check("night", 3, 4, 12, 0), deploy("bug", change.Open, 1, 2, 10, 14),
		}, "[[bug night fix]]"},
		"a deploy after a repaired one": {[]Sighting{
			deploy("one", change.Repaired, 1, 2, 10, 14), deploy("two", change.Open, 1, 2, 14, 0),
		}, "[[one] [two]]"},
		"a bug that was put off, and its fix": {[]Sighting{putOff, deploy("fix", change.Open, 3, 4, 14, 0)}, "[[bug fix]]"},
		"a bug, and a check of its past":      {[]Sighting{check("night", 1, 2, 9, 0), putOff}, "[[night] [bug]]"},
		"a check of other events": {[]Sighting{
			deploy("fix", change.Open, 1, 2, 10, 0), check("night", 3, 4, 12, 0),
		}, "[[fix] [night]]"},
		"a check that had closed": {[]Sighting{
			check("night", 1, 2, 8, 9), deploy("fix", change.Open, 1, 2, 10, 0),
		}, "[[night] [fix]]"},
		"a check without events":     {[]Sighting{deploy("fix", change.Open, 1, 2, 10, 0), check("night", 0, 0, 12, 0)}, "[[fix] [night]]"},
		"a check of another handler": {[]Sighting{deploy("fix", change.Open, 1, 2, 10, 0), ofOtherHandler}, "[[fix] [night]]"},
	} {
		var got [][]string
		for _, fault := range Group(c.sightings) {
			got = append(got, fault.Series())
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}
