package planner

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/account"
	"reprise.dev/reprise/batch/db"
)

// rowFacts is what decides the standing of a row in the account.
type rowFacts struct {
	// namedAs has the standings for which the survey has named the row.
	namedAs []account.Standing
	// outcomes are those of its steps, and of the steps of its groups.
	outcomes                              []Outcome
	hasBegun, isWhollyUndone, isRedone    bool
	isCalledRight, isLeftOut, awaitsGroup bool
	// isFoundAnew says that the row has not begun, and that the query finds it with values that no plan has.
	hasNoValues, isFoundAnew bool
}

// namedStandings has the gravest first, because a row that is named twice stands in one line.
var namedStandings = []account.Standing{
	account.EarlierFile, account.Hidden, account.Erased, account.OtherValues, account.Returned, account.PartlyUndone,
	account.Late, account.Unread,
}

func (f rowFacts) standing() account.Standing {
	has := func(outcomes ...Outcome) bool {
		return slices.ContainsFunc(f.outcomes, func(outcome Outcome) bool { return slices.Contains(outcomes, outcome) })
	}
	isOpen := has(Unsent, InFlight, Waiting) || f.awaitsGroup
	switch {
	case len(f.namedAs) > 0:
		return f.namedAs[0]
	case has(Uncertain):
		return account.Uncertain
	case has(Refused):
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
	case has(Discarded):
		return account.GivenUp
	case has(Done, Seeded):
		return account.Done
	case f.hasNoValues || has(Left):
		return account.LeftAlone
	}
	return account.Skipped
}

// accountLine is a row of the table reparo_linha.
type accountLine struct {
	row             *event
	standing        account.Standing
	outcomes, files map[string]string
	// isRepaired says that the row has got all its own steps, and that they stand.
	isRepaired bool
	// ranUnder has the digests of the queries under which that happened, and leftQueries of those that lack it now.
	ranUnder, leftQueries []string
}

// wasReleased reports whether a person has said that a hidden or unread row needs nothing, and it is not found.
func (s *Survey) wasReleased(row *event) bool {
	if len(s.verdicts.known)+len(s.verdicts.added) == 0 || s.isFound(row) || s.isFixed(row) {
		return false
	}
	known := s.verdicts.known
	return s.accepted.has(row.Position) || known[verdictOn(row, "hidden", nil)] || known[needsNothing(row)]
}

// lineOf takes the states as [counter.add] has left them.
func (c *counter) lineOf(row *event, states []StepState) *accountLine {
	s := c.Counting.Survey
	var results []stepResult
	for _, state := range states {
		results = append(results, s.resultOf(row, state.Step.Name, state.Step.Kind, state.Outcome))
	}
	for kind, found := range row.entries {
		isVoid := found.Outcome == Unsent || (found.IsWithdrawn && row.Values == nil)
		if found.IsUndo || hasStep(states, kind) || isVoid {
			continue
		}
		if found.Outcome == Done && !row.stands(kind) {
			found.Outcome = Undone
		}
		results = append(results, s.resultOf(row, strings.TrimPrefix(kind, c.File.Name+"."), kind, found.Outcome))
	}
	for result, rows := range s.groups.results {
		// A group that has not left may be out of date. Whether the row still waits for one is known from the survey.
		if rows.has(row.Position) && (result.outcome != Unsent || s.groups.told.has(row.Position)) {
			results = append(results, result)
		}
	}
	facts := rowFacts{
		hasBegun: s.hasBegun(row), isWhollyUndone: row.isWhollyUndone(), isRedone: row.marks.IsRedone,
		isCalledRight: s.calledRight.has(row.Position) || s.wasReleased(row),
		hasNoValues:   row.Values == nil && row.Reading == nil,
		isFoundAnew:   s.isLeft(row) && s.foundChanged.has(row.Position) && !row.IsErased,
		isLeftOut:     c.isLeftOut(row, states), awaitsGroup: s.groups.toTell.has(row.Position),
	}
	for _, standing := range namedStandings {
		if s.named[standing].has(row.Position) {
			facts.namedAs = append(facts.namedAs, standing)
		}
	}
	line := &accountLine{row: row, outcomes: map[string]string{}, files: map[string]string{}}
	if row.marks.isPinned() {
		line.ranUnder = withText(line.ranUnder, row.marks.Query)
	}
	for _, result := range results {
		facts.outcomes = append(facts.outcomes, result.outcome)
		line.outcomes[result.step] = string(result.outcome)
		if result.file != "" {
			line.files[result.step] = result.file
			line.ranUnder = withText(line.ranUnder, result.query)
		}
	}
	line.standing = facts.standing()
	line.isRepaired = facts.hasBegun && row.hasEnded(states) && !hasOutcome(states, isDiscarded) && !row.isTakenBack()
	if line.isRepaired {
		s.countRepaired(row)
	}
	return line
}

// isLeftOut relies on this: without an undecided step or a mark, only an approval makes a step wait.
func (c *counter) isLeftOut(row *event, states []StepState) bool {
	isWaiting := func(outcome Outcome) bool { return outcome == Waiting }
	return hasOutcome(states, isWaiting) && !hasOutcome(states, Outcome.needsPerson) && !row.isHidden()
}

// storeLinesSQL writes only the lines that have changed, because most runs change few.
const storeLinesSQL = `
	insert into reparo_linha as line (posicao, situacao, desfechos, arquivos, saiu_de)
	select position, standing, outcomes::jsonb, files::jsonb, string_to_array(left_queries, ' ')
	from unnest(@positions::bigint[], @standings::text[], @outcomes::text[], @files::text[], @left_queries::text[])
		given(position, standing, outcomes, files, left_queries)
	on conflict (posicao) do update
	set situacao = excluded.situacao, desfechos = excluded.desfechos, arquivos = excluded.arquivos,
		saiu_de = array(select distinct unnest(line.saiu_de || excluded.saiu_de))
	where (line.situacao, line.desfechos, line.arquivos) <> (excluded.situacao, excluded.desfechos, excluded.arquivos)
		or not line.saiu_de @> excluded.saiu_de`

func (c *counter) storeLines(ctx context.Context, events reader, lines []*accountLine) error {
	if len(lines) == 0 {
		return nil
	}
	if err := c.Counting.Survey.noteLeftQueries(ctx, lines); err != nil {
		return err
	}
	if c.tally.Standings == nil {
		c.tally.Standings = map[account.Standing]int64{}
	}
	var positions []int64
	var standings, outcomes, files, leftQueries []string
	asText := func(byStep map[string]string) string {
		text, _ := json.Marshal(byStep) // Strings always have a JSON form.
		return string(text)
	}
	for _, line := range lines {
		c.tally.Standings[line.standing]++
		positions = append(positions, line.row.Position)
		standings = append(standings, string(line.standing))
		outcomes = append(outcomes, asText(line.outcomes))
		files = append(files, asText(line.files))
		leftQueries = append(leftQueries, strings.Join(line.leftQueries, " "))
	}
	_, err := events.tx.Exec(ctx, storeLinesSQL, pgx.StrictNamedArgs{
		"positions": positions, "standings": standings, "outcomes": outcomes, "files": files,
		"left_queries": leftQueries,
	})
	if err != nil {
		return fmt.Errorf("store the account of repair %s: %w", c.File.Name, err)
	}
	return nil
}

// CountRows returns the rows of the account by their standing. rows is the tally that was counted with this survey.
func (s *Survey) CountRows(rows *Tally) map[account.Standing]int64 {
	counts := map[account.Standing]int64{}
	maps.Copy(counts, rows.Standings)
	if withoutLine := s.Unplanned.Count - s.unplannedEvents; withoutLine > 0 {
		counts[account.Unplanned] += withoutLine
	}
	return counts
}

// StoreAccount stores the sum of the lines, and what else the run has left open. A complete repair comes to rest. One
// at rest stays so beside new rows, because nobody has begun with those, but not beside a named row.
func (r *Repair) StoreAccount(ctx context.Context, stored account.Account) error {
	_, err := r.Pool.Exec(ctx, `update reparo set conta = $2::jsonb, conta_em = clock_timestamp() where nome = $1`,
		r.File.Name, db.JSON(stored))
	if err != nil {
		return fmt.Errorf("store the account of repair %s: %w", r.File.Name, err)
	}
	hasNamedRows := false
	for standing := range stored.Rows {
		hasNamedRows = hasNamedRows || standing.IsNamed()
	}
	if stored.IsComplete() || hasNamedRows {
		return r.SetAtRest(ctx, stored.IsComplete())
	}
	return nil
}

// restSQL keeps the time at which a repair came to rest, so that a run which only looks does not put a purge off.
const restSQL = `
	update reparo set repousa_desde = case when @is_at_rest then greatest(coalesce(repousa_desde, clock_timestamp()),
		(select max(criado_em) from reprocessamento where manipulador = @name and modo = 'aplicar')) end
	where nome = @name`

const isAtRestSQL = `
	select coalesce(repousa_desde >= all (
		select criado_em from reprocessamento where manipulador = @name and modo = 'aplicar'), false)
	from reparo where nome = @name`

// IsAtRest reports whether a run has found the repair complete, and no apply has come since. One that has never had
// an apply is at rest too.
func (r *Repair) IsAtRest(ctx context.Context) (isAtRest bool, err error) {
	err = r.Pool.QueryRow(ctx, isAtRestSQL, pgx.StrictNamedArgs{"name": r.File.Name}).Scan(&isAtRest)
	if db.IsNoRows(err) {
		return true, nil
	}
	return isAtRest, err
}

// SetAtRest records whether the repair has nothing left to do. A purge by age spares the rows of any other.
func (r *Repair) SetAtRest(ctx context.Context, isAtRest bool) error {
	_, err := r.Pool.Exec(ctx, restSQL, pgx.StrictNamedArgs{"name": r.File.Name, "is_at_rest": isAtRest})
	return err
}
