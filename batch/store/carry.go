package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/judge/past"
	"reprise.dev/reprise/batch/internal/replays/replayid"
	"reprise.dev/reprise/batch/internal/replays/rerun"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

const strandedSQL = query.SelectReplaysSQL + `
	where simulacao_id = $1 and estado not in ('concluido', 'cancelado') and revertido_em is null order by criado_em`

// Carry is a request to take an approval over a deploy.
type Carry struct {
	ID       string         // of the simulation, or of its apply
	NewID    string         // "": that of the earlier apply, with a number
	Limits   *replay.Limits // nil: those of the simulation
	Accepted []string
	Watch    func(events int64) // may be nil
	// Warn, unless nil, gets the warnings of the approval before anything is queued. Its error ends the approval.
	Warn func([]message.Message) error
}

// ApproveAgain approves a simulation for the handler's present code, if that gives the same results. It cancels the
// unfinished applies of the simulation, which it returns; the new one sends what they have not, and leaves out
// what they left out.
func (s *Store) ApproveAgain(ctx context.Context, c Carry) (r replay.Replay, ended []string, err error) {
	simulation, err := s.Replay(ctx, c.ID)
	if err == nil && simulation.Simulation != "" {
		simulation, err = s.Replay(ctx, simulation.Simulation)
	}
	if err != nil {
		return r, nil, err
	}
	earlier, err := query.SelectReplays(ctx, s.pool, strandedSQL, simulation.ID)
	if err != nil {
		return r, nil, err
	}
	c.NewID, err = s.nameAgain(ctx, c, simulation, earlier)
	if err != nil {
		return r, nil, err
	}
	again := replay.Approval{Simulation: simulation.ID, NewID: c.NewID, Limits: c.Limits, Accepted: c.Accepted}
	for _, old := range earlier {
		leftOut := old.LeftOutOf(simulation)
		again.LeftOut.Orders = append(again.LeftOut.Orders, leftOut.Orders...)
		again.LeftOut.Kinds = append(again.LeftOut.Kinds, leftOut.Kinds...)
	}
	q, apply, err := s.approval(ctx, again, true)
	if err != nil {
		return r, nil, err
	}
	if c.Warn != nil {
		p, err := s.PreviewOf(ctx, again)
		if err == nil {
			err = c.Warn(p.Warnings)
		}
		if err != nil {
			return r, nil, err
		}
	}
	if err := s.sameResults(ctx, simulation, c.Watch); err != nil {
		return r, nil, message.Wrap(message.Approving(simulation.ID), err)
	}
	err = db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
		ended = nil
		for _, old := range earlier {
			now, err := LockReplay(ctx, tx, old.ID)
			if err != nil {
				return err
			}
			if now.State != replay.Done && now.State != replay.Cancelled {
				if err := cancel(ctx, tx, now); err != nil {
					return err
				}
				ended, apply.Throttle = append(ended, old.ID), now.Throttle
			}
		}
		r, err = s.insertNew(ctx, tx, q, apply)
		return errors.Join(err, Notify(ctx, tx, q.ID))
	})
	return r, ended, err
}

// nameAgain returns the id of the new apply. It refuses to lift the limit of a canary unasked.
func (s *Store) nameAgain(ctx context.Context, c Carry, simulation replay.Replay, earlier []replay.Replay) (
	string, error,
) {
	name := replay.NameOfApply(simulation.ID, "apply")
	for _, old := range earlier {
		name = old.ID
		if old.Limits.Effects > 0 && c.Limits == nil {
			return "", bilingual.Errorf(
				"%s is a canary: say with --limit-effects how many more effects may be sent, or 0 for all: %w",
				"%s é um canário: diga com --limit-effects quantos efeitos mais podem sair, ou 0 para todos: %w",
				old.ID, replay.ErrUsage)
		}
	}
	if c.NewID != "" {
		return c.NewID, nil
	}
	return replayid.Free(ctx, s.pool, name)
}

func (s *Store) sameResults(ctx context.Context, simulation replay.Replay, watch func(int64)) error {
	h, err := s.handlers.Get(simulation.Handler)
	if err != nil {
		return err
	}
	table, err := s.Table(ctx, h)
	if err != nil {
		return err
	}
	effects := past.NewLedger(s.pool, simulation.Rules, nil)
	defer effects.Close()
	c := past.Comparer{Pool: s.pool, Ledger: effects, Handler: h, Table: table, Rules: simulation.Rules}
	other, err := rerun.Unlike(ctx, &c, simulation, watch)
	if err != nil {
		return fmt.Errorf("compare with %s: %w", simulation.ID, err)
	}
	if other != "" {
		return bilingual.Errorf(
			"the present code is not shown to give the results of the simulation, for instance for %s; an erasure "+
				"since has that effect too; simulate again: %w",
			"não se pôde mostrar que o código atual dá os resultados da simulação, por exemplo para %s; um apagamento "+
				"desde então também tem esse efeito; simule de novo: %w",
			other, replay.ErrNotAllowed)
	}
	return nil
}
