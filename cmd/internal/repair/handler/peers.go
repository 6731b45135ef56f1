package handler

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
)

// findPeers returns the contents of a step for the rows or groups around that of an effect. The later ones come first,
// and the one just before it comes last. An undo may cover a single row and have no neighbours, so for an undo it
// returns the contents of the step that is taken back.
func (h *Handler) findPeers(ctx context.Context, tx pgx.Tx, key string) (contents []json.RawMessage, err error) {
	const laterRows = 500
	const earlierRows = 50
	of, err := rowstore.ReadRecord(ctx, tx, h.File.Name, "")
	if err != nil {
		return nil, err
	}
	of.Steps = nil // The ledger is not needed.
	events := rowstore.Reader{Tx: tx, Record: of}
	id, kind, _ := ledger.SplitKey(key)
	own, err := events.WithIDs(ctx, id)
	if len(own) > 0 && own[0].List.IsUndo() {
		own, err = events.WithIDs(ctx, rowstore.IDOfEvent(own[0].Key, own[0].Version-1))
	}
	if err != nil || len(own) == 0 {
		return nil, err
	}
	var positions []int64
	for distance := range int64(laterRows) {
		positions = append(positions, own[0].Position+1+distance)
	}
	for distance := range int64(earlierRows) {
		positions = append(positions, own[0].Position-earlierRows+distance)
	}
	others, err := events.At(ctx, positions)
	for _, other := range others {
		for _, wanted := range rowstore.WantedSteps(h.File, other.List, other.Payload) {
			if isOfStep := kind == wanted.Step.Kind || kind == wanted.Step.Kind+".undo"; isOfStep && other.Key != own[0].Key {
				contents = append(contents, wanted.Content)
			}
		}
	}
	return contents, err
}
