package source

import (
	"cmp"
	"slices"
	"time"

	"reprise.dev/reprise/batch/importer/decode"
	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/schema/bilingual"
)

// place tells the archive what precedes each event of a batch, which decides whether it may take the next version of
// its key.
func (n *session) place(b *batch) {
	b.passed = slices.Repeat([]int64{n.passed}, len(b.Messages))
	now := time.Now().UnixMicro()
	for i := range b.Rows {
		row := &b.Rows[i]
		m := &b.Messages[row.Line.Number]
		passed, previous := n.passed, n.previous
		if b.kept != nil {
			passed = b.kept[row.Line.Number].passed
		}
		if b.kept != nil || m.Again && n.reading == following {
			previous = passed
		}
		chooseHour(row, previous, now)
		if m.Late && row.At.Micros >= n.Since.UnixMicro() { // else an old row was put back
			m.Backfill = false
		}
		if row.Place != nil { // as positions, offsets could fall behind the live consumer
			row.Position, row.Own = 0, false
			if !b.Unordered {
				row.Passed = passed
			}
			row.Unplaced = m.Late || n.reading == rereading || b.kept != nil && !b.kept[row.Line.Number].heldBack(row)
		}
		n.passed, n.previous = max(n.passed, row.At.Micros, 1), row.At.Micros
		b.passed[row.Line.Number] = n.passed
	}
	for i := 1; i < len(b.passed); i++ {
		b.passed[i] = max(b.passed[i], b.passed[i-1])
	}
	if len(b.Rows) > 0 && n.pins["format"] == "" {
		n.pins["format"] = b.Format
	}
	if b.Unordered {
		b.sortByTime()
	} else if b.kept != nil {
		b.sortKept()
	}
}

// skew is how far the times of rows may go back against their order: each is that of its transaction's beginning.
const skew = int64(time.Minute / time.Microsecond)

// chooseHour settles a local time that the clocks showed twice. It is the first, unless that lies before the previous
// event. The second cannot have come while the first lasts.
func chooseHour(r *decode.Row, previous, now int64) {
	first, second := r.At.Micros, r.OtherAt
	if second != 0 && first+skew < previous && previous < 2*second-first && (now+skew < first || now+skew >= second) {
		r.At.Micros, r.OtherAt = second, first
	}
}

// timeOf returns the time that places a message among those of other sources. It never goes back within one source, so
// that no two rejects wait for each other.
func (b batch) timeOf(index int64, r *decode.Row) int64 {
	passed := b.passed[index]
	if b.kept != nil {
		passed = b.kept[index].passed
	}
	if passed == byTime {
		return byTime
	}
	return max(passed, r.At.Micros)
}

// contradiction returns a warning if the times of a key go back against a table's numbers, by more than a transaction
// usually lasts.
func (b batch) contradiction() error {
	const longest = int64(10 * time.Second / time.Microsecond)
	if b.Unordered || slices.IsSortedFunc(b.Rows, earlier) {
		return nil
	}
	last := map[string]int64{}
	for _, r := range b.Rows {
		m := b.Messages[r.Line.Number]
		if r.Version == 0 && m.Number != 0 && r.At.Micros+longest < last[string(r.Order)] {
			return bilingual.Errorf(
				"the row at %s is older than an earlier row of order %s, and follows it all the same. If writers take "+
					"their numbers in blocks, give the events versions, or take a time as the cursor",
				"a linha em %s é mais antiga que uma linha anterior do pedido %s, e mesmo assim vem depois dela. Se os "+
					"números são tomados em blocos, dê versões aos eventos, ou use um horário como cursor",
				m.Offset, value.Excerpt(r.Order))
		}
		last[string(r.Order)] = r.At.Micros
	}
	return nil
}

func earlier(x, y decode.Row) int { return cmp.Compare(x.At.Micros, y.At.Micros) }

// byTime stands for the latest time before a message if nothing is known to precede it.
const byTime = -1

// sortByTime orders a batch whose numbers do not tell the order. Its rejects share one rank, so that a retry takes them
// in this order too.
func (b *batch) sortByTime() {
	var rank int64
	for _, m := range b.Messages {
		rank = max(rank, m.Rank)
	}
	for i := range b.Messages {
		b.Messages[i].Rank, b.passed[i] = rank, byTime
	}
	if !slices.ContainsFunc(b.Rows, func(r decode.Row) bool { return r.Version == 0 }) {
		return
	}
	slices.SortStableFunc(b.Rows, func(x, y decode.Row) int {
		return cmp.Or(earlier(x, y), cmp.Compare(b.Messages[x.Line.Number].Number, b.Messages[y.Line.Number].Number))
	})
}

// sortKept repeats that in a retry, which may know times that were illegible.
func (b *batch) sortKept() {
	ordered := func(r decode.Row) bool { return b.kept[r.Line.Number].passed != byTime }
	for rows := b.Rows; len(rows) > 0; {
		run := slices.IndexFunc(rows, ordered)
		if run < 0 {
			run = len(rows)
		}
		slices.SortStableFunc(rows[:run], earlier)
		rows = rows[max(run, 1):]
	}
}
