package incident

import (
	"cmp"
	"slices"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/replayid"
)

// Sighting is a check or a deploy whose finding has opened.
type Sighting struct {
	Name, Handler string
	// Simulation is the one whose approval repairs it. It is empty if a deploy has none.
	Simulation string
	// Verdict is set for a check, and Deploy for a deploy.
	Verdict *record.Verdict
	Deploy  *change.Change
	// EndedAt is nil while the finding is open.
	EndedAt *time.Time
}

// OpenedAt returns when the finding has opened.
func (s Sighting) OpenedAt() time.Time {
	if s.Deploy != nil {
		return *s.Deploy.OpenedAt
	}
	return *s.Verdict.OpenedAt
}

// FirstFoundAt returns when it has first found its faults. A finding that a revert has opened again has lost that time,
// so the first comparison stands for it.
func (s Sighting) FirstFoundAt(replays []record.Replay) (at time.Time, wasReopened bool) {
	wasReopened = slices.ContainsFunc(replays, func(r record.Replay) bool {
		isOwn := replayid.SeriesOf(r.Simulation) == replayid.SeriesOf(s.Name)
		return isOwn && r.CreatedAt.Before(s.OpenedAt()) && r.CreatedAt.After(s.began())
	})
	if wasReopened {
		return s.began(), true
	}
	return s.OpenedAt(), false
}

func (s Sighting) began() time.Time {
	if s.Deploy != nil {
		return s.Deploy.SeenAt
	}
	return s.Verdict.JudgedAt
}

// IsOverruled reports whether it is a deploy that the next one has replaced while its finding was open, or put off
// with its code in doubt. Its differences were then those of its own bug, or are counted again by that deploy.
func (s Sighting) IsOverruled() bool {
	return s.Deploy != nil && s.Deploy.ReplacedAt != nil && (!s.Deploy.State.Settled() || s.Deploy.Doubted)
}

// Faults counts the most that it has found.
func (s Sighting) Faults() int64 {
	if s.Deploy != nil {
		return s.Deploy.Found.Count()
	}
	return s.Verdict.Found.Count()
}

// span returns when the first and the last event with a fault occurred. Both are nil if that is not known.
func (s Sighting) span() (first, last *time.Time) {
	if s.Deploy != nil {
		return s.Deploy.Found.First, s.Deploy.Found.Last
	}
	return s.Verdict.Found.First, s.Verdict.Found.Last
}

// wasOpenAfter counts a deploy from the moment at which it was seen, because its comparison takes time.
func (s Sighting) wasOpenAfter(other Sighting) bool {
	began := other.OpenedAt()
	if other.Deploy != nil {
		began = other.Deploy.SeenAt
	}
	return s.EndedAt == nil || s.EndedAt.After(began)
}

// isSameFault joins the repeats of a check, a deploy with the one that has replaced it undecided, and a deploy with
// each check that was open at the same time for the same events.
func isSameFault(earlier, later Sighting) bool {
	switch {
	case earlier.Handler != later.Handler:
		return false
	case earlier.Deploy == nil && later.Deploy == nil:
		return replayid.SeriesOf(earlier.Name) == replayid.SeriesOf(later.Name)
	case earlier.Deploy != nil && later.Deploy != nil:
		// The runner ends the one and begins the other in one transaction, but reads the clock twice.
		return earlier.IsOverruled() && later.Deploy.SeenAt.Sub(*earlier.Deploy.ReplacedAt).Abs() < time.Second
	}
	// Code that may have a new bug differs in all of the past, and so would take in any fault that a check has found.
	if deploy := cmp.Or(earlier.Deploy, later.Deploy); deploy.Doubted || earlier.IsOverruled() || later.IsOverruled() {
		return false
	}
	first, last := earlier.span()
	laterFirst, laterLast := later.span()
	if first == nil || last == nil || laterFirst == nil || laterLast == nil {
		return false
	}
	haveSameEvents := !first.After(*laterLast) && !laterFirst.After(*last)
	return haveSameEvents && earlier.wasOpenAfter(later) && later.wasOpenAfter(earlier)
}

// Fault has the sightings of one fault, the earliest first.
type Fault []Sighting

// Group sorts sightings into faults.
func Group(sightings []Sighting) (faults []Fault) {
	byOpening := func(a, b Sighting) int { return a.OpenedAt().Compare(b.OpenedAt()) }
	for _, later := range slices.SortedStableFunc(slices.Values(sightings), byOpening) {
		joined := Fault{later}
		faults = slices.DeleteFunc(faults, func(fault Fault) bool {
			isSame := slices.ContainsFunc(fault, func(earlier Sighting) bool { return isSameFault(earlier, later) })
			if isSame {
				joined = append(joined, fault...)
			}
			return isSame
		})
		slices.SortStableFunc(joined, byOpening)
		faults = append(faults, joined)
	}
	return faults
}

// Name is that of the night or deploy that has found it first.
func (f Fault) Name() string { return replayid.SeriesOf(f[0].Name) }

// Series names its nights and deploys.
func (f Fault) Series() (names []string) {
	for _, sighting := range f {
		if name := replayid.SeriesOf(sighting.Name); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// EndedAt returns when its last finding has closed, or nil while one is open.
func (f Fault) EndedAt() (last *time.Time) {
	for _, sighting := range f {
		if sighting.EndedAt == nil {
			return nil
		}
		if last == nil || sighting.EndedAt.After(*last) {
			last = sighting.EndedAt
		}
	}
	return last
}

// FoundByDeploys counts the faults that its deploys have found among the events of one day.
func (f Fault) FoundByDeploys(day time.Time) (most int64) {
	for _, sighting := range f {
		if sighting.Deploy == nil || sighting.IsOverruled() {
			continue
		}
		var count int64
		for _, hour := range sighting.Deploy.Found.Hours {
			if !hour.From.Before(day) && hour.From.Before(day.Add(24*time.Hour)) {
				count += hour.Count
			}
		}
		most = max(most, count)
	}
	return most
}
