package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// A live consumer remembers every gap that its checkpoint passes, because a source may fill it at any later time. A
// sparse archive has as many gaps as events. Each slice therefore examines only the newest gaps, and one page of the
// older ones is examined per polling interval.
const (
	newestGaps  = 32
	gapPageSize = 1000
)

const (
	// lateEventsSQL returns the first positions that have been filled in a page of gaps. If the page is full, it also
	// returns where the next page begins.
	lateEventsSQL = `
		with page as (
			select de, ate from ao_vivo_lacuna where execucao_id = @execution and ate < @before
			order by ate desc limit @gaps::int)
		select array(
				select event.posicao from page gap cross join lateral (
					select posicao from evento_arquivado where posicao between gap.de and gap.ate
					order by posicao limit @events) event
				order by 1 limit @events),
			(select min(ate) from page having count(*) = @gaps::int)`

	// forgetGapsAheadSQL removes the gaps after the checkpoint, which exist if another program has set the checkpoint
	// back.
	forgetGapsAheadSQL = `delete from ao_vivo_lacuna where execucao_id = $1 and ate > $2`

	addGapsSQL = `
		insert into ao_vivo_lacuna (execucao_id, de, ate) select $1, * from unnest($2::bigint[], $3::bigint[])`

	// fillGapsSQL replaces the gaps that contain the given positions with what remains of them.
	fillGapsSQL = `
		with former as (
			delete from ao_vivo_lacuna where execucao_id = @execution and ate = any(array(
				select (select min(ate) from ao_vivo_lacuna where execucao_id = @execution and ate >= filled)
				from unnest(@positions::bigint[]) filled))
			returning int8range(de, ate, '[]') as gap)
		insert into ao_vivo_lacuna (execucao_id, de, ate)
		select @execution, lower(rest), upper(rest) - 1
		from unnest((select range_agg(gap) from former)
			- (select range_agg(int8range(filled, filled, '[]')) from unnest(@positions::bigint[]) filled)) rest`
)

// readLateEvents reads the next events that arrived after the checkpoint had passed their positions.
func (f *Follower) readLateEvents(ctx context.Context, run *sliceRun, lease partitionLease) (
	[]projection.Event, error,
) {
	positions, err := f.findLatePositions(ctx, lease)
	var chunk []projection.Event
	if err == nil && len(positions) > 0 {
		chunk, err = run.Events.ReadAt(ctx, f.engine.pool, positions)
	}
	if err != nil {
		return nil, fmt.Errorf("events behind the live checkpoint: %w", err)
	}
	f.ignoreHistory(chunk)
	return chunk, nil
}

func (f *Follower) findLatePositions(ctx context.Context, lease partitionLease) ([]int64, error) {
	e := f.engine
	searchGaps := func(before int64, gaps int) (positions []int64, nextPage *int64, err error) {
		err = e.pool.QueryRow(ctx, lateEventsSQL, pgx.StrictNamedArgs{
			"execution": lease.execution, "before": min(before, lease.Checkpoint), "gaps": gaps,
			"events": min(smallestChunk, e.opts.Chunk),
		}).Scan(&positions, &nextPage)
		return positions, nextPage, err
	}
	positions, nextPage, err := searchGaps(lease.Checkpoint, newestGaps)
	olderGapsAreDue := nextPage != nil && time.Since(f.lastGapPageAt) >= e.opts.PollEvery
	if err != nil || len(positions) > 0 || !olderGapsAreDue {
		return positions, err
	}
	positions, nextPage, err = searchGaps(f.nextGapPageBefore, gapPageSize)
	if err != nil || len(positions) > 0 {
		return positions, err
	}
	f.lastGapPageAt = time.Now()
	f.nextGapPageBefore = replay.MaxPosition
	if nextPage != nil {
		f.nextGapPageBefore = *nextPage
	}
	return nil, nil
}

// recordGaps stores the gaps that a chunk of new events passes, or removes the positions of late events from their
// gaps.
func recordGaps(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	lease := result.lease
	var late, gapFirsts, gapLasts []int64
	previous := lease.Checkpoint
	for i := range result.chunk {
		position := result.chunk[i].Position
		if position <= lease.Checkpoint {
			late = append(late, position)
		} else if position > previous+1 {
			gapFirsts = append(gapFirsts, previous+1)
			gapLasts = append(gapLasts, position-1)
		}
		previous = position
	}
	if len(late) > 0 {
		_, err := tx.Exec(ctx, fillGapsSQL, pgx.StrictNamedArgs{"execution": lease.execution, "positions": late})
		return err
	}
	_, err := tx.Exec(ctx, forgetGapsAheadSQL, lease.execution, lease.Checkpoint)
	if err == nil && len(gapFirsts) > 0 {
		_, err = tx.Exec(ctx, addGapsSQL, lease.execution, gapFirsts, gapLasts)
	}
	return err
}
