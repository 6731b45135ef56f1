package binding

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// The ledger stores the content of an effect. For a statement that is only half of what was done, because its text
// decides what the content means. An apply runs the text in its stored configuration. A sweep or a resend may run
// another one in the apply's name, so it records that text for each effect.

const noteStatementsSQL = `
	insert into efeito_vinculo (chave, execucao_id, comando)
	select key, @execution, statement from unnest(@keys::text[], @kinds::text[]) effect(key, kind),
		efeito_comando(@meanings::jsonb -> @handler::text, kind) statement
	where statement is not null order by key
	on conflict (chave) do update set execucao_id = excluded.execucao_id, comando = excluded.comando`

// NoteStatements records the statements that this host is about to run for some effects of another run. keys and kinds
// describe the effects, and meanings is the host's configuration as JSON.
func NoteStatements(ctx context.Context, pool *pgxpool.Pool, execution, handler string, keys, kinds []string,
	meanings any,
) error {
	_, err := pool.Exec(ctx, noteStatementsSQL, pgx.StrictNamedArgs{
		"execution": execution, "handler": handler, "keys": keys, "kinds": kinds, "meanings": meanings,
	})
	if err != nil {
		return fmt.Errorf("record the statements for effects of %s: %w", execution, err)
	}
	return nil
}

// restatedKindsSQL lists the kinds that this host sends, and that an apply or a sweep has run with another statement.
// Nearly always there are none, and the scope need not be read.
const restatedKindsSQL = `
	select kind from unnest(@kinds::text[]) kind, efeito_comando(@meanings::jsonb -> @handler::text, kind) current
	where @meanings::jsonb -> @handler::text ->> ('effects.' || kind || '.mode') = 'aplicar' and (
		exists (select from reprocessamento apply, efeito_comando(apply.significado, kind) former
			where apply.modo = 'aplicar' and former is not null and former is distinct from current)
		or exists (select from efeito_vinculo bound join efeito_aplicado entry using (chave)
			where bound.comando is not null and entry.tipo_efeito = kind and bound.comando is distinct from current))`

var restatedSQL = `
	select entry.execucao_id as apply, kind, count(*) as effects,
		(array_agg(entry.chave order by entry.chave))[1:20] as keys,
		min(ran.statement) as statement
	from evento_arquivado event, unnest(@kinds::text[]) kind,
	lateral (
		(select * from efeito_aplicado where chave = event.id || ':' || kind offset 0)
		union all
		(select * from efeito_aplicado
		where evento_id = event.id and tipo_efeito = kind and chave <> evento_id || ':' || tipo_efeito offset 0)) entry,
	lateral (select coalesce(
		(select comando from efeito_vinculo where chave = entry.chave and execucao_id = entry.execucao_id),
		(select efeito_comando(significado, kind) from reprocessamento where id = entry.execucao_id)) as statement
		offset 0) ran
	where` + scopesql.HasEvent + ` and entry.desfecho = 'aplicado' and ran.statement is not null
		and ran.statement is distinct from efeito_comando(@meanings::jsonb -> @handler::text, kind)
		and not exists (select from reprocessamento_comando where execucao_id = entry.execucao_id and nota is not null)
		and (event.posicao >= 0 or not reparo_desfeito(event.id, kind))
	group by 1, 2 order by 1, 2`

// Restated returns the effects of a scope that ran under another statement than this host has for their kind, and that
// no person has acknowledged. meanings is the host's configuration as JSON.
func Restated(ctx context.Context, tx pgx.Tx, handler string, rules map[string]record.Rule, scope record.Scope,
	meanings any,
) ([]record.Restated, error) {
	kinds, err := db.Collect(ctx, tx, pgx.RowTo[string], restatedKindsSQL,
		pgx.StrictNamedArgs{"kinds": slices.Collect(maps.Keys(rules)), "handler": handler, "meanings": meanings})
	if err != nil || len(kinds) == 0 {
		return nil, err
	}
	return db.Collect(ctx, tx, pgx.RowToStructByName[record.Restated], restatedSQL,
		scopesql.Args(scope, pgx.StrictNamedArgs{"kinds": kinds, "handler": handler, "meanings": meanings}))
}
