package check

import (
	"context"
	"maps"
	"math/big"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
)

// mostFollowedRows limits the lists of rows that a verdict keeps for its next comparison.
const mostFollowedRows = 10_000

// checkComparison has the faults of a check as they are now.
type checkComparison struct {
	record.Findings
	// hasUnlistedFaults says that some wrong values were written after the simulation ran. The simulation does not list
	// those faults.
	hasUnlistedFaults bool
	// hasCarriedRows says that later events of a fold have built on wrong rows. Those rows still count as wrong.
	hasCarriedRows bool
	// hasUnknownRows says that faulty rows of a fold have moved beyond the simulated events, and may well be right now.
	hasUnknownRows bool
	// countedRows has the faulty rows of a fold, by the positions of their events.
	countedRows []int64
	// absentRows has the rows of a fold that the table lacks, likewise.
	absentRows []int64
	// skippedRows has, by key, the versions of the rows that keep the values of a skipped event, and aheadRows those
	// that no archived event has.
	skippedRows, aheadRows map[string]int64

	// unproven counts the rows that were ahead, and that lag now.
	unproven int64
	// rows has the rows that this comparison has looked at.
	rows          record.RowCounts
	lagging       map[int64]bool
	ahead         []past.JudgedRow
	faultyKeys    []string
	amounts       []string
	sum, absolute big.Int
}

// addFault counts a fault of an event. An unlisted one arose after the simulation, which therefore does not show it.
func (now *checkComparison) addFault(fault record.Fault, event *projection.Event, isUnlisted bool) {
	*map[record.Fault]*int64{
		record.FaultMissing: &now.Missing, record.FaultOtherValue: &now.OtherValue, record.FaultUnwanted: &now.Unwanted,
		record.FaultWrong: &now.Wrong, record.FaultAbsent: &now.Absent,
	}[fault]++
	now.hasUnlistedFaults = now.hasUnlistedFaults || isUnlisted
	if event.At.IsZero() { // The event is no longer in the archive.
		return
	}
	if now.First == nil || event.At.Before(*now.First) {
		now.First = new(event.At)
	}
	if now.Last == nil || event.At.After(*now.Last) {
		now.Last = new(event.At)
	}
}

// addLag counts an event whose results wait for the live consumer.
func (now *checkComparison) addLag(event *projection.Event) {
	if now.lagging == nil {
		now.lagging = map[int64]bool{}
	}
	now.lagging[event.Position] = true
	now.Lag = int64(len(now.lagging))
}

// addRow counts a faulty row, and what it is off by.
func (c *comparison) addRow(fault record.Fault, event *projection.Event, row record.DiffRow, isUnlisted bool) {
	now := &c.now
	now.addFault(fault, event, isUnlisted)
	off := big.NewInt(row.After)
	if row.Before != nil {
		off.Sub(off, big.NewInt(*row.Before))
	}
	now.sum.Add(&now.sum, off)
	now.absolute.Add(&now.absolute, new(big.Int).Abs(off))
	if c.table.CurrencyColumn() != "" {
		now.faultyKeys = append(now.faultyKeys, row.OrderID)
		now.amounts = append(now.amounts, off.String())
	}
	// An unlisted fault needs no such memory, because its day is checked again at once.
	if c.table.Folds() && !isUnlisted {
		now.countedRows = append(now.countedRows, event.Position)
	}
}

// sumUpRows completes the amounts and the lists of faulty rows.
func (c *comparison) sumUpRows(ctx context.Context) error {
	now := &c.now
	if c.table.Folds() {
		first := func(positions []int64) []int64 {
			slices.Sort(positions)
			return append([]int64{}, positions[:min(len(positions), mostFollowedRows)]...)
		}
		now.countedRows = first(now.countedRows)
		now.absentRows = first(now.absentRows)
	}
	if keys := slices.Sorted(maps.Keys(now.skippedRows)); len(keys) > 0 {
		now.Skipped = &record.SkippedRows{Count: int64(len(keys)), Keys: keys[:min(len(keys), mostNamedKeys)]}
	}
	if now.Wrong+now.Absent > 0 {
		now.Amount = now.sum.String()
		now.Absolute = now.absolute.String()
	}
	if len(now.faultyKeys) == 0 {
		return nil
	}
	return c.tx.QueryRow(ctx, currenciesSQL(c.table),
		pgx.StrictNamedArgs{"id": c.ID, "keys": now.faultyKeys, "amounts": now.amounts}).Scan(&now.ByCurrency)
}

// compared says what a check has compared, given the rows that its first judgement has looked at.
func (c *endedCheck) compared(rows record.RowCounts) record.Compared {
	if c.day != nil {
		rows = c.day.Agreed.Rows
	}
	all := record.Compared{Rows: rows}
	corrections := record.Corrections(c.Rules)
	for kind, n := range c.Summary.Effects {
		if corrections[kind] == "" {
			all.Effects += n.Applied + n.Registered + n.Refused + n.Uncertain + n.Superseded + n.Pending
		}
		if slices.Contains(c.modelessKinds, kind) {
			all.Effects += n.Suppressed
		}
	}
	rows.Stateless = 0
	all.IsIdle = c.Summary.Events > c.Summary.Passed && c.Summary.Poison == 0 && all.Effects == 0 &&
		rows == record.RowCounts{}
	return all
}
