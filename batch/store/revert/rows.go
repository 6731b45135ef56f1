package revert

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/rows/giveway"
	"reprise.dev/reprise/batch/rows/throttle"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/failpoint"
)

// A revert stores no position. A restored row is no longer as the apply left it, so a later run passes over it.

const (
	// revertPage is the number of keys that are read at a time.
	revertPage = 20_000
	// mostTraded bounds the one transaction in which refused keys may trade their values.
	mostTraded = 250_000

	// revertPause is the time after which a revert asks for locks or replicas again.
	revertPause = 500 * time.Millisecond
)

// revertPageSQL reads the keys from $2 on. No key is before the empty one.
const revertPageSQL = `
	select pedido_id from reprocessamento_diff where execucao_id = $1 and pedido_id >= $2 order by pedido_id limit $3`

// revertPass is one pass over some keys, and what it left.
type revertPass struct {
	*revertRun
	gate  *throttle.Gate
	sizer *giveway.Sizer

	// backwards says that the pass goes from the newest event to the oldest.
	backwards bool
	restored  int64
	busy      []string
	// stay and refused collect the keys that [write.Restored] reports under these names.
	stay, refused []string
}

// restoreRows passes over all keys, and then over those that are left, while rows are busy or a pass restores any. It
// returns the keys that stay.
func (r *revertRun) restoreRows(ctx context.Context) (stay []string, err error) {
	pass := revertPass{revertRun: r, gate: throttle.New(r.Pool), sizer: new(giveway.Sizer)}
	if err := pass.restoreAllKeys(ctx); err != nil {
		return nil, err
	}
	for traded := false; ; {
		last := pass
		pass.busy = nil
		mayTrade := len(last.refused) > 1 && len(last.refused) <= mostTraded
		switch {
		case len(last.busy) > 0:
			err = pass.retryBusyKeys(ctx, last.busy)
		case mayTrade && !traded:
			traded, err = pass.tradeValues(ctx)
		case last.restored > 0 && len(last.stay) > 0:
			// A restored row may have freed a unique value or a parent that another row needs.
			pass.stay = nil
			pass.refused = nil
			pass.restored = 0
			traded = false
			// Rows that depend on each other may do so in either direction.
			pass.backwards = !pass.backwards
			err = pass.restoreInEventOrder(ctx, last.stay)
		default:
			return last.stay, nil
		}
		if err != nil {
			return nil, err
		}
	}
}

// restoreAllKeys passes over the apply's diff page by page, so that a diff of any size fits in memory.
func (p *revertPass) restoreAllKeys(ctx context.Context) error {
	for from := ""; ; {
		var keys []string
		err := db.InTx(ctx, p.Pool, func(tx pgx.Tx) (err error) {
			// Without statistics of this apply, the planner would sort all its keys for each page.
			if _, err := tx.Exec(ctx, `set local enable_sort = off`); err != nil {
				return err
			}
			keys, err = db.Collect(ctx, tx, pgx.RowTo[string], revertPageSQL, p.id, from, revertPage+1)
			return err
		})
		if err != nil {
			return err
		}
		if len(keys) <= revertPage {
			return p.restoreKeys(ctx, keys, len(keys))
		}
		if err := p.restoreKeys(ctx, keys[:revertPage], revertPage); err != nil {
			return err
		}
		from = keys[revertPage]
	}
}

const eventOrderSQL = `
	select given.pedido from unnest(@keys::text[]) given(pedido)
	order by (
		select event.posicao from reprocessamento_diff diff
		join evento_arquivado event on event.pedido_id = diff.pedido_id and event.versao = diff.depois_versao
		where diff.execucao_id = @apply and diff.pedido_id = given.pedido), given.pedido`

// restoreInEventOrder restores keys in the order of their events, in which values have passed from one row to the next.
func (p *revertPass) restoreInEventOrder(ctx context.Context, keys []string) error {
	err := db.LongTx(ctx, p.Pool, func(tx pgx.Tx) (err error) {
		keys, err = db.Collect(ctx, tx, pgx.RowTo[string], eventOrderSQL,
			pgx.StrictNamedArgs{"apply": p.id, "keys": keys})
		return err
	})
	if err != nil {
		return err
	}
	if p.backwards {
		slices.Reverse(keys)
	}
	return p.restoreKeys(ctx, keys, len(keys))
}

// retryBusyKeys tries keys again that were busy, and names those that still are.
func (p *revertPass) retryBusyKeys(ctx context.Context, keys []string) error {
	if err := p.restoreKeys(ctx, keys, giveway.RetrySize(len(keys))); err != nil || len(p.busy) == 0 {
		return err
	}
	return p.reportAndPause(ctx, message.RowsBusy(p.table.Name, slices.Sorted(slices.Values(p.busy))), revertPause)
}

// restoreKeys restores keys in batches of no more than most.
func (p *revertPass) restoreKeys(ctx context.Context, keys []string, most int) error {
	for next := most; len(keys) > 0; {
		permit, err := p.awaitPermit(ctx)
		if err != nil {
			return err
		}
		size := min(permit.Rows(p.sizer.Size()), len(keys), next)
		taken, err := giveway.Try(size, func(n int, way giveway.Way) error {
			return p.commitBatch(ctx, permit, keys[:n], way, restoreBatch)
		})
		if errors.Is(err, errSplit) {
			next = taken / 2
			continue
		}
		if err != nil {
			return err
		}
		// After a batch had to be halved, the cause is probably among the next few keys.
		keys = keys[taken:]
		next = min(2*taken, most)
	}
	return nil
}

// tradeValues offers the refused keys to the database together: those of different batches may have swapped their
// values. It reports whether the database has answered, and not met a lock.
func (p *revertPass) tradeValues(ctx context.Context) (answered bool, err error) {
	permit, err := p.awaitPermit(ctx)
	if err != nil {
		return false, err
	}
	stay := p.stay
	refused := slices.Sorted(slices.Values(p.refused))
	// The batch adds those of the refused keys again that it cannot restore.
	p.stay = withoutKeys(stay, refused)
	p.refused = nil
	err = p.commitBatch(ctx, permit, refused, giveway.Hope, write.RevertAtOnce)
	if giveway.Met(err) {
		p.stay = stay
		p.refused = refused
		return false, p.reportAndPause(ctx, message.RowsBusy(p.table.Name, refused), revertPause)
	}
	return true, err
}

// withoutKeys returns the keys that a sorted list lacks.
func withoutKeys(keys, sorted []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
		_, found := slices.BinarySearch(sorted, key)
		return found
	})
}

// rowRestorer restores the rows of some keys within a transaction.
type rowRestorer func(context.Context, pgx.Tx, *state.Table, string, []string) (write.Restored, error)

// mostBisected bounds a batch that searches for its refused keys. That takes up to two statements for each, with all
// its rows locked.
const mostBisected = 16

// errSplit rolls back a larger batch of which the database refuses a key.
var errSplit = errors.New("the batch must be split")

// restoreBatch is the usual [rowRestorer]. It searches only a small batch for refused keys, and has a larger one split.
func restoreBatch(ctx context.Context, tx pgx.Tx, table *state.Table, id string, keys []string) (
	write.Restored, error,
) {
	if len(keys) <= mostBisected {
		return write.Revert(ctx, tx, table, id, keys)
	}
	did, err := write.RevertAtOnce(ctx, tx, table, id, keys)
	if err == nil && len(did.Refused) > 0 {
		err = errSplit
	}
	return did, err
}

const countRestoredSQL = `
	update reprocessamento set revertidos = revertidos + $2, atualizado_em = clock_timestamp() where id = $1`

// commitBatch restores and counts one batch, in one transaction.
func (p *revertPass) commitBatch(ctx context.Context, permit throttle.Permit, keys []string, way giveway.Way,
	restoreRows rowRestorer,
) error {
	var busy []string
	var did write.Restored
	var locked time.Time
	err := giveway.InTx(ctx, p.Pool, p.table, way, func(tx pgx.Tx, guard giveway.Guard) (err error) {
		if err := p.holdReplay(ctx, tx); err != nil {
			return err
		}
		if err := write.Begin(ctx, tx, p.table); err != nil {
			return err
		}
		locked = time.Now()
		did = write.Restored{}
		busy, err = guard(p.table, keys)
		if err != nil {
			return err
		}
		slices.Sort(busy)
		if free := withoutKeys(keys, busy); len(free) > 0 {
			did, err = restoreRows(ctx, tx, p.table, p.id, free)
			if err != nil {
				return err
			}
		}
		_, err = tx.Exec(ctx, countRestoredSQL, p.id, did.Reverted)
		return err
	})
	if err != nil {
		return err
	}
	failpoint.Hit(failpoint.AfterBatch)
	p.sizer.Observe(len(keys)-len(busy), time.Since(locked))
	p.busy = append(p.busy, busy...)
	p.stay = append(p.stay, did.Stay...)
	p.refused = append(p.refused, did.Refused...)
	p.restored += did.Reverted
	p.progress.Restored += did.Reverted
	if err := p.gate.Charge(ctx, permit, did.Reverted); err != nil {
		return err
	}
	switch {
	case len(busy) == len(keys) && p.progress.Waiting.IsZero():
		return p.reportAndPause(ctx, message.RowsBusy(p.table.Name, busy), 0)
	case len(busy) < len(keys) && !permit.Paced() && !p.progress.Waiting.IsZero():
		return p.reportAndPause(ctx, message.Message{}, 0)
	}
	p.watch(p.progress)
	return nil
}

// awaitPermit waits until the apply's throttle allows the next batch.
func (p *revertPass) awaitPermit(ctx context.Context) (throttle.Permit, error) {
	for {
		permit, err := p.gate.Ask(ctx, p.id)
		if err != nil || permit.Held.IsZero() {
			return permit, err
		}
		pause := revertPause
		if permit.Wait > 0 {
			pause = min(permit.Wait, pause)
		}
		if err := p.reportAndPause(ctx, permit.Held, pause); err != nil {
			return permit, err
		}
	}
}

// revertWaitsSQL also shows the status that the revert is still being run.
const revertWaitsSQL = `
	update reprocessamento set espera = $2::text, espera_msg = $3::jsonb, atualizado_em = clock_timestamp() where id = $1`

// reportAndPause stores and shows why the revert waits, and pauses.
func (r *revertRun) reportAndPause(ctx context.Context, why message.Message, pause time.Duration) error {
	err := db.InTx(ctx, r.Pool, func(tx pgx.Tx) error {
		if err := r.holdReplay(ctx, tx); err != nil {
			return err
		}
		text, coded := why.Columns()
		_, err := tx.Exec(ctx, revertWaitsSQL, r.id, text, coded)
		return err
	})
	if err != nil {
		return err
	}
	r.progress.Waiting = why
	r.watch(r.progress)
	sleep.For(ctx, pause)
	return ctx.Err()
}
