// Package objection finds what speaks against applying a simulation. The finding of a check and every approval ask it,
// so the two say the same. An objection only warns: each has an innocent explanation, which only a person can know.
// The package stores nothing.
//
// sending.go has the signs that an effect has left already, and writing.go the signs that a row is right as it is.
//
// # An example
//
// A team seeds the ledger with its past mails, and puts off the ledger's client. Its consumer writes Monday's rows, and
// mails as before. Monday's check finds all mails missing. But the rows are written, and no consumer has ever recorded
// such a mail. So finding and approval say that the mails may have left.
package objection

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// Search describes the apply against which objections are sought.
type Search struct {
	Simulation replay.Replay
	// IsOfCheck says that a schedule has queued the simulation.
	IsOfCheck bool
	// Table is nil if the handler has no state.
	Table *state.Table
	// Rules are those of the apply, and Without has the keys that it leaves out.
	Rules   map[string]replay.Rule
	Without []string

	// CompareSources may be nil. It gets SourceLimit as its time.
	CompareSources replay.SourceComparer
	SourceLimit    time.Duration
}

// Result is what a search has found.
type Result struct {
	replay.Objections
	// UnfinishedSources names the sources that could be compared only in part.
	UnfinishedSources []string
}

// Find looks for all objections but the doubts about histories, which need the handler's code.
func (s Search) Find(ctx context.Context, tx pgx.Tx) (Result, error) {
	var found Result
	if s.Simulation.Scope.IsOfRepairFile() || s.Simulation.Summary == nil {
		return found, nil
	}
	err := s.objectToSending(ctx, tx, &found.Objections)
	if err == nil && s.Table != nil {
		err = s.objectToWriting(ctx, tx, &found)
	}
	if err != nil {
		return found, fmt.Errorf("what speaks against %s: %w", s.Simulation.ID, err)
	}
	return found, nil
}
