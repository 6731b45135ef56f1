package repairplan

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/rowquery"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/ledger/canonical"
)

// Survey is what the query finds now, compared with the plan. It is the proof's second source beside the ledger.
type Survey struct {
	// StillFound counts the repaired rows that the query finds as they were planned.
	StillFound int64
	// Unplanned are rows that no plan has.
	Unplanned repair.Keys
	// The rows of these three need a person, unless one has said that they are right.
	OtherValues, PartlyUndone, Late repair.Keys
	// Accepted are the rows of which this run has recorded that.
	Accepted repair.Keys
	// HeldGroups wait for a row, and UntoldGroups only for a run.
	HeldGroups, UntoldGroups repair.Keys
	// LackingReceipts are the keys of effects whose receipt or answer a group needs.
	LackingReceipts repair.Keys

	foundAsPlanned, foundChanged, told *positionSet
	// openGroups has the keys of groups for which the query has a row that the plan lacks.
	openGroups map[string]bool
	verdicts   verdicts
}

// isLeft reports whether a row that has not begun is no longer what was planned.
func (s *Survey) isLeft(row *event) bool {
	return !row.hasBegun() && !s.told.has(row.Position) && !s.foundAsPlanned.has(row.Position)
}

// Survey reads the query once more. isRight says for which ids a person now settles what would need one; it may be nil.
func (r *Repair) Survey(ctx context.Context, isRight func(id string) bool) (*Survey, error) {
	first := r.record.firstOf(Rows)
	s := &Survey{
		foundAsPlanned: newPositionSet(first), foundChanged: newPositionSet(first), openGroups: map[string]bool{},
	}
	return s, withReader(ctx, r.Pool, r.record, func(events reader) (err error) {
		s.verdicts, err = readVerdicts(ctx, events, isRight)
		if err != nil {
			return err
		}
		s.told, err = events.toldRows(ctx)
		if err != nil {
			return err
		}
		err = r.eachFound(ctx, func(found []rowquery.Row) error {
			keys := make([]string, len(found))
			for i, row := range found {
				keys[i] = keyOfRow(events.Name, *row.ID)
			}
			known, err := events.newest(ctx, Rows, keys)
			for i, row := range found {
				r.compare(s, row, known[keys[i]])
			}
			return err
		})
		if err != nil {
			return err
		}
		if err := s.findPartlyUndone(ctx, events); err != nil {
			return err
		}
		if err := r.eachEndedGroup(ctx, events, s, func([]wantedEvent) error { return nil }); err != nil {
			return err
		}
		return s.verdicts.store(ctx, events.tx)
	})
}

// findPartlyUndone goes by the ledger alone. Such a row is neither repaired nor as it was, also while the query does
// not find it.
func (s *Survey) findPartlyUndone(ctx context.Context, events reader) error {
	if events.Lists[UndoOfRows].Events == 0 {
		return nil
	}
	return events.each(ctx, Rows, nil, func(rows []*event) error {
		for _, row := range rows {
			if row.isTakenBack() && !row.isWhollyUndone() && !row.IsErased {
				s.doubt(&s.PartlyUndone, row, "undone", nil)
			}
		}
		return nil
	})
}

// compare takes note of a found row. planned is its newest event, or nil.
func (r *Repair) compare(s *Survey, row rowquery.Row, planned *event) {
	isSame := planned != nil && planned.Values != nil && canonical.Equal(planned.Values, row.Values)
	switch {
	case planned != nil && planned.IsErased:
		return
	case planned == nil || planned.Values == nil || planned.isWhollyUndone():
		note(&s.Unplanned, *row.ID)
	case planned.isTakenBack():
		return
	case planned.hasBegun() || s.told.has(planned.Position):
		if isSame {
			s.foundAsPlanned.add(planned.Position)
		} else {
			s.foundChanged.add(planned.Position)
		}
		states := planned.states(r.File)
		switch {
		case !planned.hasEnded(states):
		case !isSame && differInSharedColumn(planned.Values, row.Values):
			s.doubt(&s.OtherValues, planned, "values", row.Values)
		case !hasOutcome(states, isDiscarded):
			s.StillFound++
		}
		return
	case isSame:
		s.foundAsPlanned.add(planned.Position)
		return
	default:
		s.foundChanged.add(planned.Position)
	}
	for _, column := range r.File.GroupColumns() {
		s.openGroups[keyOfGroup(r.File.Name, column, cell(row.Values, column))] = true
	}
}

// differInSharedColumn lets a file select a further column without putting its repaired rows in doubt.
func differInSharedColumn(planned, found json.RawMessage) bool {
	today := gjson.ParseBytes(found).Map()
	for column, value := range gjson.ParseBytes(planned).Map() {
		if now, isShared := today[column]; isShared && !canonical.Equal([]byte(value.Raw), []byte(now.Raw)) {
			return true
		}
	}
	return false
}

// verdict is a person's word that a row is right. It holds for one reason and one set of values.
type verdict struct{ Position, Digest int64 }

type verdicts struct {
	known   map[verdict]bool
	added   []verdict
	isRight func(id string) bool
}

func readVerdicts(ctx context.Context, events reader, isRight func(string) bool) (verdicts, error) {
	all := verdicts{known: map[verdict]bool{}, isRight: isRight}
	stored, err := db.Collect(ctx, events.tx, pgx.RowToStructByPos[verdict],
		`select posicao, resumo from reparo_aceite where posicao between $1 and $2`, events.First, events.First+MostRows)
	for _, one := range stored {
		all.known[one] = true
	}
	return all, err
}

// doubt names a row among some keys, unless a person has said that it is right, or says so now.
func (s *Survey) doubt(keys *repair.Keys, row *event, reason string, values []byte) {
	sum := sha256.Sum256(append([]byte(reason), values...))
	given := verdict{row.Position, int64(binary.BigEndian.Uint64(sum[:]))}
	switch {
	case s.verdicts.known[given]:
	case s.verdicts.isRight != nil && s.verdicts.isRight(row.label()):
		s.verdicts.added = append(s.verdicts.added, given)
		note(&s.Accepted, row.label())
	default:
		note(keys, row.label())
	}
}

func (v verdicts) store(ctx context.Context, tx pgx.Tx) error {
	if len(v.added) == 0 {
		return nil
	}
	var positions, digests []int64
	for _, one := range v.added {
		positions = append(positions, one.Position)
		digests = append(digests, one.Digest)
	}
	_, err := tx.Exec(ctx, `insert into reparo_aceite (posicao, resumo) select * from unnest($1::bigint[], $2::bigint[])
		on conflict do nothing`, positions, digests)
	if err != nil {
		return fmt.Errorf("record the rows that are right: %w", err)
	}
	return nil
}
