package repair

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// The text of a statement may stay the same while a function that it calls is replaced. So the record of a plan has a
// digest of those functions, and a repair treats a new digest as it treats a new text.

// Functions has, by kind of effect, a digest of the team's functions that its statement calls.
type Functions map[string]string

// calledFunctionsSQL takes every name before a bracket for a call, in the statements and then in the functions found.
// Functions of extensions are left out, because they change with an upgrade and are not the team's.
const calledFunctionsSQL = `
	with recursive reached(kind, name, code) as (
		select key, '' collate "C", value collate "C" from jsonb_each_text(@statements::jsonb)
		union
		select kind, proname::text, coalesce(pg_get_function_sqlbody(called.oid), prosrc)
		from reached, regexp_matches(code, '([[:alpha:]_][[:alnum:]_$]*)"?\s*\(', 'g') call, pg_proc called
		where proname::text in (call[1], lower(call[1])) and pronamespace <> 'pg_catalog'::regnamespace
			and not exists (select from pg_depend where classid = called.tableoid and objid = called.oid and deptype = 'e'))
	select kind, encode(sha256(convert_to(string_agg(name || code, '' order by name, code), 'UTF8')), 'hex')
	from reached where name <> '' group by kind`

// ReadFunctions returns the functions that some statements call now. The statements are given by kind of effect.
func ReadFunctions(ctx context.Context, q db.Querier, statements map[string]string) (Functions, error) {
	if len(statements) == 0 {
		return nil, nil
	}
	functions, err := db.Pairs[string, string](ctx, q, calledFunctionsSQL,
		pgx.StrictNamedArgs{"statements": db.JSON(statements)})
	if err != nil {
		return nil, fmt.Errorf("read the functions that the statements call: %w", err)
	}
	return functions, nil
}

// ChangedKinds returns the kinds whose functions have changed since the plan of this entry was shown.
func (e Entry) ChangedKinds(now Functions) (kinds []string) {
	for kind, digest := range e.Functions {
		if now[kind] != "" && now[kind] != digest {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// ranBySQL lists the effects of some kinds that an apply has carried out, unless a person has acknowledged them. An
// effect is left out if it ran after a plan with today's functions was shown, as a resend may have.
const ranBySQL = `
	select execucao_id as apply, tipo_efeito as kind, count(*) as effects,
		(array_agg(chave order by chave))[1:20] as keys, '' as statement
	from efeito_aplicado entry
	where execucao_id = @apply and tipo_efeito = any(@kinds::text[]) and desfecho = 'aplicado'
		and not exists (select from reprocessamento_comando where execucao_id = @apply and nota is not null)
		and not exists (select from reparo_plano
			where mostrado_em between @shown_at and entry.atualizado_em
				and funcoes ->> tipo_efeito = @now::jsonb ->> tipo_efeito)
	group by 1, 2 order by 2`

// RanOtherFunctions returns the effects of the repair's applies that ran before a function of their statement changed.
func (h History) RanOtherFunctions(ctx context.Context, q db.Querier, now Functions) (
	all []record.Restated, err error,
) {
	for _, entry := range h.Record {
		kinds := entry.ChangedKinds(now)
		if entry.Apply == "" || len(kinds) == 0 {
			continue
		}
		found, err := db.Collect(ctx, q, pgx.RowToStructByName[record.Restated], ranBySQL,
			pgx.StrictNamedArgs{"apply": entry.Apply, "shown_at": entry.ShownAt, "kinds": kinds, "now": db.JSON(now)})
		if err != nil {
			return nil, fmt.Errorf("effects that %s ran with other functions: %w", entry.Apply, err)
		}
		all = append(all, found...)
	}
	return all, nil
}
