package handler

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
)

// findUndone is [slips.Step.Undone] for the undo of a step. An undo often follows a statement that was wrong and has
// been mended since, so each step comes with the text that ran.
func (h *Handler) findUndone(ctx context.Context, step *file.Step, keys []string) (
	undone []slips.UndoneStep, err error,
) {
	pool, err := h.Connect(ctx)
	if err != nil {
		return nil, err
	}
	of, err := rowstore.ReadRecord(ctx, pool, h.File.Name, "")
	if err != nil {
		return nil, err
	}
	history, err := edits.ReadPast(ctx, pool, h.File.Name)
	if err != nil {
		return nil, err
	}
	var ids []string
	for _, key := range keys {
		id, _, _ := ledger.SplitKey(key)
		ids = append(ids, id)
	}
	undos := map[string]*rowstore.Event{}
	err = rowstore.WithReader(ctx, pool, of, func(events rowstore.Reader) error {
		events.ReadsContents = true
		found, err := events.WithIDs(ctx, ids...)
		for _, undo := range found {
			undos[undo.ID()] = undo
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		undo := undos[id]
		if undo == nil {
			return nil, fmt.Errorf("repair %s has no undo %s", h.File.Name, id)
		}
		key := rowstore.IDOfEvent(undo.Key, undo.Version-1) + ":" + step.Kind
		done := undo.Entries[step.Kind]
		undone = append(undone, slips.UndoneStep{
			Step: step.Provider.Step, Statement: history.StatementOf(key, done), Quoted: step.Provider.OfEarlierSteps,
			Key: key, Content: done.Content, Context: done.Context,
		})
	}
	return undone, nil
}
