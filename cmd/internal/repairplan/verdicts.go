package repairplan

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
