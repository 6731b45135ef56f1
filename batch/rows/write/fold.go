package write

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/schema/failpoint"
)

// A replay of a fold reads its scope to learn which keys it touches. Then it folds the keys of one shard after the
// other over all of their events. It writes or compares the final states like any others, and stores the wanted effects
// of events in scope until the replay sends them.

const (
	// touchedSQL returns the keys of a shard, with the versions of their first and last events in scope.
	touchedSQL = `
		select u.pedido_id, min(u.versao), max(u.versao)
		from reprocessamento_projetado b, unnest(b.pedidos, b.versoes) u(pedido_id, versao)
		where b.execucao_id = $1 and b.parte = $2 group by 1 order by 1`
	untouchSQL = `delete from reprocessamento_projetado where execucao_id = $1 and parte = $2`
	foldedSQL  = `update reprocessamento_parte set concluida = true where execucao_id = $1 and parte = $2`

	keepFoldedSQL = `
		insert into reprocessamento_dobrado (execucao_id, posicao, efeitos)
		select $1, posicao, efeitos from unnest($2::bigint[], $3::text[]) u(posicao, efeitos) order by posicao
		on conflict (execucao_id, posicao) do update set efeitos = excluded.efeitos`
)

// readFoldedSQL leaves out an event that arrived after its key was folded. The final count of the archive finds it.
var readFoldedSQL = `
		select event.posicao as position, event.id, event.pedido_id as order, event.versao as version,
			folded.posicao is null as other,
			folded.efeitos as effects
		from evento_arquivado event
		left join reprocessamento_dobrado folded on folded.execucao_id = @replay and folded.posicao = event.posicao
		where` + scopesql.HasEvent + `
			and (folded.posicao is not null or not event.tipo = any(@types::text[])
				or event.pedido_id = any(@left_out::text[]))
		order by event.posicao limit @limit`

// foldShard folds the keys of a simulation's next shard, and stores their final states in place of its results. It
// locks no row of the team, so the whole shard is one transaction.
func (t *writerTurn) foldShard(ctx context.Context) (found bool, err error) {
	target := t.target
	err = db.InTx(ctx, t.pool, func(tx pgx.Tx) error {
		var part int
		err := tx.QueryRow(ctx, OpenPartSQL, target.Execution).Scan(&part)
		found = err == nil
		if db.IsNoRows(err) {
			return nil
		} else if err != nil {
			return err
		}
		if err := db.DisableSeqScan(ctx, tx); err != nil {
			return err
		}
		threads, err := db.Collect(ctx, tx, scanThread, touchedSQL, target.Execution, part)
		if err != nil {
			return fmt.Errorf("keys of part %d: %w", part, err)
		}
		if _, err := tx.Exec(ctx, untouchSQL, target.Execution, part); err != nil {
			return fmt.Errorf("keys of part %d: %w", part, err)
		}
		if _, err := t.stopBeforeConsumer(ctx, tx, threads); err != nil {
			return err
		}
		ended, _, err := t.foldKeys(ctx, tx, threads, func(*projection.Event) {})
		if err != nil {
			return err
		}
		if err := Keep(ctx, tx, target, 0, ended); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, foldedSQL, target.Execution, part)
		return err
	})
	if found && err == nil {
		failpoint.Hit(failpoint.AfterState)
	}
	return found, err
}

func scanThread(row pgx.CollectableRow) (scopedThread, error) {
	thread := scopedThread{Thread: projection.NewThread("")}
	err := row.Scan(&thread.Order, &thread.Since, &thread.lastInScope)
	return thread, err
}

// foldBatch folds the keys of an apply's batch.
func (t *writerTurn) foldBatch(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	threads := make([]scopedThread, len(batch.keys))
	index := make(map[string]int, len(batch.keys))
	for i, results := range batch.keys {
		thread := scopedThread{projection.NewThread(results.key), results.newest.version}
		thread.Since = results.newest.version
		for _, r := range results.older {
			thread.Since = min(thread.Since, r.version)
		}
		threads[i] = thread
		index[results.key] = i
	}
	overtaking, err := t.stopBeforeConsumer(ctx, tx, threads)
	if err != nil {
		return err
	}
	ended, history, err := t.foldKeys(ctx, tx, threads, func(p *projection.Event) {
		failed := p.Fate == projection.Poison
		batch.events = append(batch.events, countedEvent{key: index[p.Order], position: p.Position, failed: failed})
	})
	for key, event := range newestOf(ended) {
		batch.states[index[key]] = event
		if why, overtakes := overtaking[key]; overtakes {
			event.Fate = projection.Poison
			event.Reason = why
		}
	}
	batch.history = history
	return err
}

// foldKeys folds keys over their events, and returns their final states. It stores the effects of the events in scope,
// and passes each of these events to see.
func (t *writerTurn) foldKeys(ctx context.Context, tx pgx.Tx, scoped []scopedThread, see func(*projection.Event)) (
	[]projection.Event, StepHistory, error,
) {
	target := t.target
	keepScoped := func(ctx context.Context, scoped []projection.Event) error {
		for i := range scoped {
			see(&scoped[i])
		}
		return KeepFolded(ctx, tx, target.Execution, scoped)
	}
	threads := make([]*projection.Thread, len(scoped))
	for i := range scoped {
		threads[i] = scoped[i].Thread
	}
	folder := target.Events.NewFolder(target.Scope, t.chunk, keepScoped)
	return foldThreads(ctx, tx, folder, threads)
}

// foldThreads returns the final states of threads. Their history folds them again: it is rarely needed, and may be
// long.
func foldThreads(ctx context.Context, tx pgx.Tx, folder *projection.Folder,
	threads []*projection.Thread,
) ([]projection.Event, StepHistory, error) {
	starts := make([]projection.Thread, len(threads))
	for i, t := range threads {
		starts[i] = *t
	}
	history := func(keys map[string]bool, see func(projection.Event)) error {
		var some []*projection.Thread
		for _, t := range starts {
			if keys[t.Order] {
				some = append(some, &t)
			}
		}
		return folder.Retrace(see).Fold(ctx, tx, some)
	}
	err := folder.Fold(ctx, tx, threads)
	return projection.Ended(threads), history, err
}

// KeepFolded stores the wanted effects of events in scope, and the reasons of those that cannot be processed.
func KeepFolded(ctx context.Context, tx pgx.Tx, execution string, scoped []projection.Event) error {
	if len(scoped) == 0 {
		return nil
	}
	positions := make([]int64, len(scoped))
	effects := make([]*string, len(scoped))
	for i, event := range scoped {
		positions[i] = event.Position
		if event.Fate == projection.Poison {
			continue
		}
		var encoded bytes.Buffer
		encoder := json.NewEncoder(&encoded)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(event.Effects); err != nil {
			return fmt.Errorf("effects of event %s: %w", event.ID, err)
		}
		text := encoded.String()
		effects[i] = &text
	}
	if _, err := tx.Exec(ctx, keepFoldedSQL, execution, positions, effects); err != nil {
		return fmt.Errorf("keep what events ask for: %w", err)
	}
	return RecordPoison(ctx, tx, execution, scoped)
}

// Poisoned returns the events of a chunk that no handler can process.
func Poisoned(chunk []projection.Event) []projection.Event {
	return slices.DeleteFunc(slices.Clone(chunk), func(p projection.Event) bool { return p.Fate != projection.Poison })
}

// ReadFolded reads the next events of a partition with their wanted effects.
func (w *Writer) ReadFolded(ctx context.Context, target *Target, after, last int64,
	limit int,
) (chunk []projection.Event, bytes int, more bool, err error) {
	type foldedRow struct {
		Position int64
		ID       string
		Order    string
		Version  int64
		// Other says that the handler does not take the event's type, or that its key is left out.
		Other   bool
		Effects *string
	}
	read := func(row pgx.CollectableRow) (projection.Event, error) {
		stored, err := pgx.RowToStructByName[foldedRow](row)
		event := projection.Event{
			Position: stored.Position, ID: stored.ID, Order: stored.Order,
			Version: stored.Version,
		}
		switch {
		case err != nil:
		case stored.Other:
			event.Fate = projection.Passed
		case stored.Effects == nil:
			// The reason is stored already.
			event.Fate = projection.Poison
		default:
			bytes += len(*stored.Effects)
			err = json.Unmarshal([]byte(*stored.Effects), &event.Effects)
		}
		return event, err
	}
	leftOut := slices.Collect(maps.Keys(target.Events.LeftOut))
	args := scopesql.ArgsBetween(target.Scope, after+1, last, pgx.StrictNamedArgs{
		"limit": limit, "replay": target.Execution, "types": target.Events.Types, "left_out": leftOut,
	})
	chunk, err = db.Collect(ctx, w.pool, read, readFoldedSQL, args)
	if err != nil {
		return nil, 0, false, fmt.Errorf("read what events after %d ask for: %w", after, err)
	}
	n := len(chunk)
	return chunk, bytes, n == limit && chunk[n-1].Position < last, nil
}
