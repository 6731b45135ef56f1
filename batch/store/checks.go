package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/judge/check"
	"reprise.dev/reprise/batch/internal/replays/replayid"
	"reprise.dev/reprise/batch/internal/replays/scopesql"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
)

// Checks describes the replays of a schedule.
type Checks struct {
	Schedule  string
	Tolerance replay.Tolerance
	Omits     *replay.Omissions // nil: nothing
	Keep      int               // slots whose simulations stay; 0: all
}

// Watch is a handler that a schedule checks. Runners compare each new version of its code with the past.
type Watch struct {
	Handler string
	Code    string // a digest of this process's version
	Days    int    // how far back
	Lag     time.Duration
	// RotateEvents is how many events a night the rotation of rows may read. 0 is the default, and -1 turns it off.
	RotateEvents int64
}

// CheckEach returns the task that queues the replays of a slot, one for each handler.
func (s *Store) CheckEach(c Checks, requests func(slot time.Time) []replay.Request) Task {
	return func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error) {
		return s.queueChecks(ctx, tx, c, requests(slot), s.queueForSlot)
	}
}

// CheckAgain queues checks beside any earlier ones of their days; an id that is taken gets a number.
func (s *Store) CheckAgain(ctx context.Context, c Checks, requests []replay.Request) (did schedule.Outcome, err error) {
	err = db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
		c.Keep = 0 // the night's own checks stay
		did, err = s.queueChecks(ctx, tx, c, requests, s.queueAgain)
		return err
	})
	return did, err
}

// CheckDay returns the [DayCheck] of a schedule. Its ids always have a number, since the day's slot may still come.
func (s *Store) CheckDay(c Checks, requests func(schedule.Day) []replay.Request) DayCheck {
	return func(ctx context.Context, tx pgx.Tx, handler string, day schedule.Day) error {
		for _, q := range requests(day) {
			h, err := s.handlers.Get(q.Handler)
			if err == nil && h.Name() == handler {
				q.ID = replayid.WithNumber(q.ID, 2)
				_, err = s.queueAgain(ctx, tx, c, q)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}

func (s *Store) queueChecks(ctx context.Context, tx pgx.Tx, c Checks, requests []replay.Request,
	queue func(context.Context, pgx.Tx, Checks, replay.Request) (string, error),
) (schedule.Outcome, error) {
	said := make([]message.Message, len(requests))
	for i, q := range requests {
		id, err := queue(ctx, tx, c, q)
		if err != nil {
			return schedule.Outcome{}, err
		}
		said[i] = message.Queued(id)
	}
	if c.Keep > 0 {
		if err := keepNewest(ctx, tx, c.Schedule, c.Keep*len(requests)); err != nil {
			return schedule.Outcome{}, err
		}
	}
	return schedule.DoneWith(message.Join(said)), nil
}

const (
	ofScheduleSQL = `update reprocessamento set agenda = $2 where id = $1`
	omitsSQL      = `update verificacao set omitido = $2::jsonb where execucao_id = $1 and removida_em is null`
)

func (s *Store) queueCheck(ctx context.Context, tx pgx.Tx, c Checks, q replay.Request) (string, error) {
	q, err := s.complete(q)
	if err != nil {
		return "", err
	}
	rules := s.rules
	if strings.HasSuffix(c.Schedule, replay.RotationSuffix) && q.Scope.From == nil {
		rules = suppressing(rules, s.Kinds())
	}
	_, err = s.insertNew(ctx, tx, q, replay.Replay{Rules: rules, Meaning: s.meanings[q.Handler]})
	if errors.Is(err, replay.ErrExists) {
		return "", message.Refuse(message.QueuedBefore(q.ID), replay.ErrExists)
	}
	if err == nil {
		_, err = tx.Exec(ctx, ofScheduleSQL, q.ID, c.Schedule)
	}
	if err == nil {
		err = check.Expect(ctx, tx, q.ID, c.Tolerance)
	}
	if err == nil && c.Omits != nil {
		_, err = tx.Exec(ctx, omitsSQL, q.ID, db.JSON(c.Omits))
	}
	return q.ID, err
}

// outOfTurnSQL reports whether the replay $1 is a check of the schedule $2 that none of its slots has queued.
const outOfTurnSQL = `
	select exists (
		select from reprocessamento checked
		where id = $1 and agenda = $2 and modo = 'simular' and not exists (
			select from agenda_disparo slot
			where tarefa = $2 and estado = 'concluido'
				and checked.criado_em between slot.reivindicado_em - interval '1 second' and slot.terminado_em))`

// askedNow marks the context of a task that a person runs, and who can be told that its day was checked already.
type askedNow struct{}

// queueForSlot queues the replay of a slot. If a person has had its day checked before, the slot checks it again
// instead of failing unattended.
func (s *Store) queueForSlot(ctx context.Context, tx pgx.Tx, c Checks, q replay.Request) (string, error) {
	var wasOutOfTurn bool
	if err := tx.QueryRow(ctx, outOfTurnSQL, q.ID, c.Schedule).Scan(&wasOutOfTurn); err != nil {
		return "", fmt.Errorf("earlier check %s: %w", q.ID, err)
	}
	if wasOutOfTurn && ctx.Value(askedNow{}) == nil {
		return s.queueAgain(ctx, tx, c, q)
	}
	return s.queueCheck(ctx, tx, c, q)
}

func (s *Store) queueAgain(ctx context.Context, tx pgx.Tx, c Checks, q replay.Request) (_ string, err error) {
	q.ID, err = replayid.Free(ctx, tx, q.ID)
	if err != nil {
		return "", err
	}
	return s.queueCheck(ctx, tx, c, q)
}

const claimOutdatedSQL = `
	update verificacao set refazer = false where execucao_id = $1 and removida_em is null and refazer
	returning agenda, tolerancia, omitido - '{Kinds,Stateless,Changed}'::text[]`

// Recheck queues the day of an outdated check again, unless another runner has. It reports whether it did.
func (s *Store) Recheck(ctx context.Context, id string) (queued bool, err error) {
	return s.RecheckUnder(ctx, id, nil)
}

// RecheckUnder is [Store.Recheck] with the tolerance that the schedule has now. nil keeps that of the earlier check.
func (s *Store) RecheckUnder(ctx context.Context, id string, tolerance *replay.Tolerance) (queued bool, err error) {
	err = db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
		r, err := LockReplay(ctx, tx, id)
		if err != nil {
			return err
		}
		var c Checks
		if err := tx.QueryRow(ctx, claimOutdatedSQL, id).Scan(&c.Schedule, &c.Tolerance, &c.Omits); err != nil {
			return err
		}
		if tolerance != nil {
			c.Tolerance = *tolerance
		}
		_, err = s.queueAgain(ctx, tx, c, replay.Request{ID: id, Handler: r.Handler, Scope: r.Scope})
		return err
	})
	if db.IsNoRows(err) || errors.Is(err, replay.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("check the day of %s again: %w", id, err)
	}
	return true, nil
}

const (
	scheduledSQL = query.SelectReplaysSQL + `
		where estado in ('enfileirado', 'executando', 'pausado') and agenda is not null and simulacao_id is null
			and manipulador = $1 and criado_em < $2`
	renewSQL = `
		update reprocessamento simulation set significado = $2::jsonb,
			politica = case when modo = 'simular' and not ` + scopesql.IsOfRotation + ` then $3::jsonb
				else politica end,
			espera = null, espera_msg = null, atualizado_em = clock_timestamp()
		where id = $1 and planejado_em is null`
	redoSQL = `update verificacao set refazer = true where execucao_id = $1 and removida_em is null`
)

// Redeploy deals with a handler's scheduled replays that were queued before an instant, with code that no runner has
// any more. One that has not begun takes this process's code. A check that has begun is cancelled, and is then outdated.
func (s *Store) Redeploy(ctx context.Context, handler string, before time.Time) (changed bool, err error) {
	list, err := query.SelectReplays(ctx, s.pool, scheduledSQL, handler, before)
	if err != nil {
		return false, err
	}
	for _, r := range list {
		moved := s.Mismatch(r)
		follows := replay.OnlyCode(moved) && r.PlannedAt == nil // an apply keeps its rules, and what it has begun
		if r.Mode == replay.Simulate {
			follows = slices.ContainsFunc(moved, replay.Difference.OfCode) &&
				(r.PlannedAt == nil || r.State != replay.Paused)
		}
		if !follows {
			continue
		}
		if served, err := s.served(ctx, r); err != nil {
			return changed, err
		} else if served {
			continue
		}
		if err := s.redeploy(ctx, r); err != nil {
			return changed, fmt.Errorf("give %s the new code: %w", r.ID, err)
		}
		changed = true
	}
	return changed, nil
}

func (s *Store) redeploy(ctx context.Context, r replay.Replay) error {
	if r.PlannedAt == nil {
		_, err := s.pool.Exec(ctx, renewSQL, r.ID, db.JSON(s.meanings[r.Handler]), db.JSON(s.rules))
		return err
	}
	if _, err := s.pool.Exec(ctx, redoSQL, r.ID); err != nil {
		return err
	}
	if _, err := s.Cancel(ctx, r.ID); err != nil {
		return err
	}
	return db.InTx(ctx, s.pool, func(tx pgx.Tx) error { return check.Judge(ctx, tx, s.Reader, r.ID) })
}

// QueueIn queues a simulation in the caller's transaction, under an id that is free.
func (s *Store) QueueIn(ctx context.Context, tx pgx.Tx, q replay.Request) (_ replay.Replay, err error) {
	q.ID, err = replayid.Free(ctx, tx, q.ID)
	if err != nil {
		return replay.Replay{}, err
	}
	q, err = s.complete(q)
	if err != nil {
		return replay.Replay{}, err
	}
	return s.insertNew(ctx, tx, q, replay.Replay{Rules: s.rules, Meaning: s.meanings[q.Handler]})
}
