package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/effects/debt"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// Pause stops a replay after the calls in flight. Its partitions keep their checkpoints.
func (s *Store) Pause(ctx context.Context, id string) (replay.Replay, error) {
	return s.transition(ctx, id, message.Pausing(id), []replay.State{replay.Queued, replay.Running},
		func(tx pgx.Tx, _ replay.Replay) error {
			return SetState(ctx, tx, id, replay.Paused)
		})
}

// Resume continues a paused, partial or failed replay from its checkpoints. limits, if not nil, replaces its limits;
// with four-eyes on, that takes another database role than the requester's.
func (s *Store) Resume(ctx context.Context, id string, limits *replay.Limits) (replay.Replay, error) {
	r, err := s.transition(ctx, id, message.Resuming(id), []replay.State{replay.Paused, replay.Partial, replay.Failed},
		func(tx pgx.Tx, r replay.Replay) error {
			if err := keepApproved(ctx, tx, id); err != nil {
				return err
			}
			if limits != nil {
				if err := s.changeLimits(ctx, tx, r, *limits); err != nil {
					return err
				}
			}
			to := replay.Running
			if r.PlannedAt == nil {
				to = replay.Queued
			}
			if r.State != replay.Paused && r.PlannedAt != nil {
				if err := s.ReopenIncomplete(ctx, tx, r); err != nil {
					return err
				}
			}
			if err := SetState(ctx, tx, id, to); err != nil {
				return err
			}
			return s.EnqueueJobs(ctx, tx, r)
		})
	return r, s.unapproved(ctx, id, "retomar", err)
}

const (
	rivalsSQL = `
		select string_agg(o.id, ', ' order by o.id) from reprocessamento r join reprocessamento o
			on o.id <> r.id and o.manipulador = r.manipulador and o.faixa && r.faixa
		where r.id = $1 and r.modo = 'aplicar' and o.modo = 'aplicar' and o.estado in ('executando', 'pausado')`
	forgetEndSQL = `
		with adiante as (` + forgetAheadSQL + `)
		update reprocessamento set resumo = null, resumo_msg = null, erro = null, erro_msg = null, revertendo = false
		where id = $1`
)

// reactivate deletes the account of a replay's earlier end, and ends its revert. It refuses if another apply has taken
// its positions since.
func reactivate(ctx context.Context, tx pgx.Tx, id string) error {
	var rivals *string
	if err := tx.QueryRow(ctx, rivalsSQL, id).Scan(&rivals); err != nil {
		return err
	}
	if rivals != nil {
		return message.Refuse(message.Overlap(*rivals), replay.ErrHeld)
	}
	_, err := tx.Exec(ctx, forgetEndSQL, id)
	return err
}

// Cancel ends a replay that is not done for good, after the calls in flight. Its results stay, and the
// effects that it has not sent are withdrawn.
func (s *Store) Cancel(ctx context.Context, id string) (replay.Replay, error) {
	from := []replay.State{replay.Queued, replay.Running, replay.Paused, replay.Partial, replay.Failed}
	return s.transition(ctx, id, message.Cancelling(id), from,
		func(tx pgx.Tx, r replay.Replay) error { return cancel(ctx, tx, r) })
}

// cancel cancels a replay whose row the caller has locked.
func cancel(ctx context.Context, tx pgx.Tx, r replay.Replay) error {
	if err := db.RaiseLimits(ctx, tx); err != nil { // each effect that waits gets a record
		return err
	}
	if r.PlannedAt != nil && r.State != replay.Partial { // a partial one has its summary
		sum, err := SummarizeStopped(ctx, tx, r)
		if err != nil {
			return err
		}
		if err := AmendSummary(ctx, tx, r.ID, sum); err != nil {
			return err
		}
	}
	if err := SetState(ctx, tx, r.ID, replay.Cancelled); err != nil {
		return err
	}
	return debt.AtCancel(ctx, tx, r)
}
