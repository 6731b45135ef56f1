package planner

import (
	"context"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
)

// A row that has begun is not asked for at its turn. But if it began with a statement, and its refund is still to come,
// support may have refunded it meanwhile. So its next plan asks, and raises a doubt. The same holds for a refund that
// an earlier run has left to be retried, because its key protects it only from itself.

// awaitsFirstRequest reports whether a row has begun, and has no step at a host of its reads that would explain another
// answer. One that is to be sent again may not have acted, so it explains nothing.
func (c *counter) awaitsFirstRequest(e *event, states []StepState) (awaits bool) {
	if !c.IsOfPlan || !c.hasReads() || e.list != Rows || !e.mayHaveHappened() || e.marks.isPinned() {
		return false
	}
	for _, state := range states {
		found := e.entries[state.Step.Kind]
		asksItsHost := func(read *file.Read) bool { return read.Destination() == state.Step.Destination() }
		mayHaveActed := found.Outcome == Seeded || (found.HasBegun && found.Outcome != Unsent)
		if mayHaveActed && slices.ContainsFunc(c.File.Reads, asksItsHost) {
			return false
		}
		awaits = awaits || (state.Outcome == Unsent && !state.Step.IsStatement())
	}
	return awaits
}

// compareReadings notes the rows that the reads do not confirm. A process that cannot ask confirms none.
func (c *counter) compareReadings(ctx context.Context, rows []*event) error {
	var results []reads.Result
	var ofQuery []json.RawMessage
	for _, row := range rows {
		ofQuery = append(ofQuery, withoutColumns(row.withNewValues().Values, row.readColumns()))
	}
	if len(rows) > 0 {
		results, _ = c.Asker.Ask(ctx, ofQuery, func(reads.Result) {}) // It fails only for a lacking secret.
	}
	for i, row := range rows {
		isWanted := i < len(results) && results[i].IsWanted()
		if !isWanted || len(differingColumns(row.withNewValues().Values, results[i].Values)) > 0 {
			note(&c.tally.Frozen.Unconfirmed, row.label())
		}
	}
	return ctx.Err()
}
