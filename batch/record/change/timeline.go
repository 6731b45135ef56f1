package change

import "time"

// Columns is the number of spans of a timeline.
const Columns = 48

// Timeline shows differences over the time of their events.
type Timeline struct {
	From, To    time.Time
	Counts      []int64     // of [Columns] equal spans; nil: nothing differs
	First, Last time.Time   // when the first and the last affected event occurred
	Changes     []time.Time `json:",omitempty"` // when runners first saw a new version of the code, inside the span
	// StatedVersions are those of the changes that state one, oldest first.
	StatedVersions []string `json:",omitempty"`
}

// Column returns the span that holds an instant, or the nearest one.
func (t Timeline) Column(at time.Time) int {
	whole := t.To.Sub(t.From)
	if whole <= 0 {
		return 0
	}
	return min(max(int(float64(at.Sub(t.From))/float64(whole)*Columns), 0), Columns-1)
}

// Timeline returns the differences over time. newest is when the compared code was first seen, if it was.
func (c Comparison) Timeline(newest ...time.Time) Timeline {
	d := c.Differences
	if d.First == nil || d.Last == nil {
		return Timeline{}
	}
	t := Timeline{From: c.From, To: c.To, First: *d.First, Last: *d.Last, Counts: make([]int64, Columns)}
	if t.From.IsZero() {
		t.From, t.To = t.First, t.Last
	}
	for _, h := range d.Hours { // an hour may span several columns
		begin, end, n := h.From, h.From.Add(time.Hour-time.Second), h.Count
		first, last := max(t.Column(begin), t.Column(t.First)), min(t.Column(end), t.Column(t.Last))
		for i, columns := first, int64(last-first+1); i <= last; i++ {
			t.Counts[i] += n / columns
			if int64(i-first) < n%columns {
				t.Counts[i]++
			}
		}
	}
	for i, v := range c.Versions {
		if i > 0 { // the first version changed nothing
			t.Mark(v.SeenAt, v.StatedVersion)
		}
	}
	for _, at := range newest {
		t.Mark(at, "")
	}
	return t
}

// MarkedTimeline returns the differences over time, with the mark of this change too.
func (c Change) MarkedTimeline() Timeline {
	t := c.Timeline()
	t.Mark(c.SeenAt, c.StatedVersion)
	return t
}

// Mark adds a change of code, if it lies inside the span.
func (t *Timeline) Mark(at time.Time, statedVersion string) {
	if at.Before(t.From) || at.After(t.To) {
		return
	}
	t.Changes = append(t.Changes, at)
	if statedVersion != "" {
		t.StatedVersions = append(t.StatedVersions, ShortVersion(statedVersion))
	}
}
