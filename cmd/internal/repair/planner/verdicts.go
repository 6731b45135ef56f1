package planner

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
)

// verdict is a person's word that a row is right. It holds for one reason and one set of values.
type verdict struct{ Position, Digest int64 }

func verdictOn(row *event, reason string, values []byte) verdict {
	sum := sha256.Sum256(append([]byte(reason), values...))
	return verdict{row.Position, int64(binary.BigEndian.Uint64(sum[:]))}
}

type verdicts struct {
	known map[verdict]bool
	added []verdict
	// isRight says for which ids a person gives that word in this run. It may be nil.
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

// needsNothing is the verdict on a row with reads that has got nothing. Somebody may have mended it in a way that no
// read sees, so it holds whatever the reads say later.
func needsNothing(row *event) verdict { return verdictOn(row, "needs nothing", nil) }

// needingNothing returns the positions of those of some rows that have this verdict. A row may be nil.
func (r reader) needingNothing(ctx context.Context, rows []*event) (map[int64]bool, error) {
	var positions []int64
	for _, row := range rows {
		if row != nil && row.Reading != nil {
			positions = append(positions, row.Position)
		}
	}
	if len(positions) == 0 {
		return map[int64]bool{}, nil
	}
	return db.Pairs[int64, bool](ctx, r.tx, `select posicao, true from reparo_aceite where posicao = any($1) and resumo = $2`,
		positions, needsNothing(new(event)).Digest)
}
