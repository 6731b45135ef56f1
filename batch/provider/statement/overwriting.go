package statement

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/ledger"
)

const wasRefusedForSQL = `
	select coalesce((select resposta #>> '{resposta,digest}' = $2 from efeito_ocorrencia
		where regexp_replace(chave, ':[^:]*$', '') = $1 and tipo = 'recusado' order by id desc limit 1), false)`

// refuseOverwriting refuses an effect that would overwrite some values, unless the last refusal of its row was for just
// those. A reviewer has then seen them, and has resent that step all the same.
func refuseOverwriting(ctx context.Context, pool *pgxpool.Pool, attempt ledger.Attempt, reason message.Word,
	changes []slips.Change,
) error {
	if len(changes) == 0 {
		return nil
	}
	all, err := json.Marshal(changes)
	if err != nil {
		return err
	}
	digest := fmt.Sprintf("%.16x", sha256.Sum256(all))
	var wasSeen bool
	event, _, _ := ledger.SplitKey(attempt.Key)
	err = pool.QueryRow(ctx, wasRefusedForSQL, event, digest).Scan(&wasSeen)
	if err != nil || wasSeen {
		return err
	}
	const mostShown = 5
	answer, _ := json.Marshal(map[string]any{ // The changes have been encoded above.
		"message": changes[0].Column, "values": changes[:min(len(changes), mostShown)], "digest": digest,
	})
	return ledger.RefusedBy(string(reason), answer)
}
