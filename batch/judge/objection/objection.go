// Package objection finds what speaks against applying a simulation. The finding of a check and every approval ask it,
// so the two say the same. Each objection has an innocent explanation, which only a person can know, so an
// approval leaves its keys out until the approver has answered. The package stores nothing.
//
// sending.go has the signs that an effect has left already, and writing.go the signs that a row is right as it is.
//
// # An example
//
// A consumer records its mails under other ids than the archive has, so Monday's check finds all mails missing. But each
// has the very content of a mail in the ledger. So finding and approval say that the mails may have left.
package objection

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
)

// Search describes the apply against which objections are sought.
type Search struct {
	Simulation record.Replay
	// Table is nil if the handler has no state.
	Table *state.Table
	// Rules are those of the apply, and Without has the keys that it leaves out.
	Rules   map[string]record.Rule
	Without []string

	// CompareSources may be nil. It gets SourceLimit as its time.
	CompareSources record.SourceComparer
	SourceLimit    time.Duration
}

// Result is what a search has found.
type Result struct {
	record.Objections
	// RepeatKeys, KeptKeys, SourceKeys and RepairKeys have all keys that the objections concern, by question.
	RepeatKeys, KeptKeys, SourceKeys, RepairKeys []string
	// UnfinishedSources names the sources that could be compared only in part.
	UnfinishedSources []string
}

// Find looks for all objections but the doubts about histories, which need the handler's code.
func (s Search) Find(ctx context.Context, tx pgx.Tx) (Result, error) {
	var found Result
	if !s.Simulation.Abilities().MeetsConsumer || s.Simulation.Summary == nil {
		return found, nil
	}
	err := s.objectToSending(ctx, tx, &found)
	if err == nil && s.Table != nil {
		err = s.objectToWriting(ctx, tx, &found)
	}
	if err != nil {
		return found, fmt.Errorf("what speaks against %s: %w", s.Simulation.ID, err)
	}
	return found, nil
}
