package debt

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// OweOutdated turns the resend of an effect whose content is outdated into a debt, so that a plan sends it with today's
// content. It does nothing, and returns false, while the provider may remember the key with the former content.
func OweOutdated(ctx context.Context, q db.Querier, key string, providersMemory time.Duration) (
	isOwed bool, err error,
) {
	if err := q.QueryRow(ctx, `select efeito_falta($1, $2)`, key, providersMemory).Scan(&isOwed); err != nil {
		return false, fmt.Errorf("record %s as missing: %w", key, err)
	}
	return isOwed, nil
}

const wouldOweSQL = `
	select exists (select from efeito_aplicado
		where chave = @key and estado = 'reservado' and livre and reenvio and pode_ter_saido
			and (@memory::interval = '0' or greatest(tentativa_em, primeira_tentativa_em, criado_em) + @memory < now()))`

// WouldOweOutdated reports what [OweOutdated] would return, and changes nothing.
func WouldOweOutdated(ctx context.Context, q db.Querier, key string, providersMemory time.Duration) (
	isOwed bool, err error,
) {
	err = q.QueryRow(ctx, wouldOweSQL, pgx.StrictNamedArgs{"key": key, "memory": providersMemory}).Scan(&isOwed)
	if err != nil {
		return false, fmt.Errorf("find out whether %s is missing: %w", key, err)
	}
	return isOwed, nil
}

// HasNewWorkSQL is true for a "simulation" that could not tell whether some wrong effect had arrived, if that is known
// now. The effect then needs a correction or is missing, and only a new simulation shows either.
const HasNewWorkSQL = `exists (
	select from reprocessamento_divergencia listed, lateral (
		select * from efeito_aplicado where chave in (listed.chave, listed.correcao) offset 0) entry
	where listed.execucao_id = simulation.id and listed.em_duvida and entry.atualizado_em > simulation.planejado_em
		and (entry.motivo = 'desatualizado' or entry.estado = 'concluido'
			and coalesce(entry.desfecho, 'aplicado') in ('aplicado', 'confirmado')
			and (entry.conteudo = listed.enviaria) is not true
			and (entry.chave = listed.correcao or simulation.politica -> entry.tipo_efeito ?| '{Correction, Retraction}')))`
