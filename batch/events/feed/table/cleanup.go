package table

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/schema/bilingual"
)

// A number without a row was rolled back, or its row was deleted unread. The rows that were read last tell which: while
// a clean-up leaves those alone, it has not taken newer ones either.
const (
	witnesses = 16
	// fewMissing covers some rollbacks and a sequence's jump after a crash, which is 32 at most.
	fewMissing = 64
)

const (
	aliveSQL = `select array(select distinct NUMBER from TABLE where COLUMN = any($1::bigint[]) order by 1)`

	missingSQL = `
		select coalesce(sum(n - before - 1), 0)::bigint, coalesce(min(before) + 1, 0), coalesce(max(n) - 1, 0)
		from (
			select n, lag(n, 1, $1::bigint) over (order by n) as before
			from (select NUMBER as n from TABLE where COLUMN > $1::bigint and COLUMN <= $2::bigint
				union all select $2::bigint + 1) p) p
		where n - before > 1`
)

func (c *cursor) witness(n int64) {
	if len(c.Latest) == 0 || c.Latest[len(c.Latest)-1] != n {
		c.Latest = append(c.Latest[max(len(c.Latest)+1-witnesses, 0):], n)
	}
}

// checkCleanUp returns a [feed.LossError] if rows of the round may have been deleted. Its writers have ended, and it
// shares the snapshot of the page.
func (r *reader) checkCleanUp(ctx context.Context) error {
	t, from := r.table, r.After
	if r.Cleared != nil {
		from = max(from, *r.Cleared)
	}
	if r.Ordinary || t.Filtered || from == start || from >= r.round.goal {
		return nil
	}
	var alive []int64
	if err := r.tx.QueryRow(ctx, t.sql(aliveSQL), r.Latest).Scan(&alive); err != nil {
		return err
	}
	gone := len(r.Latest) - len(alive)
	if gone == 0 && len(alive) > 0 {
		return nil
	}
	var missing, first, last int64
	if err := r.tx.QueryRow(ctx, t.sql(missingSQL), from, r.round.goal).Scan(&missing, &first, &last); err != nil {
		return err
	}
	// One survivor may be a message that has failed, and so escapes the clean-up.
	byAge := len(alive) > 1 && slices.Equal(alive, r.Latest[gone:])
	untouched := len(r.Latest) == 0 && t.Deleted == 0
	if missing == 0 || missing <= fewMissing && (byAge || untouched) {
		return nil
	}
	resume := r.cursor
	resume.Cleared = &r.round.goal
	resume.Deletions = nil // The accepted deletions must not count against later numbers.
	return &feed.LossError{Resume: resume.stored(), Reason: bilingual.Errorf(
		"%s has no rows for %d of its numbers from %d to %d, and a clean-up has taken some of the last rows that were "+
			"read: it may have deleted those unread. Import them if you have them, and let the clean-up keep some days",
		"%s não tem linhas para %d dos números de %d a %d, e uma limpeza levou algumas das últimas linhas lidas: "+
			"pode ter apagado aquelas sem leitura. Importe-as se as tiver, e faça a limpeza guardar alguns dias",
		t.Name, missing, first, last)}
}

// blindness returns why a round could not have noticed rows that were deleted unread; nil if it could.
func (r *reader) blindness() error {
	if t := r.table; !r.Ordinary && r.round.goal == start && t.Deleted > 0 && t.Sequence == nil && !t.timed() {
		return bilingual.Errorf(
			"%s is empty after a clean-up, and its sequence cannot be read, so rows that are deleted at once go "+
				"unnoticed: grant select on the sequence",
			"%s está vazia depois de uma limpeza, e a sequência dela não pode ser lida, então linhas apagadas de "+
				"imediato passam despercebidas: conceda select na sequência", t.Name)
	}
	return nil
}
