package write

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

const foldedAtSQL = `
	select posicao, efeitos from reprocessamento_dobrado
	where execucao_id = $1 and posicao = any($2::bigint[]) and efeitos is not null`

// Recompute returns the events at some positions with the effects that they want now. It writes nothing.
func (w *Writer) Recompute(ctx context.Context, target *Target, positions []int64, live bool) (
	[]projection.Event, error,
) {
	chunk, err := w.wantedAt(ctx, w.pool, target, positions, live)
	if err != nil {
		return nil, err
	}
	if err := w.FindOvertaken(ctx, target, chunk); err != nil || live {
		return chunk, err
	}
	return chunk, w.findRemovedRows(ctx, target, chunk)
}

// findRemovedRows supersedes the events of an apply whose rows somebody has deleted, where an effect depends on the
// state. The apply had written each row before it came to the effects. A team's consumer need not have done so.
func (w *Writer) findRemovedRows(ctx context.Context, target *Target, chunk []projection.Event) error {
	if target.Table == nil || target.Mode != record.Apply {
		return nil
	}
	var written []*projection.Event
	var keys []string
	for i := range chunk {
		event := &chunk[i]
		hasWrittenRow := event.Leads() && !event.Delete && target.Table.CheckKey(event.Order) == nil
		if hasWrittenRow && dependsOnState(target.Rules, event) {
			written = append(written, event)
			keys = append(keys, event.Order)
		}
	}
	versions, err := readVersions(ctx, w.pool, target.Table, slices.Compact(slices.Sorted(slices.Values(keys))))
	if err != nil {
		return err
	}
	rowless := slices.DeleteFunc(written, func(event *projection.Event) bool {
		_, isThere := versions[event.Order]
		return isThere
	})
	isStateless, err := w.findStateless(ctx, target, rowless)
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
func (w *Writer) findStateless(ctx context.Context, target *Target, events []*projection.Event) (
	map[int64]bool, error,
) {
	if len(events) == 0 || !target.Table.Folds() {
		return nil, nil
	}
	var positions []int64
	for _, event := range events {
		positions = append(positions, event.Position)
	}
	folded, err := target.Events.ReadAt(ctx, w.pool, positions)
	if err == nil && len(folded) > 0 {
		err = w.foldAgain(ctx, w.pool, target, folded, nil, false)
	}
	isStateless := map[int64]bool{}
	for _, event := range folded {
		isStateless[event.Position] = event.Fate == projection.Stateless
	}
	return isStateless, err
}

// wantedAt returns the events at some positions with their wanted effects. For a fold, that takes the earlier events of
// their keys too.
func (w *Writer) wantedAt(ctx context.Context, q db.Querier, target *Target, positions []int64, live bool) (
	[]projection.Event, error,
) {
	chunk, err := target.Events.ReadAt(ctx, q, positions)
	if err == nil && len(chunk) > 0 && target.Table != nil && target.Table.Folds() {
		err = w.restoreFoldedEffects(ctx, q, target, positions, chunk, live)
	}
	if err != nil {
		return nil, fmt.Errorf("compute the effects of %d events again: %w", len(positions), err)
	}
	return chunk, nil
}

// restoreFoldedEffects folds the keys of events up to their versions, unless a replay still has their effects.
func (w *Writer) restoreFoldedEffects(ctx context.Context, q db.Querier, target *Target, positions []int64,
	chunk []projection.Event,
	live bool,
) (err error) {
	var stored map[int64]string
	if !live {
		stored, err = db.Pairs[int64, string](ctx, q, foldedAtSQL, target.Execution, positions)
		if err != nil {
			return err
		}
	}
	return w.foldAgain(ctx, q, target, chunk, stored, live)
}

// foldAgain gives the events of a chunk their stored effects, by position, and folds the keys of the others.
func (w *Writer) foldAgain(ctx context.Context, q db.Querier, target *Target, chunk []projection.Event,
	stored map[int64]string, live bool,
) error {
	at := map[int64]*projection.Event{}
	threads := map[string]*projection.Thread{}
	for i := range chunk {
		event := &chunk[i]
		if effects, ok := stored[event.Position]; ok {
			if err := json.Unmarshal([]byte(effects), &event.Effects); err != nil {
				return err
			}
		} else if event.Leads() {
			thread := threads[event.Order]
			if thread == nil {
				thread = projection.NewThread(event.Order)
				thread.Since = event.Version
				thread.Until = event.Version
				threads[event.Order] = thread
			}
			thread.Since = min(thread.Since, event.Version)
			thread.Until = max(thread.Until, event.Version)
			at[event.Position] = event
		}
	}
	scope := record.Scope{FirstPos: &chunk[0].Position, LastPos: &chunk[len(chunk)-1].Position}
	keep := func(_ context.Context, scoped []projection.Event) error {
		for _, folded := range scoped {
			if event := at[folded.Position]; event != nil {
				event.Effects = folded.Effects
				event.Fate = folded.Fate
				event.Reason = folded.Reason
				event.Delete = folded.Delete
			}
		}
		return nil
	}
	f := target.Events.NewFolder(scope, w.chunk, keep)
	f.Live = live
	return f.Fold(ctx, q, slices.Collect(maps.Values(threads)))
}
