// Package handler is what the engine knows of a repair file. It gives each planned row its steps as effects, and asks
// the query and the reads for the row again just before the first one.
package handler

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// Handler is the [replay.Handler] over the events of a repair. Its results depend on their payloads and the file alone.
type Handler struct {
	File *file.File
	// Connect returns the pool for the file's query.
	Connect func(context.Context) (*pgxpool.Pool, error)
	Asker   *reads.Asker

	// Accepted returns the doubts that a person has accepted in this process, beside those of the approval.
	Accepted func() []string

	sharedReads sharedReads
	// retriesReadAt has, by key, when this process last began to read a row for the retry of its first step.
	retriesReadAt sync.Map
	// wasCalm says that the last look at a chunk has found all rows as planned. hasMetChange says that a statement has
	// found a changed row since that look.
	wasCalm, hasMetChange atomic.Bool
}

// NewHandler returns the handler of a file.
func NewHandler(file *file.File, connect func(context.Context) (*pgxpool.Pool, error)) *Handler {
	h := &Handler{File: file, Connect: connect, Asker: reads.NewAsker(file)}
	h.Accepted = func() []string { return nil }
	for _, step := range file.AllSteps() {
		step.Provider.Step.Peers = h.findPeers
		if len(file.Reads) > 0 {
			step.Provider.Step.TypedRows = h.typedRows
		}
	}
	for at, step := range file.Steps {
		if guarded := guardedBy(file.Steps, at); guarded != nil {
			step.Provider.Step.FindChanges = func(ctx context.Context, key string, content, today json.RawMessage) (
				[]slips.Change, error,
			) {
				return h.findChanges(ctx, guarded, key, content, today)
			}
		}
		if step.Undo != nil && step.IsStatement() {
			step.Undo.Provider.Step.Undone = func(ctx context.Context, keys []string) ([]slips.UndoneStep, error) {
				return h.findUndone(ctx, step, keys)
			}
		}
	}
	return h
}

// Name is the repair's.
func (h *Handler) Name() string { return h.File.Name }

// State is nil, because a repair changes tables only by its statements.
func (*Handler) State() *replay.Table { return nil }

// Types returns the type of event of each of the repair's lists.
func (h *Handler) Types() (types []string) {
	for _, list := range rowstore.Lists {
		types = append(types, h.File.Name+"."+string(list))
	}
	return types
}

// Kinds returns the kind of effect of each step and each undo.
func (h *Handler) Kinds() (kinds []string) {
	for _, step := range h.File.AllSteps() {
		kinds = append(kinds, step.Kind)
	}
	return kinds
}

// Meaning returns the settings of the file that a replay does not store with its kinds and providers: the query, each
// step's "when" and "per", and the reads.
func (h *Handler) Meaning() map[string]string {
	meaning := map[string]string{"repair_rows": string(h.File.Rows)}
	for _, step := range h.File.Steps {
		meaning[step.Name+".when"] = step.When
		meaning[step.Name+".per"] = step.Per
	}
	for _, read := range h.File.Reads {
		meaning[edits.MeaningOfReads] = h.File.DigestOfReads()
		lists := read.Provider
		meaning[read.Name] = fmt.Sprint(lists.Like, lists.DoneStatuses, lists.NotSentStatuses, lists.RefusedStatuses,
			lists.NotSentAnswers, lists.RefusedAnswers, lists.UncertainAnswers)
	}
	return meaning
}

// Relations returns the tables and views that the query reads, so that roles can be granted the right to read them.
func (h *Handler) Relations(ctx context.Context, pool *pgxpool.Pool) ([]uint32, error) {
	return h.File.Rows.Relations(ctx, pool)
}

// SequenceOf says how the engine has to take the events of a type.
func (h *Handler) SequenceOf(eventType string) slips.Sequence {
	f := h.File
	sequence := slips.Sequence{HoldsAtDoubt: f.KeepsSequence(), HoldsAtRefusal: f.HoldsAtRefusal()}
	// Rows that may change each other go one at a time, whatever their values are.
	mayChangeOthers := f.OwnWrites().NeedsSequence
	sequence.IsKept = (sequence.HoldsAtDoubt || mayChangeOthers) && eventType == f.Name+"."+string(rowstore.Rows)
	if column := f.SequenceColumn(); column != "" && !mayChangeOthers {
		sequence.Path = []string{"values", column}
	}
	return sequence
}

// Project returns the steps of each event as its effects.
func (h *Handler) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, func(e replay.Event) (result replay.Result) {
		list := rowstore.List(e.Type[len(h.File.Name)+1:])
		planned, err := rowstore.ParsePayload(list, string(e.Payload))
		if err != nil {
			return replay.Result{Err: err}
		}
		for _, wanted := range rowstore.WantedSteps(h.File, list, planned) {
			result.Effects = append(result.Effects, replay.Wanted{Kind: wanted.Step.Kind, Content: wanted.Content})
		}
		return result
	})
}
