package needs

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

var oneRow = repair.Keys{Count: 1, First: []string{"7"}}

type standings = map[account.Standing]int64

// factsOfDoneRows are those of a repair that has done all its rows.
func factsOfDoneRows() Facts {
	refunds := &counts.StepCount{Step: new(file.Step), Outcomes: map[rowstore.Outcome]int64{rowstore.Done: 3}}
	return Facts{
		Rows: standings{account.Done: 3}, Survey: new(proof.Survey),
		Lists: []ListFacts{{Tally: &counts.Tally{Steps: []*counts.StepCount{refunds}}}},
	}
}

func kindsOf(open List) (kinds []Kind) {
	for _, need := range open {
		kinds = append(kinds, need.Kind)
	}
	return kinds
}

func TestP29_Judge_EachFactGivesItsNeed(t *testing.T) {
	t.Parallel()
	if verdict := Judge(factsOfDoneRows()); verdict.Needs.ExitCode() != exit.Done || !verdict.Account.IsComplete() {
		t.Errorf("done rows give the needs %v and the account %+v", kindsOf(verdict.Needs), verdict.Account)
	}
	withoutSteps := func(f *Facts) {
		f.Lists[0].Tally.Steps = nil
		f.Rows = standings{account.Skipped: 1, account.LeftAlone: 1}
	}
	for want, change := range map[Kind]func(*Facts){
		FailedLater:        func(f *Facts) { f.Earlier = List{{Kind: FailedLater}} },
		Refused:            func(f *Facts) { f.Lists[0].Tally.Refused.Resendable = oneRow },
		FutileRefusal:      func(f *Facts) { f.Lists[0].Tally.Refused.Futile = oneRow },
		HiddenRefusal:      func(f *Facts) { f.Lists[0].Tally.Refused.Hidden = oneRow },
		Uncertain:          func(f *Facts) { f.Undos = []*counts.Tally{{Uncertain: counts.Undecided{All: oneRow}}} },
		RedoBeforeResend:   func(f *Facts) { f.Lists[0].Tally.Uncertain.HiddenRows = oneRow },
		OvertakenRows:      func(f *Facts) { f.Lists[0].Tally.Overtaken = oneRow },
		LeftRows:           func(f *Facts) { f.Lists[0].Tally.Left = oneRow },
		LeftOut:            func(f *Facts) { f.Lists[0].Tally.LeftOut = oneRow },
		Owed:               func(f *Facts) { f.Lists[0].Owed = oneRow },
		UnfinishedUndo:     func(f *Facts) { f.Undos = []*counts.Tally{{HalfDone: oneRow}} },
		OtherStatement:     func(f *Facts) { f.Survey.Restated = []record.Restated{{Effects: 1}} },
		NewRows:            func(f *Facts) { f.Survey.Unplanned = oneRow },
		EarlierFile:        func(f *Facts) { f.Survey.EarlierFile = oneRow },
		HiddenRows:         func(f *Facts) { f.Survey.Hidden = oneRow },
		ErasedRows:         func(f *Facts) { f.Survey.Erased = oneRow },
		ReturnedRows:       func(f *Facts) { f.Survey.Returned = oneRow },
		OtherValues:        func(f *Facts) { f.Survey.OtherValues = oneRow },
		PartlyUndone:       func(f *Facts) { f.Survey.PartlyUndone = oneRow },
		LateRows:           func(f *Facts) { f.Survey.Late = oneRow },
		UnreadRows:         func(f *Facts) { f.Survey.Reads.Unread = oneRow },
		LackingReceipt:     func(f *Facts) { f.Survey.LackingReceipts = oneRow },
		UntoldGroups:       func(f *Facts) { f.Survey.UntoldGroups = oneRow },
		UnendedLines:       func(f *Facts) { f.Rows[account.HalfDone] = 1 },
		NoEffects:          withoutSteps,
		HeldGroupsOfChange: func(f *Facts) { withoutSteps(f); f.Survey.HeldGroups = oneRow },
		NoEffectsOfReads:   func(f *Facts) { withoutSteps(f); f.Survey.Reads.Skipped = map[string]int64{"": 1} },
		Unfinished: func(f *Facts) {
			f.Lists = append(f.Lists, ListFacts{Tally: &counts.Tally{Unsent: oneRow}})
			f.Survey.UntoldGroups = oneRow
		},
	} {
		facts := factsOfDoneRows()
		change(&facts)
		verdict := Judge(facts)
		isEmpty := want.Name() == NoEffects.Name()
		wantCode := map[bool]int{true: exit.Usage, false: exit.Partial}[isEmpty]
		if got := kindsOf(verdict.Needs); !slices.Equal(got, []Kind{want}) || verdict.Needs.ExitCode() != wantCode {
			t.Errorf("got the needs %q with the exit code %d, want %q with %d", got, verdict.Needs.ExitCode(), want, wantCode)
		}
		isStored := slices.Equal(verdict.Account.Needs, []string{want.Name()})
		if verdict.Account.IsComplete() || verdict.IsEmpty != isEmpty || isStored == isEmpty {
			t.Errorf("%s: got the account %+v, and empty is %t", want, verdict.Account, verdict.IsEmpty)
		}
	}
}

func TestP29_Judge_Undo(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		undo       UndoFacts
		change     func(*Facts)
		rows       standings
		want       []Kind
		isComplete bool // This is said of the stored account.
		stillNamed int64
	}{
		"all is undone":                  {isComplete: true},
		"its query cannot be read":       {rows: standings{}, isComplete: true},
		"a row is hidden":                {rows: standings{account.Hidden: 1}, isComplete: true},
		"a wrong step stands":            {rows: standings{account.EarlierFile: 2}, stillNamed: 2},
		"some rows of a complete repair": {undo: UndoFacts{IsOfSomeRows: true, WasAtRest: true}, isComplete: true},
		"some rows of an open repair":    {undo: UndoFacts{IsOfSomeRows: true}},
		"some rows, in part": {
			undo: UndoFacts{IsOfSomeRows: true, WasAtRest: true}, rows: standings{account.PartlyUndone: 1},
			isComplete: true,
		},
		"some rows beside a named one": {
			undo: UndoFacts{IsOfSomeRows: true, WasAtRest: true}, rows: standings{account.Returned: 1}, stillNamed: 1,
		},
		"its values are erased": {undo: UndoFacts{ErasedSteps: []repair.Keys{{}, oneRow}}, want: []Kind{ErasedSteps}, isComplete: true},
		"a step is open":        {change: func(f *Facts) { f.Undo.Obstacles.Unended = oneRow }, want: []Kind{UnendedRows}},
		"a receipt is lacking":  {change: func(f *Facts) { f.Undo.Obstacles.LackingReceipts = oneRow }, want: []Kind{LackingReceipt}},
		"it is refused":         {change: func(f *Facts) { f.Lists[0].Tally.Refused.Resendable = oneRow }, want: []Kind{Refused}},
	} {
		facts := Facts{Undo: &row.undo, Lists: factsOfDoneRows().Lists, Rows: row.rows}
		if row.rows == nil {
			facts.Rows = standings{account.Undone: 3}
		}
		if row.change != nil {
			row.change(&facts)
		}
		verdict := Judge(facts)
		got := kindsOf(verdict.Needs)
		if !slices.Equal(got, row.want) || verdict.Account.IsComplete() != row.isComplete ||
			verdict.StillNamed != row.stillNamed {
			t.Errorf("%s: got the needs %q, the account %+v, and %d named rows", name, got, verdict.Account, verdict.StillNamed)
		}
	}
}

// TestKinds_AreInTheManual also compares the exit codes.
func TestKinds_AreInTheManual(t *testing.T) {
	t.Parallel()
	source, errOfSource := os.ReadFile("kinds.go")
	page, errOfPage := os.ReadFile("../../../manual/scripting.md")
	if err := cmp.Or(errOfSource, errOfPage); err != nil {
		t.Fatal(err)
	}
	declared := regexp.MustCompile(`Kind = "(.*)"`).FindAllStringSubmatch(string(source), -1)
	if len(declared) < len(exitCodes) {
		t.Fatalf("found only %d kinds", len(declared))
	}
	for _, found := range declared {
		kind := Kind(found[1])
		line := regexp.MustCompile("(?m)^\\|[^|]*`" + kind.Name() + "`[^|]*\\|(.*)$").FindSubmatch(page)
		code := string(rune('0' + List{{Kind: kind}}.ExitCode()))
		if line == nil || (code != "3" && !strings.Contains(string(line[1]), code)) {
			t.Errorf("the manual lacks %s, or its exit code %s", kind.Name(), code)
		}
	}
}

func TestP29_OfUndecided_NamesUncertainStatements(t *testing.T) {
	t.Parallel()
	tally := &counts.Tally{Uncertain: counts.Undecided{All: oneRow}}
	for kind, outcome := range map[string]rowstore.Outcome{"note": rowstore.Uncertain, "book": rowstore.Done} {
		step := new(file.Step)
		step.Provider.Statement = "select 1"
		count := &counts.StepCount{Step: step, Kind: kind, Outcomes: map[rowstore.Outcome]int64{outcome: 1}}
		tally.Steps = append(tally.Steps, count)
	}
	if open := OfUndecided(tally); len(open) != 1 || !slices.Equal(open[0].Subjects, []string{"note"}) {
		t.Errorf("got the needs %+v, want one that names the step note", open)
	}
}
