package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	// overridesSQL takes a further condition for the rows that it shows, and one for the overrides.
	overridesSQL = `
		select numero as number, manipulador as handler, nota as note, decidida_por as decided_by,
			decidida_em as decided_at,
			vigente_em as in_force_at, coalesce(aprovada_por, '') as approved_by, coalesce(suspensa_por, '') as lifted_by,
			suspensa_em as lifted_at,
			(select count(*) from excecao_valor where excecao = numero and efeitos is not null) as keys,
			(select coalesce(jsonb_agg(jsonb_build_object('Key', chave, 'Version', versao, 'Values', valores, 'Effects', efeitos)), '[]')
				from (select * from excecao_valor where excecao = numero and efeitos is not null and %s
					order by chave limit 100) first) as rows
		from excecao where mudanca is null and %s`

	// $1: the simulation. $2: the most keys to name. A key counts if the simulation would change its row.
	overriddenSinceSQL = `
		select count(distinct kept.chave), coalesce((array_agg(distinct kept.chave))[:$2], '{}')
		from reprocessamento simulation
		join excecao decision on decision.manipulador = simulation.manipulador and decision.mudanca is null
			and decision.vigente_em > simulation.iniciado_em and decision.suspensa_em is null
		join excecao_valor kept on kept.excecao = decision.numero and kept.efeitos is not null
		where simulation.id = $1 and exists (
			select from reprocessamento_diff where execucao_id = $1 and pedido_id = kept.chave
				and (antes, antes_estado) is distinct from (depois, depois_estado))`
)

func readOverrides(ctx context.Context, q db.Querier, rows, which string, args ...any) ([]change.Override, error) {
	list, err := db.Collect(ctx, q, pgx.RowToStructByName[change.Override], fmt.Sprintf(overridesSQL, rows, which),
		args...)
	if err != nil {
		return nil, fmt.Errorf("overrides: %w", err)
	}
	return list, nil
}

// Overrides lists the overrides of all handlers, newest first.
func (s *Reader) Overrides(ctx context.Context, limit int) ([]change.Override, error) {
	return readOverrides(ctx, s.pool, `true`, `true order by numero desc limit $1`, limit)
}

// OverridesOf lists the overrides of a key, oldest first, each with that key's row alone.
func OverridesOf(ctx context.Context, q db.Querier, key string) ([]change.Override, error) {
	return readOverrides(ctx, q, `chave = $1`,
		`numero in (select excecao from excecao_valor where chave = $1) order by numero`, key)
}

// AwaitingOverrides lists the overrides that wait for a second person, oldest first.
func AwaitingOverrides(ctx context.Context, q db.Querier) ([]change.Override, error) {
	return readOverrides(ctx, q, `false`, `vigente_em is null and suspensa_em is null order by numero limit 20`)
}

// ReadOverride reads an override by its name.
func ReadOverride(ctx context.Context, q db.Querier, name string) (change.Override, error) {
	list, err := readOverrides(ctx, q, `true`, `'override-' || numero = $1`, name)
	if err != nil {
		return change.Override{}, err
	}
	if len(list) == 0 {
		return change.Override{}, bilingual.Errorf("%q is no override; see \"reprise override list\"",
			"%q não é uma exceção; veja \"reprise override list\"", name).Because(record.ErrNotFound)
	}
	return list[0], nil
}

// OverriddenSince tells the approver of a simulation about rows of its diff that a person has overridden since. The
// message is empty if there are none.
func (s *Reader) OverriddenSince(ctx context.Context, id string) (said message.Message, err error) {
	const mostKeys = 5
	var n int64
	var keys []string
	if err := s.pool.QueryRow(ctx, overriddenSinceSQL, id, mostKeys).Scan(&n, &keys); err != nil {
		return said, fmt.Errorf("overridden rows of %s: %w", id, err)
	}
	if n > 0 {
		said = message.KeepsOverridden(n, keys)
	}
	return said, nil
}

const acceptedSinceOverrideSQL = `
	select count(distinct kept.chave) from excecao override
	join excecao_valor kept on kept.excecao = override.numero and kept.efeitos is not null
	cross join lateral (select * from excecao_valor where chave = kept.chave offset 0) later
	join excecao acceptance on acceptance.numero = later.excecao and acceptance.mudanca is not null
	where override.numero = $1 and acceptance.manipulador = override.manipulador
		and acceptance.vigente_em > override.decidida_em and later.regravado_por is null
		and exists (select from jsonb_object_keys(later.valores) name where kept.valores ? name)`

// AcceptedSinceOverride counts the keys of an override whose columns a later acceptance has stored as they stood. Those
// values outlast the override.
func (s *Reader) AcceptedSinceOverride(ctx context.Context, override int64) (keys int64, err error) {
	if err := s.pool.QueryRow(ctx, acceptedSinceOverrideSQL, override).Scan(&keys); err != nil {
		return 0, fmt.Errorf("accepted values of overridden keys: %w", err)
	}
	return keys, nil
}
