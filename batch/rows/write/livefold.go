package write

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
)

// followFold folds the keys of a live chunk over their events and returns the final states. It starts from the
// stored state if that is older than the chunk's events.
func (w *Writer) followFold(ctx context.Context, tx pgx.Tx, target *Target, chunk []projection.Event) (
	[]projection.Event, StepHistory, error,
) {
	places := map[int64]int{}
	oldest := map[string]int64{}
	var orders []string
	for i := range chunk {
		event := &chunk[i]
		if !event.Leads() {
			continue
		}
		places[event.Position] = i
		if version, known := oldest[event.Order]; !known {
			orders = append(orders, event.Order)
			oldest[event.Order] = event.Version
		} else {
			oldest[event.Order] = min(version, event.Version)
		}
	}
	if len(orders) == 0 {
		return nil, nil, nil
	}
	threads, err := storedThreads(ctx, tx, target, orders, oldest)
	if err != nil {
		return nil, nil, err
	}
	first := chunk[0].Position
	last := chunk[len(chunk)-1].Position
	keepInChunk := func(_ context.Context, scoped []projection.Event) error {
		for _, event := range scoped {
			if i, ok := places[event.Position]; ok {
				chunk[i].Effects = event.Effects
				chunk[i].Fate = event.Fate
				chunk[i].Reason = event.Reason
			}
		}
		return nil
	}
	scope := record.Scope{FirstPos: &first, LastPos: &last}
	folder := projection.NewFolder(target.Handler, target.Table, scope, w.chunk, keepInChunk)
	folder.Last = max(last, target.Reached)
	folder.Live = true
	return foldThreads(ctx, tx, folder, threads)
}

const earlierSQL = `
	select u.chave, true from unnest($1::text[], $2::bigint[]) u(chave, versao)
	where exists (select from evento_arquivado e where e.pedido_id = u.chave and e.versao < u.versao offset 0)`

// findUnversioned returns the keys whose row has version 0, as after its column was added, although they have earlier
// events. The row may include those, and a fold that went on from it would count them twice.
func findUnversioned(ctx context.Context, tx pgx.Tx, stored []state.Stored, oldest map[string]int64) (
	map[string]bool, error,
) {
	var keys []string
	var versions []int64
	for _, row := range stored {
		if row.Version == 0 {
			keys = append(keys, row.Key)
			versions = append(versions, oldest[row.Key])
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	return db.Pairs[string, bool](ctx, tx, earlierSQL, keys, versions)
}

// storedThreads returns threads that start at the stored state of each key, unless one of its events is older than
// that.
func storedThreads(ctx context.Context, tx pgx.Tx, target *Target, orders []string,
	oldest map[string]int64,
) ([]*projection.Thread, error) {
	threads := make([]*projection.Thread, len(orders))
	byKey := make(map[string]*projection.Thread, len(orders))
	for i, order := range orders {
		threads[i] = projection.NewThread(order)
		threads[i].Since = oldest[order]
		byKey[order] = threads[i]
	}
	stored, err := db.Collect(ctx, tx, pgx.RowToStructByName[state.Stored], target.Table.States, orders)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	included, err := findUnversioned(ctx, tx, stored, oldest)
	if err != nil {
		return nil, fmt.Errorf("read state: %w", err)
	}
	var keys, images []string
	var versions []int64
	for _, row := range stored {
		if row.Version >= oldest[row.Key] || included[row.Key] {
			continue
		}
		integer, values, err := target.Table.FromStored(row.Image)
		if err != nil {
			// No handler gives such a value. The key is folded from its start, so that it stops no other key.
			continue
		}
		byKey[row.Key].Resume(row.Version, integer, values)
		keys = append(keys, row.Key)
		versions = append(versions, row.Version)
		images = append(images, string(row.Image))
	}
	// Once these rows are overwritten, nothing else shows that they held more than the archive.
	if _, err := tx.Exec(ctx, target.Table.Inherit, keys, versions, images); err != nil {
		return nil, fmt.Errorf("keep inherited state: %w", err)
	}
	return threads, nil
}
