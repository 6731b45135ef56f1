package repaired

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// A row is untold if a repair may have written it, and nothing shows that any more. Either fewer rows of a transaction
// were found than it has written, and the row has been written since that transaction began. Or the row is known to be
// the repair's, and somebody has changed the repaired value again.

// incompleteStepsSQL goes by the names of the tables, which outlast a dump and a restore. After those, the numbers of
// the transactions mean nothing. No row shows whose child a deleted one was, so such a transaction is never complete.
const incompleteStepsSQL = familySQL + `,
	incomplete as materialized (
		select ` + repairOfStepsSQL + ` as repair, max(criada_em) as ended_at,
			max((select max(age(number::text::xid)) from unnest(transacoes) number)) as age,
			bool_or(not tabelas && array(select relation from family)) as was_restored
		from reparo_transacao
		where criada_em > now() - interval '30 days' and ` + mayWriteCheckedSQL + `
			and ((@handler <> all(completa_para) and ` + expectedRowsSQL + ` > 0) or ` + hasDeletedChildrenSQL + `)
		group by 1
	), deleting as materialized (
		-- A deleted row leaves no trace. These repairs have deleted some, and their steps name none of the keys.
		select * from (
			select ` + repairOfStepsSQL + ` as repair, max(criada_em) as ended_at from reparo_transacao
			where criada_em > now() - interval '30 days' and apagou_de && array(select relation from family where not is_child)
			group by 1) step
		where not exists (
			select from reparo_escrita where manipulador = @handler and reparo = step.repair and resumos is null))`

// untoldSQL is a template that continues the relation "overwritten", which has rows as a diff does.
const untoldSQL = `
	), untold as (
		select diff.*, repair, ended_at from incomplete, overwritten diff,
			lateral (select xmin from {{.Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0) stored
		where exists (select from incomplete) and diff.antes_versao is not null
			{{- if not .Children}}
			and (was_restored or age(stored.xmin) <= incomplete.age)
			{{- end}}
			and not exists (
				select from reparo_escrita known
				where manipulador = @handler and chave = diff.pedido_id and known.reparo = incomplete.repair offset 0)
		union all
		select diff.*, repair, ended_at from deleting, overwritten diff
		where exists (select from deleting) and diff.antes_versao is null
			and (select min(ocorrido_em) from evento_arquivado where pedido_id = diff.pedido_id) < ended_at
		union all
		select diff.*, known.reparo, known.escrita_em
		from reparo_escrita known, lateral (select * from overwritten where pedido_id = known.chave offset 0) diff
		where diff.antes_versao is not null and known.manipulador = @handler and known.reescrita_por is null
			and known.escrita_em > now() - interval '30 days'
			and reparo_autor(@handler, known.chave, {{.Folds}}, diff.antes, diff.antes_estado, diff.antes_versao,
				diff.depois_estado, ` + teamrows.ComparedVersionSQL + `) is null
			-- A row that still has all of the repair's values differs for another reason.
			and exists (
				select from jsonb_each(known.resumos) digest where digest.value::bigint
					<> hashtextextended(coalesce(diff.antes_estado -> digest.key, to_jsonb(diff.antes))::text, 0)))
	select pedido_id, min(repair)
	from untold diff
	-- Whoever has overridden the row since has said what is to stay.
	where not exists (
			select from excecao_valor kept join excecao decision on decision.numero = kept.excecao
			where kept.chave = diff.pedido_id and decision.manipulador = @handler and decision.vigente_em > ended_at
				and decision.suspensa_em is null)
		{{- if not .Folds}}
		-- An event that happens after the repair replaces what that wrote.
		and exists (
			select from evento_arquivado
			where pedido_id = diff.pedido_id and versao = ` + teamrows.ComparedVersionSQL + ` and ocorrido_em < ended_at offset 0)
		{{- end}}
	group by pedido_id`

var (
	untoldShownSQL = state.ParseSQL(incompleteStepsSQL+`, overwritten as not materialized (
		select * from reprocessamento_diff
		where execucao_id = @simulation and (pedido_id = any(@without::text[])) is not true
			and (antes, antes_estado) is distinct from (depois, depois_estado)`+untoldSQL, nil)
	untoldGivenSQL = state.ParseSQL(incompleteStepsSQL+`, overwritten as materialized (
		select * from `+givenRowsSQL+untoldSQL, nil)
)

func untoldArgs(handler string, table *state.Table, others pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	maps.Copy(others, pgx.StrictNamedArgs{
		"handler": handler, "tables": table.Tables(), "checked_columns": table.UsedColumns(),
		"parent_columns": parentColumnsOf(table),
	})
	return others
}

// UntoldInSimulation returns the untold rows that an apply of a simulation would write, apart from some keys. Call it
// after [Collect].
func UntoldInSimulation(ctx context.Context, tx pgx.Tx, simulation record.Replay, table *state.Table, without []string,
) (record.OfRepairs, error) {
	repairs, err := db.Pairs[string, string](ctx, tx, untoldShownSQL(table),
		untoldArgs(simulation.Handler, table, pgx.StrictNamedArgs{"simulation": simulation.ID, "without": without}))
	if err != nil {
		return record.OfRepairs{}, fmt.Errorf("rows of %s that a repair may have written: %w", simulation.ID, err)
	}
	return record.OfRepairs{
		Count: int64(len(repairs)), Keys: slices.Sorted(maps.Keys(repairs)),
		Repairs: slices.Compact(slices.Sorted(maps.Values(repairs))),
	}, nil
}
