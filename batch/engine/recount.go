package engine

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
)

// recountSQL counts events by partition: number n starts at the n-th position of $7. Number 0 lies before the first
// partition, and the last number behind the last one.
const recountSQL = `
	select width_bucket(e.posicao, $7::bigint[]) as place, count(*) as events,
		min(e.posicao) as first, max(e.posicao) as last
	from evento_arquivado e where` + query.InScope + ` group by 1`

type counted struct {
	Place               int
	Events, First, Last int64
}

// recount counts the current events of each partition. Events in scope before the first partition or behind the last
// one are counted as partition -1 and len(parts).
func (e *Engine) recount(ctx context.Context, r replay.Replay, parts []replay.Partition) (map[int]counted, error) {
	var borders []int64
	for _, p := range parts {
		borders = append(borders, p.First)
	}
	borders = append(borders, parts[len(parts)-1].Last+1)
	first, last := query.Bounds(r.Scope)
	found := map[int]counted{}
	err := db.LongTx(ctx, e.pool, func(tx pgx.Tx) error {
		// There are few groups, but the planner expects as many as events, and would clear all memory that it may use
		// for them.
		if _, err := tx.Exec(ctx, `set local work_mem = '4MB'`); err != nil {
			return err
		}
		groups, err := db.Collect(ctx, tx, pgx.RowToStructByName[counted], recountSQL,
			append(query.ScopeArgs(r.Scope, first, last), borders)...)
		for _, c := range groups {
			found[c.Place-1] = c
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("recount %s: %w", r.ID, err)
	}
	return found, nil
}

// readEveryPosition reports whether the partitions have read an event at each of their positions, in each stage, and
// the scope has no others. Then there is no room for a gap or a late event, which take much longer to look for.
func (e *Engine) readEveryPosition(ctx context.Context, r replay.Replay, parts []replay.Partition) (bool, error) {
	stateful, err := e.projectsFirst(r)
	if err != nil {
		return false, err
	}
	read := extent{First: parts[0].First, Last: parts[len(parts)-1].Last}
	for _, p := range parts {
		n := p.Counters.Read
		if n != p.Last-p.First+1 || stateful && p.Projection.Read != n {
			return false, nil
		}
		read.Events += n
	}
	var archived extent
	first, last := query.Bounds(r.Scope)
	err = db.LongTx(ctx, e.pool, func(tx pgx.Tx) (err error) {
		archived, err = db.One[extent](ctx, tx, extentSQL, query.ScopeArgs(r.Scope, first, last)...)
		return err
	})
	if err != nil {
		return false, fmt.Errorf("recount %s: %w", r.ID, err)
	}
	return archived == read, nil
}

// projectsFirst reports whether the replay reads its events twice: for their states, and then for their effects.
func (e *Engine) projectsFirst(r replay.Replay) (bool, error) {
	h, err := e.handlerOf(r)
	return err == nil && r.Staged && h.State() != nil, err
}

// reopenLate compares the events that each partition read with the archive's current count. It restarts a partition
// that gained events behind its checkpoint: finished effects are registered and states are current, so only the late
// events cause work.
func (e *Engine) reopenLate(ctx context.Context, r replay.Replay, parts []replay.Partition) (again bool, err error) {
	found, err := e.recount(ctx, r, parts)
	if err != nil {
		return false, err
	}
	stateful, err := e.projectsFirst(r)
	if err != nil {
		return false, err
	}
	type reopening struct {
		replay.Partition
		restart bool
	}
	var reopen []reopening
	for i, p := range parts {
		inside := found[i]
		all, read := inside.Events, p.Counters.Read
		// Events that arrived between the stages have no state yet.
		between := stateful && p.Projection.Read != read
		restart := all != read || between
		if before := found[-1]; i == 0 && before.Events > 0 {
			all, p.First, restart = all+before.Events, before.First, true
		}
		if behind := found[len(parts)]; i == len(parts)-1 && behind.Events > 0 {
			all, p.Last = all+behind.Events, behind.Last
		}
		if all == read && !between {
			continue
		}
		reopen = append(reopen, reopening{p, restart})
		e.log.Info("events became visible behind the checkpoint", "replay", r.ID, "partition", p.Index, "read", read,
			"archived", all)
	}
	if len(reopen) == 0 {
		return false, nil
	}
	err = pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error {
		now, err := store.LockReplay(ctx, tx, r.ID)
		if err != nil || now.State != replay.Running || now.Generation != r.Generation {
			return err
		}
		for _, p := range reopen {
			if err := store.ReopenPartition(ctx, tx, r.ID, p.Partition, p.restart); err != nil {
				return err
			}
		}
		if r.Staged {
			if err := store.StartOver(ctx, tx, r.ID); err != nil {
				return err
			}
		}
		_, err = tx.Exec(ctx, `
			update reprocessamento r set faixa = (
				select int8range(min(posicao_de), max(posicao_ate), '[]') from reprocessamento_particao
					where execucao_id = r.id)
			where id = $1`, r.ID)
		if err != nil {
			return err
		}
		return e.store.EnqueueNextStage(ctx, tx, now)
	})
	if err != nil {
		return false, fmt.Errorf("take late events of %s: %w", r.ID, err)
	}
	return true, nil
}
