package write

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/rows/stepwise"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/schema/failpoint"
)

// A replay of a fold reads its scope to learn which keys it touches. Then it folds the keys of one shard after the
// other over all of their events. It writes or compares the final states like any others, and stores the wanted effects
// of events in scope until the replay sends them.

const (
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

	// Events that arrived after their key was folded are missing here; the final count finds them.
	readFoldedSQL = `
		select e.posicao as position, e.id, e.pedido_id as order, e.versao as version, d.posicao is null as other,
			d.efeitos as effects
		from evento_arquivado e left join reprocessamento_dobrado d on d.execucao_id = $8 and d.posicao = e.posicao
		where` + query.InScope + `
			and (d.posicao is not null or not e.tipo = any($9::text[]) or e.pedido_id = any($10::text[]))
		order by e.posicao limit $7`
)

// foldShard folds the keys of a simulation's next shard, and stores their final states in place of its results. It
// locks no row of the team, so the whole shard is one transaction.
func (t *turn) foldShard(ctx context.Context) (found bool, err error) {
	r := t.target
	err = db.InTx(ctx, t.pool, func(tx pgx.Tx) error {
		var part int
		err := tx.QueryRow(ctx, OpenPartSQL, r.Execution).Scan(&part)
		if found = err == nil; db.IsNoRows(err) {
			return nil
		} else if err != nil {
			return err
		}
		if err := db.DisableSeqScan(ctx, tx); err != nil {
			return err
		}
		threads, err := db.Collect(ctx, tx, scanThread, touchedSQL, r.Execution, part)
		if err != nil {
			return fmt.Errorf("keys of part %d: %w", part, err)
		}
		if _, err := tx.Exec(ctx, untouchSQL, r.Execution, part); err != nil {
			return fmt.Errorf("keys of part %d: %w", part, err)
		}
		if _, err := t.stopBeforeConsumer(ctx, tx, threads); err != nil {
			return err
		}
		ended, _, err := t.foldKeys(ctx, tx, threads, func(*projection.Event) {})
		if err != nil {
			return err
		}
		if err := Keep(ctx, tx, r, 0, ended); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, foldedSQL, r.Execution, part)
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
func (t *turn) foldBatch(ctx context.Context, tx pgx.Tx, b *batch) error {
	threads, index := make([]scopedThread, len(b.keys)), make(map[string]int, len(b.keys))
	for i, results := range b.keys {
		thread := scopedThread{projection.NewThread(results.key), results.newest.version}
		thread.Since = results.newest.version
		for _, r := range results.older {
			thread.Since = min(thread.Since, r.version)
		}
		threads[i], index[results.key] = thread, i
	}
	overtaking, err := t.stopBeforeConsumer(ctx, tx, threads)
	if err != nil {
		return err
	}
	ended, history, err := t.foldKeys(ctx, tx, threads, func(p *projection.Event) {
		failed := p.Fate == projection.Poison
		b.events = append(b.events, outcome{key: index[p.Order], position: p.Position, failed: failed})
	})
	for key, p := range newestOf(ended) {
		b.states[index[key]] = p
		if why, overtakes := overtaking[key]; overtakes {
			p.Fate, p.Reason = projection.Poison, why
		}
	}
	b.history = history
	return err
}

// foldKeys folds keys over their events, and returns their final states. It stores the effects of the events in scope,
// and passes each of these events to see.
func (t *turn) foldKeys(ctx context.Context, tx pgx.Tx, scoped []scopedThread, see func(*projection.Event)) (
	[]projection.Event, stepwise.History, error,
) {
	r := t.target
	keepScoped := func(ctx context.Context, scoped []projection.Event) error {
		for i := range scoped {
			see(&scoped[i])
		}
		return KeepFolded(ctx, tx, r.Execution, scoped)
	}
	threads := make([]*projection.Thread, len(scoped))
	for i := range scoped {
		threads[i] = scoped[i].Thread
	}
	folder := r.Events.NewFolder(r.Scope, t.chunk, keepScoped)
	return fold(ctx, tx, folder, threads)
}

// fold returns the final states of threads. Their history folds them again: it is rarely needed, and may be long.
func fold(ctx context.Context, tx pgx.Tx, f *projection.Folder, threads []*projection.Thread) ([]projection.Event,
	stepwise.History, error,
) {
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
		return f.Retrace(see).Fold(ctx, tx, some)
	}
	err := f.Fold(ctx, tx, threads)
	return projection.Ended(threads), history, err
}

// KeepFolded stores the wanted effects of events in scope, and the reasons of those that cannot be processed.
func KeepFolded(ctx context.Context, tx pgx.Tx, execution string, scoped []projection.Event) error {
	if len(scoped) == 0 {
		return nil
	}
	positions, effects := make([]int64, len(scoped)), make([]*string, len(scoped))
	for i, p := range scoped {
		positions[i] = p.Position
		if p.Fate == projection.Poison {
			continue
		}
		var b bytes.Buffer
		encoder := json.NewEncoder(&b)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(p.Effects); err != nil {
			return fmt.Errorf("effects of event %s: %w", p.ID, err)
		}
		text := b.String()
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
func (w *Writer) ReadFolded(ctx context.Context, r *Target, after, last int64, limit int) (chunk []projection.Event,
	bytes int, more bool, err error,
) {
	type folded struct {
		Position int64
		ID       string
		Order    string
		Version  int64
		Other    bool // of a type that the handler does not take, or of a key that is left out
		Effects  *string
	}
	read := func(row pgx.CollectableRow) (projection.Event, error) {
		f, err := pgx.RowToStructByName[folded](row)
		p := projection.Event{Position: f.Position, ID: f.ID, Order: f.Order, Version: f.Version}
		switch {
		case err != nil:
		case f.Other:
			p.Fate = projection.Passed
		case f.Effects == nil:
			p.Fate = projection.Poison // the reason is stored already
		default:
			bytes += len(*f.Effects)
			err = json.Unmarshal([]byte(*f.Effects), &p.Effects)
		}
		return p, err
	}
	leftOut := slices.Collect(maps.Keys(r.Events.LeftOut))
	chunk, err = db.Collect(ctx, w.pool, read, readFoldedSQL,
		append(query.ScopeArgs(r.Scope, after+1, last), limit, r.Execution, r.Events.Types, leftOut)...)
	if err != nil {
		return nil, 0, false, fmt.Errorf("read what events after %d ask for: %w", after, err)
	}
	n := len(chunk)
	return chunk, bytes, n == limit && chunk[n-1].Position < last, nil
}

// followFold folds the keys of a live chunk over their events and returns the final states. It starts from the
// stored state if that is older than the chunk's events.
func (w *Writer) followFold(ctx context.Context, tx pgx.Tx, r *Target, chunk []projection.Event) (
	[]projection.Event, stepwise.History, error,
) {
	places, oldest := map[int64]int{}, map[string]int64{}
	var orders []string
	for i := range chunk {
		p := &chunk[i]
		if !p.Leads() {
			continue
		}
		places[p.Position] = i
		if version, known := oldest[p.Order]; !known {
			orders = append(orders, p.Order)
			oldest[p.Order] = p.Version
		} else {
			oldest[p.Order] = min(version, p.Version)
		}
	}
	if len(orders) == 0 {
		return nil, nil, nil
	}
	threads, err := storedThreads(ctx, tx, r, orders, oldest)
	if err != nil {
		return nil, nil, err
	}
	first, last := chunk[0].Position, chunk[len(chunk)-1].Position
	f := projection.NewFolder(r.Handler, r.Table, replay.Scope{FirstPos: &first, LastPos: &last}, w.chunk,
		func(_ context.Context, scoped []projection.Event) error {
			for _, p := range scoped {
				if i, ok := places[p.Position]; ok {
					chunk[i].Effects, chunk[i].Fate, chunk[i].Reason = p.Effects, p.Fate, p.Reason
				}
			}
			return nil
		})
	f.Last, f.Live = max(last, r.Reached), true
	return fold(ctx, tx, f, threads)
}

const earlierSQL = `
	select u.chave, true from unnest($1::text[], $2::bigint[]) u(chave, versao)
	where exists (select from evento_arquivado e where e.pedido_id = u.chave and e.versao < u.versao offset 0)`

// unversioned returns the keys whose row has version 0, as after its column was added, although they have earlier
// events. The row may include those, and a fold that went on from it would count them twice.
func unversioned(ctx context.Context, tx pgx.Tx, stored []state.Stored, oldest map[string]int64) (
	map[string]bool, error,
) {
	var keys []string
	var versions []int64
	for _, s := range stored {
		if s.Version == 0 {
			keys, versions = append(keys, s.Key), append(versions, oldest[s.Key])
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	return db.Pairs[string, bool](ctx, tx, earlierSQL, keys, versions)
}

// storedThreads start at the stored state of each key, unless one of its events is older than that.
func storedThreads(ctx context.Context, tx pgx.Tx, r *Target, orders []string,
	oldest map[string]int64,
) ([]*projection.Thread, error) {
	threads, of := make([]*projection.Thread, len(orders)), make(map[string]*projection.Thread, len(orders))
	for i, order := range orders {
		threads[i] = projection.NewThread(order)
		threads[i].Since = oldest[order]
		of[order] = threads[i]
	}
	stored, err := db.Collect(ctx, tx, pgx.RowToStructByName[state.Stored], r.Table.States, orders)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	included, err := unversioned(ctx, tx, stored, oldest)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	var keys, images []string
	var versions []int64
	for _, s := range stored {
		if s.Version >= oldest[s.Key] || included[s.Key] {
			continue
		}
		integer, values, err := r.Table.FromStored(s.Image)
		if err != nil {
			continue // no handler gives such a value, so the key is folded from its start and stops no other
		}
		of[s.Key].Resume(s.Version, integer, values)
		keys, versions, images = append(keys, s.Key), append(versions, s.Version), append(images, string(s.Image))
	}
	// Once these rows are overwritten, nothing else shows that they held more than the archive.
	if _, err := tx.Exec(ctx, r.Table.Inherit, keys, versions, images); err != nil {
		return nil, fmt.Errorf("keep inherited state: %w", err)
	}
	return threads, nil
}
