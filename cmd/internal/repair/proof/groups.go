package proof

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// PlanGroups makes the groups whose rows have all ended the plan for the steps with "per".
func PlanGroups(ctx context.Context, r *planner.Repair) (rowstore.Changes, error) {
	survey, err := surveyForGroups(ctx, r)
	if err != nil {
		return rowstore.Changes{}, err
	}
	rowsAt := r.ChangedAt(rowstore.Rows)
	return r.Store(ctx, rowstore.Groups, func(w *rowstore.Writer) error {
		if !w.Lists[rowstore.Rows].ChangedAt.Equal(rowsAt) {
			return r.ErrNewerPlan()
		}
		w.IsFixed = (*rowstore.Event).WasTold
		return survey.eachEndedGroup(ctx, w.Reader, func(page []rowstore.WantedEvent) error { return w.Put(ctx, page) })
	})
}

// surveyForGroups asks the providers about the rows that would hold a group, because they may need nothing any more.
func surveyForGroups(ctx context.Context, r *planner.Repair) (survey *Survey, err error) {
	if r.Asker.Check() != nil {
		return NewSurvey(ctx, r, nil)
	}
	mayHoldGroup := func(row *rowstore.Event, isFixed bool) bool {
		if row == nil || row.Reading == nil {
			return !isFixed
		}
		return !isFixed && (row.IsWhollyUndone() || rowstore.HasOutcome(row.States(r.File), rowstore.Outcome.IsWork))
	}
	err = r.WhileAsking(ctx, mayHoldGroup, func() (err error) {
		survey, err = NewSurvey(ctx, r, nil)
		return err
	})
	return survey, err
}

// group collects the rows with one value of a column.
type group struct {
	key  string
	rows []*rowstore.Event // These are the rows behind its members.
	// waiting has the positions of the rows that the group still waits for.
	waiting []int64
	at      time.Time
	rowstore.Payload
	// isHeld says that it waits for a row, and awaitsGroups that it waits for the groups of an earlier column.
	isHeld, awaitsGroups bool
}

// byValueSQL lists the positions of the rows, sorted by their value of a column. The database sorts, because a list may
// have more rows than this process should hold.
const byValueSQL = `
	select posicao from evento_arquivado,
		coalesce(payload -> 'set' -> '' -> @column::text, payload -> 'values' -> @column::text) own(value)
	where posicao between @first and @last and payload ? 'values'
	order by coalesce(@spellings::jsonb ->> value::text, value #>> '{}') collate "C", posicao`

// eachEndedGroup visits the groups that can be told, in pages. It notes the others in the survey.
func (s *Survey) eachEndedGroup(ctx context.Context, events rowstore.Reader, visit func([]rowstore.WantedEvent) error,
) error {
	for _, column := range s.repair.File.GroupColumns() {
		first := events.FirstOf(rowstore.Rows)
		positions, err := db.Collect(ctx, events.Tx, pgx.RowTo[int64], byValueSQL, pgx.StrictNamedArgs{
			"first": first, "last": first + events.Lists[rowstore.Rows].Events - 1, "column": column,
			"spellings": db.JSON(s.repair.GroupSpellings[column]),
		})
		if err != nil {
			return err
		}
		steps := s.repair.StepsPer(column)
		quoted := rowstore.QuotesOf(s.repair.File, steps)
		var groups []*group
		for page := range slices.Chunk(positions, rowstore.PageOfRows) {
			rows, err := events.At(ctx, page)
			if err != nil {
				return err
			}
			for _, row := range rows {
				groups = s.addToGroups(groups, row, steps, quoted)
			}
			// The next page may have more rows of the last group.
			whole := max(len(groups)-1, 0)
			if err := s.judgeGroups(ctx, events, groups[:whole], visit); err != nil {
				return err
			}
			groups = slices.Clone(groups[whole:])
		}
		if err := s.judgeGroups(ctx, events, groups, visit); err != nil {
			return err
		}
	}
	return nil
}

// awaitsEarlierGroups looks at a row's groups for the "per" columns that come before the given one. It reports whether
// one of them has not ended yet, and whether one was given up.
func (s *Survey) awaitsEarlierGroups(row *rowstore.Event, states []rowstore.StepState, column string,
) (waits, isGivenUp bool) {
	for _, earlier := range s.repair.File.GroupColumns() {
		if earlier == column {
			break
		}
		if _, isMember := s.repair.AsMember(row, states, s.repair.StepsPer(earlier)); isMember {
			waits = waits || !s.groups.ended[earlier].Has(row.Position)
			isGivenUp = isGivenUp || s.groups.void[earlier].Has(row.Position)
		}
	}
	return waits, isGivenUp
}

// addToGroups adds a row to the last group, or begins a new one. Rows come sorted by their value.
func (s *Survey) addToGroups(groups []*group, row *rowstore.Event, steps []*file.Step, quoted []rowstore.Quote,
) []*group {
	column := steps[0].Per
	states := row.States(s.repair.File)
	joined, isTold := s.repair.AsMember(row, states, steps)
	value := s.repair.GroupValue(joined.Values, column)
	if s.groups.toldBy[column].Has(row.Position) {
		return groups
	}
	if column != s.repair.File.GroupColumns()[0] && s.groups.told.Has(row.Position) {
		// What a reviewer has given the row in an earlier group holds for the later ones.
		given := maps.Clone(s.groups.newValues[row.Position])
		delete(given, column)
		joined.Values = rowstore.WithValues(joined.Values, given)
		joined.IsOwed = true
	}
	isGone := s.IsLeft(row) && !s.foundChanged.Has(row.Position) && !s.holdsGroup(row)
	waits, isGivenUp := s.awaitsEarlierGroups(row, states, column)
	if !isTold || isGone || s.dismissed.Has(row.Position) || isGivenUp || value.Type == gjson.Null {
		return groups
	}
	key := rowstore.KeyOfGroup(s.repair.File.Name, column, value)
	if len(groups) == 0 || groups[len(groups)-1].key != key {
		// The database has written the value, so it is valid JSON.
		values, _ := json.Marshal(rowstore.Answers{column: json.RawMessage(value.Raw)})
		groups = append(groups, &group{key: key, at: row.At, Payload: rowstore.Payload{Per: column, Values: values}})
	}
	current := groups[len(groups)-1]
	if isOpen := s.IsLeft(row) || !row.HasEnded(states) || s.holdsGroup(row); isOpen || waits {
		current.isHeld = current.isHeld || isOpen
		current.awaitsGroups = current.awaitsGroups || waits
		current.waiting = append(current.waiting, row.Position)
		return groups
	}
	var lacking string
	joined.Answers, lacking = row.AnswersFor(quoted)
	if lacking != "" {
		s.LackingReceipts.Add(lacking)
		current.isHeld = true
	}
	if row.At.Before(current.at) {
		current.at = row.At
	}
	current.Members = append(current.Members, joined)
	current.rows = append(current.rows, row)
	return groups
}

// judgeGroups visits those of some whole groups that can be told. A group that was told is never told again, so each
// row that it lacked is named.
func (s *Survey) judgeGroups(ctx context.Context, events rowstore.Reader, groups []*group,
	visit func([]rowstore.WantedEvent) error,
) error {
	var keys []string
	for _, one := range groups {
		keys = append(keys, one.key)
	}
	known, err := events.Newest(ctx, rowstore.Groups, keys)
	if err != nil {
		return err
	}
	var page []rowstore.WantedEvent
	for _, one := range groups {
		earlier := known[one.key]
		label := rowstore.Cell(one.Values, one.Per).String()
		isHeldByRows := one.isHeld || s.openGroups[one.key] || s.holdsAllGroups
		switch {
		case earlier != nil && earlier.IsErased:
			s.judgeErasedGroup(earlier, one)
		case earlier != nil && earlier.WasTold() && !earlier.IsWhollyUndone():
			isMember := map[int64]bool{}
			for _, told := range earlier.Members {
				isMember[told.Position] = true
			}
			for _, row := range one.rows {
				if !isMember[row.Position] {
					s.noteLate(row, one.Per)
				}
			}
		case isHeldByRows || one.awaitsGroups:
			s.hasGroupsHeldByRows = s.hasGroupsHeldByRows || isHeldByRows
			s.noteToTell(one)
			s.HeldGroups.Add(label)
		default:
			s.noteToTell(one)
			if earlier == nil || !earlier.AwaitsReview() {
				s.UntoldGroups.Add(label)
			}
			page = append(page, rowstore.WantedEvent{Key: one.key, Payload: one.Payload, Version: 1, At: one.at})
		}
	}
	return visit(page)
}

// judgeErasedGroup decides which of today's rows an erased group has had. Its list of rows is gone, so this compares
// times: a row that began after the group cannot have been in it, and is named as late.
func (s *Survey) judgeErasedGroup(erased *rowstore.Event, today *group) {
	for _, row := range today.rows {
		switch {
		case !erased.WasTold(), erased.IsWhollyUndone(), row.BeganAt().After(erased.BeganAt()):
			s.noteLate(row, today.Per)
		case erased.HasEntryWith(rowstore.Discarded):
			s.groups.void.Add(today.Per, row.Position)
		default:
			s.groups.ended.Add(today.Per, row.Position)
		}
	}
}

// noteLate names a row that its group's message lacked. Once a person has called the row right, the steps for later
// "per" columns go on.
func (s *Survey) noteLate(row *rowstore.Event, column string) {
	if s.isAnswered(row, rowstore.VerdictOn(row, "late", []byte(column))) {
		s.groups.ended.Add(column, row.Position)
	} else {
		s.name(&s.Late, account.Late, row)
	}
}

func (s *Survey) noteToTell(untold *group) {
	for _, position := range untold.waiting {
		s.groups.toTell.Add(position)
	}
	for _, row := range untold.rows {
		s.groups.toTell.Add(row.Position)
	}
}
