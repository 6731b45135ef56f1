package query

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/record"
)

// Now returns the database's time, the base of every age.
func (s *Reader) Now(ctx context.Context) (now time.Time, err error) {
	if err := roundtrip.Unprepared(s.pool).QueryRow(ctx, `select clock_timestamp()`).Scan(&now); err != nil {
		return now, fmt.Errorf("database clock: %w", err)
	}
	return now, nil
}

// Progress reads the progress of a replay in one snapshot.
func (s *Reader) Progress(ctx context.Context, id string) (record.Progress, error) {
	var p record.Progress
	err := db.Snapshot(ctx, s.pool, func(tx pgx.Tx) (err error) {
		p, err = ReadProgress(ctx, tx, id)
		if err != nil {
			return err
		}
		alone := []record.Replay{p.Replay}
		err = completeConclusions(ctx, tx, alone)
		p.Replay = alone[0]
		return err
	})
	if err != nil {
		return p, err
	}
	p.Shape = s.shape(ctx, p.Replay.Handler)
	if !p.Replay.Abilities().WritesState {
		p.Shape = record.Shape{Word: plannedWord}
	}
	p.Hosts, err = s.Hosts(ctx)
	return p, err
}

// ReadProgress is [Reader.Progress] within a snapshot, without the processes.
func ReadProgress(ctx context.Context, tx pgx.Tx, id string) (p record.Progress, err error) {
	if p.Replay, err = ReadReplay(ctx, tx, id); err != nil {
		return p, err
	}
	if p.Partitions, err = Partitions(ctx, tx, id); err != nil {
		return p, err
	}
	if err := findStage(ctx, tx, &p); err != nil {
		return p, err
	}
	if p.Replay.Simulation != "" && p.Replay.IsSendingAt(p.Stage) {
		if p.Approved, err = readApproved(ctx, tx, p.Replay); err != nil {
			return p, err
		}
	}
	if err := tx.QueryRow(ctx, `select clock_timestamp()`).Scan(&p.At); err != nil || p.Replay.State != record.Running {
		return p, err
	}
	p.Samples, err = Samples(ctx, tx, id, recent)
	p.Speed = record.SpeedOf(p)
	return p, err
}

const partsDoneSQL = `select count(*), count(*) filter (where concluida) from reprocessamento_parte where execucao_id = $1`

func findStage(ctx context.Context, tx pgx.Tx, p *record.Progress) error {
	p.Total = record.Total(p.Partitions)
	for _, part := range p.Partitions {
		p.StageAll += part.Events
		p.Settled += part.Settled
		p.Total.AddEffects(part.Counters.InHand)
	}
	p.Stage, p.StageDone = record.Working, p.Settled
	if !p.Replay.Staged || len(p.Partitions) == 0 {
		return nil
	}
	var written record.Counters
	if _, err := countWritten(ctx, tx, p.Replay.ID, &written); err != nil {
		return err
	}
	p.Total.Add(written)
	var all, done int64
	if err := tx.QueryRow(ctx, partsDoneSQL, p.Replay.ID).Scan(&all, &done); err != nil {
		return fmt.Errorf("parts of %s: %w", p.Replay.ID, err)
	}
	switch {
	case slices.ContainsFunc(p.Partitions, func(part record.Partition) bool { return !part.ProjectedAll }):
		p.Stage, p.StageDone = record.Projecting, 0
		for _, part := range p.Partitions {
			p.StageDone += part.Projection.Read
		}
	case done < all:
		p.Stage, p.StageDone, p.StageAll = record.Writing, done, all
		if p.Replay.Mode == record.Apply {
			p.StateEventsDone = written.Written + written.Unchanged + written.Newer + written.Poison
			for _, part := range p.Partitions {
				c := part.Projection
				p.StateEvents += c.Read - c.Passed - c.Poison - c.Unchanged
			}
		}
	}
	return nil
}
