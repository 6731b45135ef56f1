package table

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/events/feed"
)

// An application may fetch numbers in advance, and write their rows much later. So each round looks into the gaps that
// were passed last. Their number is limited, so that a round costs the same however many there have been.
const mostGaps = 1000

// gap is a run of numbers without rows, with both ends.
type gap struct{ first, last int64 }

// gaps are in ascending order. They are stored as one text, such as "4-51 56-56".
type gaps []gap

// MarshalText implements [encoding.TextMarshaler].
func (g gaps) MarshalText() (text []byte, _ error) {
	for i, one := range g {
		if i > 0 {
			text = append(text, ' ')
		}
		text = strconv.AppendInt(append(strconv.AppendInt(text, one.first, 10), '-'), one.last, 10)
	}
	return text, nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (g *gaps) UnmarshalText(text []byte) error {
	for field := range strings.FieldsSeq(string(text)) {
		from, to, _ := strings.Cut(field[1:], "-") // after the sign of a negative number
		first, early := strconv.ParseInt(field[:1]+from, 10, 64)
		last, late := strconv.ParseInt(to, 10, 64)
		if err := errors.Join(early, late); err != nil {
			return fmt.Errorf("gap %q: %w", field, err)
		}
		*g = append(*g, gap{first, last})
	}
	return nil
}

// add records the numbers between two rows. Sequences count from 1.
func (g *gaps) add(before, n int64) {
	if before == start {
		before = 0
	}
	if n > before && n-before > 1 {
		*g = append((*g)[max(len(*g)+1-mostGaps, 0):], gap{before + 1, n - 1})
	}
}

// fill takes a number out of its gap. The list may grow beyond its limit until the next gap is added.
func (g *gaps) fill(n int64) {
	i := slices.IndexFunc(*g, func(one gap) bool { return one.first <= n && n <= one.last })
	if i < 0 {
		return
	}
	rest := slices.DeleteFunc([]gap{{(*g)[i].first, n - 1}, {n + 1, (*g)[i].last}},
		func(one gap) bool { return one.first > one.last })
	*g = slices.Replace(*g, i, i+1, rest...)
}

const (
	turnedUpSQL = `
		select p.* from unnest($1::bigint[], $2::bigint[]) g(first, last) cross join lateral (
			select NUMBER, row_to_json(t.*)::text from TABLE where COLUMN between g.first and g.last order by COLUMN) p`

	// Without an index the table is scanned once, not for each gap.
	scanGapsSQL = `
		select NUMBER, row_to_json(t.*)::text from TABLE
		where NUMBER <@ (select range_agg(int8range(first, last, '[]')) from unnest($1::bigint[], $2::bigint[]) g(first, last))
		order by COLUMN`
)

// unordered reports whether the table's numbers seem to be taken in blocks.
func (r *reader) unordered() bool {
	return !r.table.timed() && r.table.Unnumbered && (r.table.Blocks || r.Turned)
}

// lookAgain adds the rows that have turned up in gaps to a batch, and reports whether it has left some for the next.
func (r *reader) lookAgain(ctx context.Context, b *feed.Batch) (more bool, err error) {
	if len(r.Gaps) == 0 {
		return false, nil
	}
	var firsts, lasts []int64
	for _, g := range r.Gaps {
		firsts, lasts = append(firsts, g.first), append(lasts, g.last)
	}
	sql := turnedUpSQL
	if !r.table.Indexed {
		sql = scanGapsSQL
	}
	rows, err := r.tx.Query(ctx, r.table.sql(sql), firsts, lasts)
	if err != nil {
		return false, err
	}
	defer rows.Close()
	var n, before int64
	for size, count := 0, 0; rows.Next(); count++ {
		var row []byte
		if err := rows.Scan(&n, &row); err != nil {
			return false, err
		}
		if n != before && (size >= feed.MaxBytes || count >= pageRows) {
			return true, nil
		}
		r.Gaps.fill(n)
		r.Deletions.noteRead(1)
		r.Turned, b.Unordered = true, true
		b.Messages = append(b.Messages, feed.Message{
			Document: row, Offset: r.table.text(n), Number: n, Rank: r.After, Late: true, Backfill: n <= r.History,
		})
		size, before = size+len(row), n
	}
	return false, rows.Err()
}
