package repaired

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/internal/rows/tablesql"
	"reprise.dev/reprise/batch/internal/rows/teamrows"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// A row is untold if a repair may have written it, and its xmin no longer says so. That takes a transaction of which
// fewer rows were found than it has written, and a row that has been written since that transaction began.

// incompleteStepsSQL goes by the names of the tables, which outlast a dump and a restore. After those, the numbers of
// the transactions mean nothing.
const incompleteStepsSQL = familySQL + `,
	incomplete as materialized (
		select ` + repairOfStepsSQL + ` as repair, max(criada_em) as ended_at,
			max((select max(age(number::text::xid)) from unnest(transacoes) number)) as age,
			bool_or(not tabelas && array(select relation from family)) as was_restored
		from reparo_transacao
		where @handler <> all(completa_para) and criada_em > now() - interval '30 days'
			and ` + expectedRowsSQL + ` > 0 and ` + mayWriteCheckedSQL + `
		group by 1)`

var untoldRowsSQL = tablesql.Parse(incompleteStepsSQL+`
	select count(distinct diff.pedido_id), coalesce(array_agg(distinct repair), '{}'),
		coalesce((array_agg(distinct diff.pedido_id))[:@most], '{}')
	from incomplete, reprocessamento_diff diff,
		lateral (select xmin from {{.Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0) stored
	where exists (select from incomplete) and diff.execucao_id = @simulation
		and (diff.pedido_id = any(@without::text[])) is not true and diff.antes_versao is not null
		and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
		{{- if not .Children}}
		and (was_restored or age(stored.xmin) <= incomplete.age)
		{{- end}}
		{{- if not .Folds}}
		-- An event that happens after the repair replaces what that wrote.
		and exists (
			select from evento_arquivado
			where pedido_id = diff.pedido_id and versao = `+teamrows.ComparedVersionSQL+` and ocorrido_em < ended_at offset 0)
		{{- end}}
		and not exists (
			select from reparo_escrita known
			where manipulador = @handler and chave = diff.pedido_id and known.reparo = incomplete.repair offset 0)`, nil)

// UntoldInSimulation counts the untold rows that an apply of a simulation would overwrite, apart from some keys. Call
// it after [Collect].
func UntoldInSimulation(ctx context.Context, tx pgx.Tx, simulation replay.Replay, table *state.Table, without []string,
	mostKeys int,
) (found replay.OfRepairs, err error) {
	err = tx.QueryRow(ctx, untoldRowsSQL(table), pgx.StrictNamedArgs{
		"simulation": simulation.ID, "handler": simulation.Handler, "without": without, "most": mostKeys,
		"tables": table.Tables(), "checked_columns": table.UsedColumns(),
	}).Scan(&found.Count, &found.Repairs, &found.Keys)
	if err != nil {
		return found, fmt.Errorf("rows of %s that a repair may have written: %w", simulation.ID, err)
	}
	return found, nil
}
