package proof

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// Many queries rightly go on finding their repaired rows. But such a row is suspect if a restore may have taken its
// writes back, or if the same steps have taken other rows out of the query.

// stillFoundRows has the repaired rows that the query finds with their planned values.
type stillFoundRows struct {
	// bySteps has their positions under each result of [Survey.leavingStepsOf] that would make them suspect.
	bySteps map[string][]int64
	// isRestoreUnconfirmed says that nobody has run "reprise recover" since the database was restored.
	isRestoreUnconfirmed bool
}

const isRestoreUnconfirmedSQL = `select (sistema, linha) <> (select * from efeito_servidor()) from efeito_continuidade`

// mayHaveLostWrite reports whether only a person's word, or a ledger older than a restore, says that a statement of the
// row is done. A statement is uncertain for no other reason than a restore.
func (s *Survey) mayHaveLostWrite(row *rowstore.Event) bool {
	for kind, found := range row.Entries {
		isOfStatement := s.repair.Record.Steps[kind].IsStatement && !found.IsUndo
		if isOfStatement && found.IsConfirmed {
			return true
		}
	}
	return s.mayBeRestored(row) || s.groups.confirmed.Has(row.Position)
}

// mayBeRestored reports whether a restore that nobody had declared may be why the query finds a repaired row.
func (s *Survey) mayBeRestored(row *rowstore.Event) bool {
	isUndeclared := s.stillFound.isRestoreUnconfirmed && len(s.repair.File.Statements()) > 0
	// A row that was named for a lost write stays in doubt after "reprise recover", because that command does not look
	// at the row.
	return isUndeclared || row.Marks.Standing == account.LostWrite
}

// hasGivenUpItsWrites reports whether a discarded step explains why the query still finds a row. A discarded mail after
// the row's statements does not explain it.
func (s *Survey) hasGivenUpItsWrites(row *rowstore.Event) bool {
	hasWritten := false
	for _, state := range row.States(s.repair.File) {
		if state.Step.IsStatement() {
			hasWritten = state.Outcome.HasHappened()
		}
	}
	return row.HasEntryWith(rowstore.Discarded) && !hasWritten
}

// nameLostWrite names a row whose write a restore may have taken back, unless a person has called it right. It reports
// whether it has named the row.
func (s *Survey) nameLostWrite(row *rowstore.Event) bool {
	if !s.mayHaveLostWrite(row) || s.isAnswered(row, rowstore.VerdictOn(row, "lost write", nil)) {
		return false
	}
	s.name(&s.LostWrites, account.LostWrite, row)
	return true
}

// stepsOf returns the digest of today's query, followed by the steps that have happened for a row and for its groups.
// If there is a statement among them, it leaves out the requests, because a mail that only some rows get takes no row
// out of the query. But a request to a read's provider may be why the read skips a row, so withGuarded keeps those.
func (s *Survey) stepsOf(row *rowstore.Event, withGuarded bool) string {
	var steps []string
	for kind, found := range row.Entries {
		if found.Outcome.HasHappened() {
			steps = append(steps, kind)
		}
	}
	for result, rows := range s.groups.results {
		if result.outcome.HasHappened() && rows.Has(row.Position) {
			steps = append(steps, s.repair.File.Name+"."+result.step)
		}
	}
	isRequest := func(kind string) bool { return !s.repair.Record.Steps[kind].IsStatement }
	if statements := slices.DeleteFunc(slices.Clone(steps), isRequest); len(statements) > 0 {
		for _, kind := range steps {
			if withGuarded && isRequest(kind) && s.isGuardedByRead(kind) {
				statements = append(statements, kind)
			}
		}
		steps = statements
	}
	slices.Sort(steps)
	return s.history.Present.Query + " " + strings.Join(slices.Compact(steps), " ")
}

func (s *Survey) isGuardedByRead(kind string) bool {
	return slices.ContainsFunc(s.repair.File.Steps, func(step *file.Step) bool {
		guardsStep := func(read *file.Read) bool { return read.Guards(step) }
		return step.Kind == kind && slices.ContainsFunc(s.repair.File.Reads, guardsStep)
	})
}

// leavingStepsOf returns the steps that may have taken a row out of the query, or have made a read skip it.
func (s *Survey) leavingStepsOf(row *rowstore.Event) string {
	if s.confirmed.Has(row.Position) {
		return s.stepsOf(row, true) + skippedByRead
	}
	return s.stepsOf(row, false)
}

// skippedByRead marks the steps after which a read skips a row that the query itself still finds.
const skippedByRead = " (read)"

// showsThatStepsTakeOut reports whether a row has left today's query with its steps. A row that an earlier proof has
// judged does not count, because it may have left later, for another reason.
func (s *Survey) showsThatStepsTakeOut(row *rowstore.Event) bool {
	isJudged := row.Marks.Standing.IsSettled() || row.Marks.Standing.IsNamed()
	if isJudged || s.isFound(row) || !s.hasBegun(row) || row.IsClosed() || row.Values == nil {
		return false
	}
	for kind := range row.Entries {
		if query := s.resultOf(row, "", kind, rowstore.Done).query; query != "" && query != s.history.Present.Query {
			return false
		}
	}
	states := row.States(s.repair.File)
	return row.HasEnded(states) && !rowstore.HasOutcome(states, rowstore.IsDiscarded)
}

// noteLeavingSteps remembers the steps that have taken a row out of the query, for the proofs of later rows. It notes
// nothing for a file without statements, because somebody else must then have taken the row out.
func (s *Survey) noteLeavingSteps(ctx context.Context, lines []*accountLine) error {
	known := len(s.leavingSteps)
	for _, line := range lines {
		if len(s.repair.File.Statements()) > 0 && line.isRepaired && s.showsThatStepsTakeOut(line.row) {
			s.leavingSteps = rowstore.WithText(s.leavingSteps, s.leavingStepsOf(line.row))
		}
	}
	if len(s.leavingSteps) == known {
		return nil
	}
	return s.repair.NoteLeavingSteps(ctx, s.leavingSteps)
}

// judgeStillFound compares the rows that are still found with those that have left.
func (s *Survey) judgeStillFound(ctx context.Context, events rowstore.Reader) error {
	if len(s.stillFound.bySteps) == 0 {
		return nil
	}
	leaving := slices.Clone(s.leavingSteps)
	err := events.Each(ctx, rowstore.Rows, &s.foundAsPlanned, func(rows []*rowstore.Event) error {
		for _, row := range rows {
			if s.showsThatStepsTakeOut(row) {
				leaving = rowstore.WithText(leaving, s.leavingStepsOf(row))
			}
		}
		return nil
	})
	var suspects []int64
	for steps, positions := range s.stillFound.bySteps {
		if slices.Contains(leaving, steps) || steps == wasNamed {
			suspects = append(suspects, positions...)
		}
	}
	slices.Sort(suspects)
	for page := range slices.Chunk(slices.Compact(suspects), rowstore.PageOfRows) {
		rows, err := events.At(ctx, page)
		if err != nil {
			return err
		}
		rows, err = s.withoutStandingWrites(ctx, rows)
		if err != nil {
			return err
		}
		for _, row := range rows {
			s.nameStillFound(row)
		}
	}
	return err
}

// withoutStandingWrites leaves out the rows that are known to have what their statements wrote. A time that was moved
// by some hours may well still be before the query's cut-off.
func (s *Survey) withoutStandingWrites(ctx context.Context, rows []*rowstore.Event) ([]*rowstore.Event, error) {
	var shown, unshown rowstore.PositionSet
	for _, step := range s.repair.File.Steps {
		if !step.IsStatement() {
			continue
		}
		var keys []string
		for _, row := range rows {
			keys = append(keys, row.KeyOf(step.Kind))
		}
		stands, mayMatter, err := rowquery.FindStandingWrites(ctx, s.repair.Pool, s.repair.Tables, step.Provider, keys)
		if err != nil {
			return nil, err
		}
		for at, row := range rows {
			if stands[keys[at]] {
				shown.Add(row.Position)
			} else if mayMatter && (step.Per != "" || row.Stands(step.Kind)) {
				unshown.Add(row.Position)
			}
		}
	}
	return slices.DeleteFunc(rows, func(row *rowstore.Event) bool {
		return shown.Has(row.Position) && !unshown.Has(row.Position)
	}), nil
}

// wasNamed is the key in [stillFoundRows.bySteps] for the rows that the last proof has named as still found. They stay
// named for as long as the query finds them.
const wasNamed = ""

func (s *Survey) noteStillFound(row *rowstore.Event) {
	s.StillFound++
	keys := []string{wasNamed}
	if row.Marks.Standing != account.StillFound {
		keys = []string{s.stepsOf(row, false), s.stepsOf(row, true) + skippedByRead}
	}
	for _, steps := range keys {
		s.stillFound.bySteps[steps] = append(s.stillFound.bySteps[steps], row.Position)
	}
}

// noteConfirmed takes note of a row that the query finds, but a read skips. The provider confirms only its request, so
// the row is suspect if its statements have taken other rows out of the query.
func (s *Survey) noteConfirmed(row *rowstore.Event) {
	s.confirmed.Add(row.Position)
	states := row.States(s.repair.File)
	hasWritten := slices.ContainsFunc(states, func(state rowstore.StepState) bool {
		return state.Step.IsStatement() && state.Outcome.HasHappened()
	})
	if hasWritten && row.HasEnded(states) && !row.IsTakenBack() && !s.hasGivenUpItsWrites(row) {
		steps := s.stepsOf(row, false)
		s.stillFound.bySteps[steps] = append(s.stillFound.bySteps[steps], row.Position)
	}
}

func (s *Survey) nameStillFound(row *rowstore.Event) {
	verdict := rowstore.VerdictOn(row, "still found", nil)
	switch {
	case s.verdicts.known[rowstore.VerdictOn(row, "lost write", nil)], s.calledRight.Has(row.Position):
	case s.isAnswered(row, verdict):
	case s.repair.AcceptsStillFound:
		s.verdicts.added = append(s.verdicts.added, verdict)
		s.calledRight.Add(row.Position)
	default:
		s.name(&s.Suspects, account.StillFound, row)
	}
}

func (s *Survey) hasHadRequest(row *rowstore.Event) bool {
	for kind, found := range row.Entries {
		if found.Outcome.HasHappened() && !s.repair.Record.Steps[kind].IsStatement {
			return true
		}
	}
	return false
}
