package proof

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// rowFacts is what decides the standing of a row in the account.
type rowFacts struct {
	// namedAs has the standings for which the survey has named the row.
	namedAs []account.Standing
	// outcomes are those of its steps, and of the steps of its groups.
	outcomes                              []rowstore.Outcome
	hasBegun, isWhollyUndone, isRedone    bool
	isCalledRight, isLeftOut, awaitsGroup bool
	// isFoundAnew says that the row has not begun, and that the query finds it with values that no plan has.
	hasNoValues, isFoundAnew bool
}

// namedStandings has the standings that need a person, the gravest first. A row has only one line in the account, so if
// it is named for several, the first one counts.
var namedStandings = []account.Standing{
	account.EarlierFile, account.Hidden, account.Erased, account.OtherValues, account.Returned, account.PartlyUndone,
	account.Late, account.Unread, account.OwnWrite, account.LostWrite, account.StillFound,
}

func (f rowFacts) standing() account.Standing {
	has := func(outcomes ...rowstore.Outcome) bool {
		return slices.ContainsFunc(f.outcomes,
			func(outcome rowstore.Outcome) bool { return slices.Contains(outcomes, outcome) })
	}
	isOpen := has(rowstore.Unsent, rowstore.InFlight, rowstore.Waiting) || f.awaitsGroup
	switch {
	case len(f.namedAs) > 0:
		return f.namedAs[0]
	case has(rowstore.Uncertain):
		return account.Uncertain
	case has(rowstore.Refused):
		return account.Refused
	case f.isWhollyUndone:
		return account.Undone
	case f.isFoundAnew:
		return account.Unplanned
	case f.isLeftOut:
		return account.LeftOut
	case isOpen && f.hasBegun:
		return account.HalfDone
	case isOpen:
		return account.Unsent
	case f.isRedone:
		return account.Redone
	case f.isCalledRight:
		return account.CalledRight
	case has(rowstore.Discarded):
		return account.GivenUp
	case has(rowstore.Done, rowstore.Seeded):
		return account.Done
	case f.hasNoValues || has(rowstore.Left):
		return account.LeftAlone
	}
	return account.Skipped
}

// accountLine is a row of the table reparo_linha.
type accountLine struct {
	row             *rowstore.Event
	standing        account.Standing
	outcomes, files map[string]string
	// isRepaired says that the row has got all its own steps, and that they stand.
	isRepaired bool
	// ranUnder has the digests of the queries under which that happened, and leftQueries of those that lack it now.
	ranUnder, leftQueries []string
}

// lineOf returns a row's line of the account. It takes the states with the outcomes that the count has given them.
func (s *Survey) lineOf(row *rowstore.Event, states []rowstore.StepState) *accountLine {
	var results []stepResult
	for _, state := range states {
		results = append(results, s.resultOf(row, state.Step.Name, state.Step.Kind, state.Outcome))
	}
	for kind, found := range row.Entries {
		isVoid := found.Outcome == rowstore.Unsent || (found.IsWithdrawn && row.Values == nil)
		if found.IsUndo || rowstore.HasStep(states, kind) || isVoid {
			continue
		}
		if found.Outcome == rowstore.Done && !row.Stands(kind) {
			found.Outcome = rowstore.Undone
		}
		results = append(results, s.resultOf(row, strings.TrimPrefix(kind, s.repair.File.Name+"."), kind, found.Outcome))
	}
	for result, rows := range s.groups.results {
		// The unsent step of a group that has not been told is left out, because the stored group may be out of date.
		// The survey knows whether the row still waits for a group.
		if rows.Has(row.Position) && (result.outcome != rowstore.Unsent || s.groups.told.Has(row.Position)) {
			results = append(results, result)
		}
	}
	facts := rowFacts{
		hasBegun: s.hasBegun(row), isWhollyUndone: row.IsWhollyUndone(), isRedone: row.Marks.IsRedone,
		isCalledRight: s.calledRight.Has(row.Position) || s.WasReleased(row),
		hasNoValues:   row.Values == nil && row.Reading == nil,
		isFoundAnew: s.IsLeft(row) && s.foundChanged.Has(row.Position) && !row.IsErased &&
			!s.dismissed.Has(row.Position),
		isLeftOut: isLeftOut(row, states), awaitsGroup: s.groups.toTell.Has(row.Position),
	}
	for _, standing := range namedStandings {
		if s.named[standing].Has(row.Position) {
			facts.namedAs = append(facts.namedAs, standing)
		}
	}
	line := &accountLine{row: row, outcomes: map[string]string{}, files: map[string]string{}}
	if row.Marks.IsPinned() {
		line.ranUnder = rowstore.WithText(line.ranUnder, row.Marks.Query)
	}
	for _, result := range results {
		facts.outcomes = append(facts.outcomes, result.outcome)
		line.outcomes[result.step] = string(result.outcome)
		if result.file != "" {
			line.files[result.step] = result.file
			line.ranUnder = rowstore.WithText(line.ranUnder, result.query)
		}
	}
	line.standing = facts.standing()
	line.isRepaired = facts.hasBegun && row.HasEnded(states) && !rowstore.HasOutcome(states, rowstore.IsDiscarded) &&
		!row.IsTakenBack()
	if line.isRepaired {
		s.countRepaired(row)
	}
	return line
}

// isLeftOut reports whether an approval has left the row out. Nothing else makes a step wait, unless the row is hidden
// or held, or one of its steps needs a person.
func isLeftOut(row *rowstore.Event, states []rowstore.StepState) bool {
	isWaiting := func(outcome rowstore.Outcome) bool { return outcome == rowstore.Waiting }
	return rowstore.HasOutcome(states, isWaiting) && !rowstore.HasOutcome(states, rowstore.Outcome.NeedsPerson) &&
		!row.IsHidden() && !row.IsHeld
}

// storeLinesSQL writes only the lines that have changed, because most runs change few. It gets the form of a line
// once for all neighbours that have it.
const storeLinesSQL = `
	with form as materialized (
		select number, standing, outcomes::jsonb, files::jsonb, string_to_array(left_queries, ' ') as left_queries
		from unnest(@standings::text[], @outcomes::text[], @files::text[], @left_queries::text[])
			with ordinality given(standing, outcomes, files, left_queries, number))
	insert into reparo_linha as line (posicao, situacao, desfechos, arquivos, saiu_de)
	select given.position, standing, outcomes, files, left_queries
	from unnest(@positions::bigint[], @forms::bigint[]) given(position, number) join form using (number)
	where not exists (
		select from reparo_linha stored
		where stored.posicao = given.position and stored.saiu_de @> left_queries
			and (stored.situacao, stored.desfechos, stored.arquivos) = (standing, outcomes, files)
		offset 0)
	on conflict (posicao) do update
	set situacao = excluded.situacao, desfechos = excluded.desfechos, arquivos = excluded.arquivos,
		saiu_de = array(select distinct unnest(line.saiu_de || excluded.saiu_de))`

func (l *accountLine) hasFormOf(other *accountLine) bool {
	return l.standing == other.standing && maps.Equal(l.outcomes, other.outcomes) && maps.Equal(l.files, other.files) &&
		slices.Equal(l.leftQueries, other.leftQueries)
}

// StoreLines stores the line of each of some rows.
func (s *Survey) StoreLines(ctx context.Context, events rowstore.Reader, rows []*rowstore.Event,
	states [][]rowstore.StepState,
) error {
	lines := make([]*accountLine, len(rows))
	for i, row := range rows {
		lines[i] = s.lineOf(row, states[i])
	}
	if err := cmp.Or(s.noteLeftQueries(ctx, lines), s.noteLeavingSteps(ctx, lines)); err != nil {
		return err
	}
	var positions, forms []int64
	var standings, outcomes, files, leftQueries []string
	asText := func(byStep map[string]string) string {
		text, _ := json.Marshal(byStep) // Strings always have a JSON form.
		return string(text)
	}
	for i, line := range lines {
		s.standings[line.standing]++
		if i == 0 || !line.hasFormOf(lines[i-1]) {
			standings = append(standings, string(line.standing))
			outcomes = append(outcomes, asText(line.outcomes))
			files = append(files, asText(line.files))
			leftQueries = append(leftQueries, strings.Join(line.leftQueries, " "))
		}
		positions = append(positions, line.row.Position)
		forms = append(forms, int64(len(standings)))
	}
	_, err := events.Tx.Exec(ctx, storeLinesSQL, pgx.StrictNamedArgs{
		"positions": positions, "standings": standings, "outcomes": outcomes, "files": files,
		"left_queries": leftQueries, "forms": forms,
	})
	if err != nil {
		return fmt.Errorf("store the account of repair %s: %w", s.repair.File.Name, err)
	}
	return nil
}

// CountRows returns the rows of the account by their standing. Count the rows with this survey first.
func (s *Survey) CountRows() map[account.Standing]int64 {
	byStanding := maps.Clone(s.standings)
	if withoutLine := s.Unplanned.Count - s.unplannedEvents; withoutLine > 0 {
		byStanding[account.Unplanned] += withoutLine
	}
	return byStanding
}
