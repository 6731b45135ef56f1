package past

import (
	"cmp"
	"encoding/binary"
	"slices"
	"sort"
	"time"

	"github.com/cespare/xxhash/v2"

	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/canonical"
)

// Print is a digest of a handler's results for a set of events, in any order. Old code cannot be run again, but its
// prints can be kept: two versions agree on a set if their prints of it are equal. Prints are stored, so the way in
// which they are computed never changes.
type Print struct {
	Events int64
	Values int64 // of everything
	Shape  int64 // of which states and effects there are, without their values
}

func (p *Print) add(more Print) {
	p.Events, p.Values, p.Shape = p.Events+more.Events, p.Values+more.Values, p.Shape+more.Shape // sums may wrap
}

// Probe names a set of events: those of a window up to a position.
type Probe struct {
	From, To time.Time
	UpTo     int64
}

// Print returns the print of one of the query's probes.
func (r *Result) Print(p Probe) (sum Print) {
	for _, w := range r.prints {
		for i, cut := range w.cuts {
			if w.from.Equal(p.From) && w.to.Equal(p.To) && cut <= p.UpTo {
				sum.add(w.sums[i])
			}
		}
	}
	return sum
}

// prints has a sum for the events between each two probes of a window. It is sorted by the windows' ends.
type prints []window

type window struct {
	from, to time.Time
	cuts     []int64
	sums     []Print
}

func newPrints(probes []Probe) (all prints) {
	sorted := slices.SortedFunc(slices.Values(probes), func(a, b Probe) int {
		return cmp.Or(a.To.Compare(b.To), a.From.Compare(b.From), cmp.Compare(a.UpTo, b.UpTo))
	})
	for _, p := range sorted {
		if n := len(all); n == 0 || !all[n-1].from.Equal(p.From) || !all[n-1].to.Equal(p.To) {
			all = append(all, window{from: p.From, to: p.To})
		}
		w := &all[len(all)-1]
		w.cuts, w.sums = append(w.cuts, p.UpTo), append(w.sums, Print{})
	}
	return all
}

func (all prints) add(more prints) {
	for i, w := range more {
		for j, sum := range w.sums {
			all[i].sums[j].add(sum)
		}
	}
}

// take adds an event's results to the windows that hold it. Windows overlap only after a change of the time zone.
func (all prints) take(p *projection.Event, rules map[string]replay.Rule) {
	const longestDay = 26 * time.Hour
	i := sort.Search(len(all), func(i int) bool { return all[i].to.After(p.At) })
	for ; i < len(all) && all[i].to.Sub(p.At) <= longestDay; i++ {
		w := &all[i]
		if at, _ := slices.BinarySearch(w.cuts, p.Position); at < len(w.cuts) && !p.At.Before(w.from) {
			w.sums[at].add(printOf(p, rules))
		}
	}
}

func printOf(p *projection.Event, rules map[string]replay.Rule) Print {
	var room [256]byte
	sum := Print{Events: 1}
	event := binary.BigEndian.AppendUint64(room[:0], uint64(p.Position))
	add := func(what []byte, value []byte) {
		sum.Shape += int64(xxhash.Sum64(what))
		sum.Values += int64(xxhash.Sum64(append(append(what, 0), value...)))
	}
	switch {
	case p.Fate == projection.Poison:
		add(append(event, 'p'), nil)
		return sum
	case p.Delete:
		add(append(event, 'd'), nil)
	case p.Leads():
		var value [64]byte
		add(append(event, 's'), append(binary.BigEndian.AppendUint64(value[:0], uint64(p.Value)), p.Values...))
	}
	for _, w := range p.Effects {
		content, err := canonical.JSON(w.Content)
		if err != nil {
			content = w.Content
		}
		add(append(append(append(append(event, 'e'), replay.StoredKind(rules, w.Kind)...), '~'), w.Part...), content)
	}
	return sum
}
