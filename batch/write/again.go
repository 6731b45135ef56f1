package write

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

const foldedAtSQL = `
	select posicao, efeitos from reprocessamento_dobrado
	where execucao_id = $1 and posicao = any($2::bigint[]) and efeitos is not null`

// Recompute returns the events at some positions with the effects that they want now. It writes nothing.
func (w *Writer) Recompute(ctx context.Context, r *Target, positions []int64, live bool) ([]projection.Event, error) {
	chunk, err := w.wantedAt(ctx, w.pool, r, positions, live)
	if err != nil {
		return nil, err
	}
	if err := w.FindOvertaken(ctx, r, chunk); err != nil || live {
		return chunk, err
	}
	return chunk, w.findRemovedRows(ctx, r, chunk)
}

// findRemovedRows supersedes the events of an apply whose rows somebody has deleted, where an effect depends on the
// state. The apply had written each row before it came to the effects. A team's consumer need not have done so.
func (w *Writer) findRemovedRows(ctx context.Context, r *Target, chunk []projection.Event) error {
	if r.Table == nil || r.Mode != replay.Apply {
		return nil
	}
	var written []*projection.Event
	var keys []string
	for i := range chunk {
		event := &chunk[i]
		hasWrittenRow := event.Leads() && !event.Delete && r.Table.CheckKey(event.Order) == nil
		if hasWrittenRow && dependsOnState(r.Rules, event) {
			written = append(written, event)
			keys = append(keys, event.Order)
		}
	}
	versions, err := readVersions(ctx, w.pool, r.Table, slices.Compact(slices.Sorted(slices.Values(keys))))
	if err != nil {
		return err
	}
	rowless := slices.DeleteFunc(written, func(event *projection.Event) bool {
		_, isThere := versions[event.Order]
		return isThere
	})
	isStateless, err := w.findStateless(ctx, r, rowless)
	if err != nil {
		return err
	}
	for _, event := range rowless {
		if !isStateless[event.Position] {
			event.Fate = projection.Newer
		}
	}
	return nil
}

// findStateless folds some events again to learn which of them give no state, and so have never written a row. The
// effects that an apply has stored of a fold do not tell.
func (w *Writer) findStateless(ctx context.Context, r *Target, events []*projection.Event) (map[int64]bool, error) {
	if len(events) == 0 || !r.Table.Folds() {
		return nil, nil
	}
	var positions []int64
	for _, event := range events {
		positions = append(positions, event.Position)
	}
	folded, err := r.Events.ReadAt(ctx, w.pool, positions)
	if err == nil && len(folded) > 0 {
		err = w.foldAgain(ctx, w.pool, r, folded, nil, false)
	}
	isStateless := map[int64]bool{}
	for _, event := range folded {
		isStateless[event.Position] = event.Fate == projection.Stateless
	}
	return isStateless, err
}

func (w *Writer) wantedAt(ctx context.Context, q db.Querier, r *Target, positions []int64, live bool) (
	[]projection.Event, error,
) {
	chunk, err := r.Events.ReadAt(ctx, q, positions)
	if err == nil && len(chunk) > 0 && r.Table != nil && r.Table.Folds() {
		err = w.refold(ctx, q, r, positions, chunk, live)
	}
	if err != nil {
		return nil, fmt.Errorf("compute the effects of %d events again: %w", len(positions), err)
	}
	return chunk, nil
}

// refold folds the keys of events up to their versions, unless a replay still has their effects.
func (w *Writer) refold(ctx context.Context, q db.Querier, r *Target, positions []int64, chunk []projection.Event,
	live bool,
) (err error) {
	var stored map[int64]string
	if !live {
		if stored, err = db.Pairs[int64, string](ctx, q, foldedAtSQL, r.Execution, positions); err != nil {
			return err
		}
	}
	return w.foldAgain(ctx, q, r, chunk, stored, live)
}

// foldAgain gives the events of a chunk their stored effects, by position, and folds the keys of the others.
func (w *Writer) foldAgain(ctx context.Context, q db.Querier, r *Target, chunk []projection.Event,
	stored map[int64]string, live bool,
) error {
	at, threads := map[int64]*projection.Event{}, map[string]*projection.Thread{}
	for i := range chunk {
		p := &chunk[i]
		if effects, ok := stored[p.Position]; ok {
			if err := json.Unmarshal([]byte(effects), &p.Effects); err != nil {
				return err
			}
		} else if p.Leads() {
			t := threads[p.Order]
			if t == nil {
				t = projection.NewThread(p.Order)
				t.Since, t.Until, threads[p.Order] = p.Version, p.Version, t
			}
			t.Since, t.Until, at[p.Position] = min(t.Since, p.Version), max(t.Until, p.Version), p
		}
	}
	scope := replay.Scope{FirstPos: &chunk[0].Position, LastPos: &chunk[len(chunk)-1].Position}
	keep := func(_ context.Context, scoped []projection.Event) error {
		for _, folded := range scoped {
			if p := at[folded.Position]; p != nil {
				p.Effects, p.Fate, p.Reason = folded.Effects, folded.Fate, folded.Reason
				p.Delete = folded.Delete
			}
		}
		return nil
	}
	f := r.Events.NewFolder(scope, w.chunk, keep)
	f.Live = live
	return f.Fold(ctx, q, slices.Collect(maps.Values(threads)))
}
