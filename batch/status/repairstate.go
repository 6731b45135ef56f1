package status

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/batch/record"
)

// This file says where a repair file stands, what it needs of a person, and which commands go on.

// judge never calls a repair complete beside an open step, whatever its last run has stored.
func (r *Repair) judge(ctx context.Context, tx pgx.Tx) error {
	if err := r.findNeeds(ctx, tx); err != nil {
		return err
	}
	current := r.Current()
	isWorked := isUnended(current) && current.Holder != ""
	if current.State == record.Running && !isWorked {
		progress, err := query.ReadProgress(ctx, tx, current.ID)
		if err != nil {
			return err
		}
		isWorked = progress.Signs().Owned
	}
	r.State = r.state(isWorked)
	if current.State == record.Failed && !r.HasEnded() && !current.Error.IsZero() {
		r.Notes = append(r.Notes, current.Error)
	}
	switch isOfUndo := isOfUndo(r.Name, current); {
	case r.State == RepairPartlyUndone:
		rows := r.account.Rows
		r.Notes = append(r.Notes, inBothLanguages(
			"its undo has ended. Rows undone: %d; undone in part: %d; not undone: %d",
			"o undo dele terminou. Linhas desfeitas: %d; desfeitas em parte: %d; não desfeitas: %d",
			rows[account.Undone], rows[account.PartlyUndone], rows[account.Done]))
	case r.HasEnded(), r.State == RepairRunning:
	case isOfUndo && r.account.At.Before(current.CreatedAt), isOfUndo && r.hasOpenUndo():
		// A bare --undo would take back every row, and nothing stores which ones were meant.
		r.Notes = append(r.Notes, inBothLanguages(
			"an undo has not ended; to go on, give its command again, with the same --where or --order",
			"um undo não terminou; para continuar, repita o comando dele, com o mesmo --where ou --order"))
	case r.State == RepairCancelled:
		r.Notes = append(r.Notes, inBothLanguages(
			"a person has cancelled it; its command would plan the rest anew",
			"uma pessoa o cancelou; o comando dele planejaria o resto de novo"))
	default:
		r.Commands = append(r.Commands, commandOfRepair(r.Name))
	}
	return nil
}

// HasEnded reports whether a run has found the repair, or its undo, complete, and nothing has opened it since.
func (r Repair) HasEnded() bool {
	return r.State == RepairComplete || r.State == RepairUndone || r.State == RepairPartlyUndone
}

func isOfUndo(name string, inner record.Replay) bool {
	return len(inner.Scope.Types) > 0 && strings.HasPrefix(inner.Scope.Types[0], name+".undo")
}

// hasOpenUndo also holds between the undo of the groups and that of their rows, where the repair itself would tell
// those groups again.
func (r *Repair) hasOpenUndo() bool {
	isOpen := func(step RepairStep) bool { return step.IsUndo && step.Ended() < step.inLedger() }
	return slices.ContainsFunc(r.Steps, isOpen) || slices.Contains(r.Current().Scope.Types, r.Name+".undo-groups")
}

func (r *Repair) findNeeds(ctx context.Context, tx pgx.Tx) error {
	var uncertain, refused int64
	for _, step := range r.Steps {
		uncertain += step.Uncertain
		refused += step.Refused
	}
	if uncertain > 0 {
		r.Needs = append(r.Needs, inBothLanguages("steps that may have been sent: %d", "passos que podem ter sido enviados: %d", uncertain))
		r.Commands = append(r.Commands, commandForUncertain(uncertain))
	}
	if refused > 0 {
		r.Needs = append(r.Needs, inBothLanguages("steps that were refused: %d", "passos que foram recusados: %d", refused))
		r.Commands = append(r.Commands, "reprise effects --outcome refused")
	}
	if r.account.IsComplete() {
		return nil
	}
	// The ledger is newer than the account for whatever a decision can end.
	named := account.Account{Rows: maps.Clone(r.account.Rows)}
	maps.DeleteFunc(named.Rows, func(standing account.Standing, _ int64) bool {
		return !standing.IsNamed() && standing != account.LeftOut
	})
	details, err := openRowsOfRepair(ctx, tx, r.Name, named)
	r.Needs = append(r.Needs, details...)
	return err
}

func (r *Repair) state(isWorked bool) RepairState {
	current := r.Current()
	isNewerThanAccount := current.CreatedAt.After(r.account.At)
	isPlanWithWork := current.Mode == record.Simulate && current.State == record.Done &&
		current.Summary != nil && current.Summary.AllEffects().Applied > 0
	hasUnendedSteps := slices.ContainsFunc(r.Steps, func(step RepairStep) bool { return step.Unended > 0 })
	switch {
	case current.State == record.Paused:
		return RepairPaused
	case isWorked:
		return RepairRunning
	case len(r.Needs) > 0:
		return RepairNeedsPerson
	case isPlanWithWork && (isNewerThanAccount || !r.account.IsComplete()):
		return RepairPlanned
	case current.State == record.Cancelled && !r.account.IsComplete():
		return RepairCancelled
	case isUnended(current), hasUnendedSteps, !r.account.IsComplete():
		return RepairUnfinished
	case !r.account.IsTakenBack:
		return RepairComplete
	case r.account.Rows[account.Done]+r.account.Rows[account.PartlyUndone] > 0:
		return RepairPartlyUndone
	}
	return RepairUndone
}
