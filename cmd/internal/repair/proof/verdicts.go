package proof

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

type verdicts struct {
	known map[rowstore.Verdict]bool
	added []rowstore.Verdict
	// isRight says which ids a person calls right in this run. It may be nil.
	isRight func(id string) bool
}

func readVerdicts(ctx context.Context, events rowstore.Reader, isRight func(string) bool) (verdicts, error) {
	all := verdicts{known: map[rowstore.Verdict]bool{}, isRight: isRight}
	stored, err := db.Collect(ctx, events.Tx, pgx.RowToStructByPos[rowstore.Verdict],
		`select posicao, resumo from reparo_aceite where posicao between $1 and $2`, events.First, events.First+rowstore.MostRows)
	for _, one := range stored {
		all.known[one] = true
	}
	return all, err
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

// isAnswered reports whether a person has given all of some verdicts on a row, or gives them now.
func (s *Survey) isAnswered(row *rowstore.Event, reasons ...rowstore.Verdict) bool {
	open := slices.DeleteFunc(reasons, func(reason rowstore.Verdict) bool { return s.verdicts.known[reason] })
	if len(open) > 0 {
		return s.accepts(row, open...)
	}
	s.calledRight.Add(row.Position)
	return true
}

// accepts records some verdicts on a row if this run calls it right. Earlier verdicts do not count here.
func (s *Survey) accepts(row *rowstore.Event, reasons ...rowstore.Verdict) bool {
	if s.verdicts.isRight == nil || !s.verdicts.isRight(row.Label()) {
		return false
	}
	s.verdicts.added = append(s.verdicts.added, reasons...)
	if row.Reading != nil && s.hasGotNothing(row) {
		s.verdicts.added = append(s.verdicts.added, rowstore.NeedsNothing(row))
	}
	if !s.accepted.Has(row.Position) {
		s.Accepted.Add(row.Label())
	}
	s.accepted.Add(row.Position)
	s.calledRight.Add(row.Position)
	return true
}

// WasReleased reports whether a person has said that a hidden or unread row needs nothing, and it is not found.
func (s *Survey) WasReleased(row *rowstore.Event) bool {
	if s.dismissed.Has(row.Position) {
		return true
	}
	if len(s.verdicts.known)+len(s.verdicts.added) == 0 || s.isFound(row) || s.isFixed(row) {
		return false
	}
	known := s.verdicts.known
	return s.accepted.Has(row.Position) || known[rowstore.VerdictOn(row, "hidden", nil)] || known[rowstore.NeedsNothing(row)]
}
