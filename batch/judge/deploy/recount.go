package deploy

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/schema/bilingual"
)

// Recount is the part of [Watcher.Tend] that a person's decision makes due. It compares the days of an open finding
// again, and queues the simulations that replace outdated ones. It leaves a handler alone unless this process has the
// code that the runners have seen last.
func (w *Watcher) Recount(ctx context.Context) (err error) {
	for _, watched := range w.handlers {
		if failed := w.recountHandler(ctx, watched); failed != nil {
			err = errors.Join(err, fmt.Errorf("count the findings of %s anew: %w", watched.Handler, failed))
		}
	}
	return err
}

func (w *Watcher) recountHandler(ctx context.Context, watched *watchedHandler) error {
	v, err := w.readCurrentVersion(ctx, w.Pool, watched)
	if db.IsNoRows(err) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := w.requireRunnersRules(ctx, watched); err != nil {
		return err
	}
	// The zero round makes no routine count or comparison due.
	var routine Round
	mayReopen := v.State == change.Repaired && v.wasRevertedSinceConclusion()
	if (v.State == change.Open || mayReopen) && !v.LacksValues {
		err = w.recountChange(ctx, routine, v)
	}
	_, unqueued := w.queueOutdatedChecks(ctx, routine, watched)
	return errors.Join(err, unqueued)
}

const newestCheckSQL = `
	select (select id from reprocessamento where id = execucao_id and manipulador = @handler) as id
	from verificacao where agenda = any(@schedules::text[]) and removida_em is null order by numero desc limit 100`

// requireRunnersRules refuses a host whose settings differ from those of the last check. A simulation that suppresses a
// kind, for example, would close a finding about that kind.
func (w *Watcher) requireRunnersRules(ctx context.Context, watched *watchedHandler) error {
	checks, err := db.Collect(ctx, w.Pool, pgx.RowTo[*string], newestCheckSQL,
		pgx.StrictNamedArgs{"handler": watched.Handler, "schedules": watched.schedules})
	at := slices.IndexFunc(checks, func(id *string) bool { return id != nil })
	if err != nil || at < 0 {
		return err
	}
	newest, err := w.Reader.Replay(ctx, *checks[at])
	if err != nil {
		return err
	}
	// The code is known to be that of the runners, although it may have been deployed since that check.
	if moved := slices.DeleteFunc(w.Reader.Differences(newest), record.Difference.OfCode); len(moved) > 0 {
		return bilingual.Errorf("this host has another %s than the check %s had",
			"esta máquina tem outro %s do que a verificação %s tinha", moved[0].Key, newest.ID)
	}
	return nil
}

// recountChange keeps the simulation that it replaces, because the next line of a script may approve that one.
func (w *Watcher) recountChange(ctx context.Context, round Round, v codeVersion) error {
	effects := past.NewLedger(w.Pool, w.Rules, w.Log)
	defer effects.Close()
	comparer, err := w.comparerOf(ctx, v.watchedHandler, effects)
	if err != nil {
		return err
	}
	if _, err := w.compareDays(ctx, round, v, comparer); err != nil {
		return err
	}
	_, _, err = w.concludeChange(ctx, v.watchedHandler)
	return err
}
