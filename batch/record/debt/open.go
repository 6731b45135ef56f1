package debt

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// vanishedSQL does not ask efeito_dividas, because it also serves an apply that is only about to end.
const vanishedSQL = `
	select posicao from efeito_devido debt where execucao_id = $1 and causa = 'sumiu' and efeito_devido_aberto(debt)`

// CountVanished counts the approved effects of an apply that its handler has stopped returning, and that are still
// owed.
func CountVanished(ctx context.Context, q db.Querier, apply string) (count int64, err error) {
	if err := q.QueryRow(ctx, `select count(*) from (`+vanishedSQL+`) vanished`, apply).Scan(&count); err != nil {
		return 0, fmt.Errorf("count what %s owes: %w", apply, err)
	}
	return count, nil
}

const partitionsSQL = `
	select distinct part.particao, true from (` + vanishedSQL + `) vanished
	join reprocessamento_particao part on part.execucao_id = $1 and vanished.posicao between posicao_de and posicao_ate`

// PartitionsWithVanished returns the indexes of the partitions that have such effects.
func PartitionsWithVanished(ctx context.Context, q db.Querier, apply string) (map[int]bool, error) {
	return db.Pairs[int, bool](ctx, q, partitionsSQL, apply)
}

const settledByHandSQL = `
	select distinct chave, true from efeito_revisao
	where chave = any(@keys::text[]) and motivo_antes = 'devido' and decisao in ('reenviar', 'confirmar')
	union
	select chave, true from efeito_devido debt where chave = any(@keys::text[]) and ` + isPaidBySeedSQL

// isPaidBySeedSQL is the condition that a provider's export has shown a debt as sent after its handler had dropped it.
const isPaidBySeedSQL = `debt.causa = 'sumiu' and exists (
	select from efeito_aplicado where chave = debt.chave and starts_with(execucao_id, 'semeadura/') offset 0)`

// SettledByHand returns those of some effects that a person has resent, confirmed or seeded as debts. They were
// approved although the handler no longer returns them, so they do not count as unwanted, and get no retraction.
func SettledByHand(ctx context.Context, q db.Querier, keys []string) (map[string]bool, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	settled, err := db.Pairs[string, bool](ctx, q, settledByHandSQL, pgx.StrictNamedArgs{"keys": keys})
	if err != nil {
		return nil, fmt.Errorf("decisions about debts: %w", err)
	}
	return settled, nil
}
