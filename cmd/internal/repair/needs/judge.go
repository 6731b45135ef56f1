package needs

import (
	"slices"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// Facts is what the proof of a repair file, or of its undo, has found.
type Facts struct {
	// Earlier has the needs that the run has met on its way, without stopping at them.
	Earlier List
	// Rows counts the rows of the account. It is empty if an undo could not read the query.
	Rows map[account.Standing]int64
	// Lists are those that the run is about.
	Lists []ListFacts
	// Survey is nil for an undo, which needs no query. Undos has the tallies of earlier undos beside any other run.
	Survey *proof.Survey
	Undos  []*counts.Tally
	// Undo is nil for any other run.
	Undo *UndoFacts
}

// ListFacts is one list, compared with the ledger.
type ListFacts struct {
	Tally *counts.Tally
	// Owed are the approved steps that no plan has any more.
	Owed repair.Keys
}

// UndoFacts is what only an undo knows.
type UndoFacts struct {
	// Obstacles are those of its last list, and ErasedSteps has for each list the steps that it cannot take back.
	Obstacles   planner.Obstacles
	ErasedSteps []repair.Keys
	// IsOfSomeRows says that the command line has chosen rows, and WasAtRest that the repair was complete before.
	IsOfSomeRows, WasAtRest bool
}

// Verdict is how a run ends. Without needs it is complete.
type Verdict struct {
	// Needs has all that is left to a person, beginning with [Facts.Earlier].
	Needs   List
	Account account.Account
	// IsEmpty says that the repair has never done anything, and has nothing to do. It then has no account.
	IsEmpty bool
	// StillNamed counts the rows that keep the repair itself open beside an undo.
	StillNamed int64
}

// Judge decides what a repair file or its undo leaves to a person.
func Judge(f Facts) Verdict {
	open := slices.Clone(f.Earlier)
	for _, list := range f.Lists {
		open = append(open, OfUndecided(list.Tally)...)
		open.add(LeftRows, list.Tally.Left)
		if !hasRetries(list.Tally) {
			open.add(Unfinished, list.Tally.Unsent)
		}
		open.add(LeftOut, list.Tally.LeftOut)
		open.add(Owed, list.Owed)
	}
	switch {
	case f.Undo != nil:
		return judgeUndo(open, *f.Undo, f.Rows)
	case f.isEmpty() && len(f.Survey.Reads.Skipped) > 0:
		return Verdict{Needs: append(open, Need{Kind: NoEffectsOfReads}), IsEmpty: true}
	case f.isEmpty():
		return Verdict{Needs: append(open, Need{Kind: NoEffects}), IsEmpty: true}
	}
	open = append(open, OfOpenUndos(f.Undos)...)
	open.addSurveyed(f.Survey)
	stored := account.Account{Rows: f.Rows}
	if len(open) == 0 && !stored.IsComplete() {
		open = append(open, Need{Kind: UnendedLines})
	}
	return Verdict{Needs: open, Account: open.storedIn(stored)}
}

func (f Facts) isEmpty() bool {
	hasOutcomes := func(count *counts.StepCount) bool { return len(count.Outcomes) > 0 }
	for _, list := range f.Lists {
		if slices.ContainsFunc(list.Tally.Steps, hasOutcomes) {
			return false
		}
	}
	for standing := range f.Rows {
		if standing != account.Skipped && standing != account.LeftAlone {
			return false
		}
	}
	return f.Survey.HeldGroups.Count == 0
}

func judgeUndo(open List, undo UndoFacts, rows map[account.Standing]int64) (verdict Verdict) {
	open.add(LackingReceipt, undo.Obstacles.LackingReceipts)
	open.add(UnendedRows, undo.Obstacles.Unended, undo.Obstacles.UnsentStep)
	var named int64
	for standing, count := range rows {
		if standing.IsNamed() && standing != account.PartlyUndone { // The plan of the undo has announced those.
			named += count
		}
	}
	// An undo of some rows has not looked at the others. They count as settled only if the repair was complete before,
	// and no row is named.
	areOthersSettled := undo.WasAtRest && named == 0
	verdict.Account = open.storedIn(account.Account{Rows: rows, IsTakenBack: true})
	if undo.IsOfSomeRows && !areOthersSettled {
		verdict.Account = AccountAtStop(open, rows)
	}
	if !verdict.Account.IsComplete() {
		verdict.StillNamed = named
	}
	// Erased steps are added after the account is made. No command can undo them, so the account could otherwise never
	// become complete.
	for _, steps := range undo.ErasedSteps {
		open.add(ErasedSteps, steps)
	}
	verdict.Needs = open
	return verdict
}

// AccountAtStop returns the account of a run that has not looked at all that may be open. Such an account is never
// complete.
func AccountAtStop(open List, rows map[account.Standing]int64) account.Account {
	return open.storedIn(account.Account{Rows: rows, Needs: []string{Proof.Name()}})
}

func (l List) storedIn(stored account.Account) account.Account {
	for _, need := range l {
		if !slices.Contains(stored.Needs, need.Kind.Name()) {
			stored.Needs = append(stored.Needs, need.Kind.Name())
		}
	}
	return stored
}

// OfUndecided returns the refused, the uncertain and the put-off steps, apart by the commands that can work for them.
func OfUndecided(tally *counts.Tally) (open List) {
	var uncertainStatements []string
	for _, count := range tally.Steps {
		if count.Step.IsStatement() && count.Outcomes[rowstore.Uncertain] > 0 {
			uncertainStatements = append(uncertainStatements, count.Kind)
		}
	}
	open.add(Refused, tally.Refused.Resendable)
	open.add(FutileRefusal, tally.Refused.Futile)
	open.add(HiddenRefusal, tally.Refused.Hidden, tally.Refused.HiddenRows.First...)
	open.add(Uncertain, tally.Uncertain.All, uncertainStatements...)
	open.add(RedoBeforeResend, tally.Uncertain.HiddenRows, tally.Uncertain.HiddenRows.First...)
	open.add(OvertakenRows, tally.Overtaken)
	if hasRetries(tally) {
		open.add(Unfinished, tally.Unsent)
	}
	for i := range open {
		for _, group := range tally.Leftovers {
			if kindOf(group) == open[i].Kind {
				open[i].Leftovers = append(open[i].Leftovers, group)
			}
		}
	}
	return open
}

func hasRetries(tally *counts.Tally) bool {
	return slices.ContainsFunc(tally.Leftovers, func(one *counts.Leftover) bool { return kindOf(one) == Unfinished })
}

func kindOf(group *counts.Leftover) Kind {
	switch {
	case group.Outcome == rowstore.Unsent:
		return Unfinished
	case group.Outcome == rowstore.Uncertain:
		return Uncertain
	case group.Resend == counts.LeavesAfterRedo:
		return HiddenRefusal
	case group.Resend == counts.IsWithdrawn:
		return FutileRefusal
	}
	return Refused
}

// OfOpenUndos returns the needs of undos that have stopped half-way. They keep the repair from being complete.
func OfOpenUndos(undos []*counts.Tally) (open List) {
	for _, tally := range undos {
		open = append(open, OfUndecided(tally)...)
		open.add(UnfinishedUndo, tally.HalfDone)
	}
	return open
}

func (l *List) addSurveyed(survey *proof.Survey) {
	for _, restated := range survey.Restated {
		l.add(OtherStatement, repair.Keys{Count: restated.Effects, First: restated.Keys}, restated.Apply)
	}
	l.add(NewRows, survey.Unplanned)
	l.add(EarlierFile, survey.EarlierFile)
	l.add(HiddenRows, survey.Hidden)
	l.add(OwnWrites, survey.OwnWrites)
	l.add(LostWrites, survey.LostWrites)
	l.add(StillFound, survey.Suspects)
	l.add(ErasedRows, survey.Erased)
	l.add(ReturnedRows, survey.Returned)
	l.add(OtherValues, survey.OtherValues)
	l.add(PartlyUndone, survey.PartlyUndone)
	l.add(LateRows, survey.Late)
	l.add(UnreadRows, survey.Reads.Unread)
	l.add(LackingReceipt, survey.LackingReceipts)
	// If nothing else is open, a group is held by a row that has changed since the plan, and the next plan has it.
	if len(*l) == 0 {
		l.add(HeldGroupsOfChange, survey.HeldGroups)
	} else {
		l.add(HeldGroups, survey.HeldGroups)
	}
	if !l.Has(Unfinished) {
		l.add(UntoldGroups, survey.UntoldGroups)
	}
}
