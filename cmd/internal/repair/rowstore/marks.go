package rowstore

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"maps"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query/account"
)

// This file has what runs and people have noted of a row beside its values.

// rowMarks is what runs have noted of a row in the table reparo_linha.
type rowMarks struct {
	// Standing is that of the last account, or empty.
	Standing account.Standing
	// LeftQueries has the digests of the queries that have lacked the row after its repair.
	LeftQueries []string
	// Absence says why the query lacks a row that has not begun. Query is the digest of the one that planned it.
	Absence, Query string
	// IsOfRedo says that a person has asked for the row's steps with a redo. IsRedone says that a redo has given the
	// row a later event, which gets the steps in place of this one.
	IsOfRedo, IsRedone bool
}

// The values of [rowMarks.Absence].
const (
	LostByOthers = "alheia"
	// MayBeHidden is also the mark of a row that the query finds with values which the repair may have changed.
	MayBeHidden = "suspeita"
)

// IsPinned reports whether a row that the repair's own writes may have hidden gets its steps all the same, because a
// person has asked for them.
func (m rowMarks) IsPinned() bool { return m.IsOfRedo && m.Absence == MayBeHidden }

func (e *Event) IsHidden() bool {
	return e.Marks.Absence == MayBeHidden && !e.Marks.IsOfRedo && e.IsUntouched() && e.Values != nil
}

// markAbsenceSQL notes why the query lacks some rows. It leaves a dismissed row as it is, because that row's mark is
// what keeps every plan from taking it.
const markAbsenceSQL = `
	insert into reparo_linha (posicao, ausencia, consulta)
	select unnest(@positions::bigint[]), nullif(@absence, ''), nullif(@query, '')
	on conflict (posicao) do update set ausencia = excluded.ausencia, consulta = excluded.consulta, refaz = false
	where not exists (select from reparo_aceite where posicao = excluded.posicao and resumo = @dismissal)`

func (r Reader) MarkAbsence(ctx context.Context, positions []int64, absence, query string) error {
	if len(positions) == 0 {
		return nil
	}
	_, err := r.Tx.Exec(ctx, markAbsenceSQL, pgx.StrictNamedArgs{
		"positions": positions, "absence": absence, "query": query, "dismissal": Dismissal(new(Event)).Digest,
	})
	return err
}

// Verdict is a person's word that a row is right. It holds for one reason and one set of values.
type Verdict struct{ Position, Digest int64 }

func VerdictOn(row *Event, reason string, values []byte) Verdict {
	sum := sha256.Sum256(append([]byte(reason), values...))
	return Verdict{row.Position, int64(binary.BigEndian.Uint64(sum[:]))}
}

// NeedsNothing returns the verdict that a row with reads, which has got no step, needs none. Somebody may have mended
// the row in a way that no read sees, so the verdict holds whatever the reads say later.
func NeedsNothing(row *Event) Verdict { return VerdictOn(row, "needs nothing", nil) }

// Dismissal is the verdict on a row that the repair's own writes have changed, and that needs none of its steps.
func Dismissal(row *Event) Verdict { return VerdictOn(row, "own write", nil) }

const hasVerdictSQL = `select posicao, true from reparo_aceite where posicao = any($1) and resumo = $2`

// NeedingNothing returns the positions of the given rows that have the verdict [NeedsNothing]. A row may be nil.
func (r Reader) NeedingNothing(ctx context.Context, rows []*Event) (map[int64]bool, error) {
	var positions []int64
	for _, row := range rows {
		if row != nil && row.Reading != nil {
			positions = append(positions, row.Position)
		}
	}
	if len(positions) == 0 {
		return map[int64]bool{}, nil
	}
	return db.Pairs[int64, bool](ctx, r.Tx, hasVerdictSQL, positions, NeedsNothing(new(Event)).Digest)
}

// CalledRight returns the positions of those of some rows that no step may reach, whatever the query finds: the ones
// that need nothing, and the dismissed ones.
func (r Reader) CalledRight(ctx context.Context, rows []*Event) (map[int64]bool, error) {
	isCalledRight, err := r.NeedingNothing(ctx, rows)
	var hidden []int64
	for _, row := range rows {
		if row != nil && row.IsHidden() {
			hidden = append(hidden, row.Position)
		}
	}
	if err != nil || len(hidden) == 0 {
		return isCalledRight, err
	}
	isDismissed, err := db.Pairs[int64, bool](ctx, r.Tx, hasVerdictSQL, hidden, Dismissal(new(Event)).Digest)
	maps.Copy(isCalledRight, isDismissed)
	return isCalledRight, err
}
