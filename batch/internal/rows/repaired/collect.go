// Package repaired knows which rows of a handler's table a repair file has written, so that no replay takes that back
// unasked.
//
// A step notes the numbers of its transaction before it commits. The rows that it has written have one of those as their
// xmin, whatever function or trigger wrote them. [Collect] finds them by that, and stores their keys. It has to come
// soon, because the next update of a row gives it another xmin. The function reparo_autor then says whether a row that
// differs is still as the repair has left it.
//
// # An example
//
// A repair lowers a price from 1,000 to 900, and its row is collected. That night's check finds 900 where the events give
// 1,000, and names the repair. An approval leaves the row alone, until a person keeps it or takes the repair back.
package repaired

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/rows/tablesql"
	"reprise.dev/reprise/batch/state"
)

// MayExistSQL is false on a site where no repair has written beside a handler.
const MayExistSQL = `(exists (select from reparo_escrita) or exists (select from reparo_transacao))`

const (
	// unreadSQL takes the tables' partitions and heirs too, because a statement may name one of those.
	unreadSQL = `
		with recursive family(relation) as (
			select name::regclass::oid from unnest(@tables::text[]) name
			union select inhrelid from pg_inherits join family on inhparent = relation)
		select numero as number, apagou_de && array(table family) as has_deleted from reparo_transacao
		where tabelas && array(table family) and @handler <> all(lida_por)`

	repairOfStepsSQL = `split_part(substring(chaves[1] from '[^:]*$'), '.', 1)`

	storeSQL = `
		on conflict (manipulador, chave) do update
		set (reparo, versao, resumos, escrita_em, reescrita_por)
			= (excluded.reparo, excluded.versao, excluded.resumos, excluded.escrita_em, null)
		where reparo_escrita.escrita_em < excluded.escrita_em`

	// markReadSQL also removes old transactions, whose numbers will be used again one day.
	markReadSQL = `
		with outdated as (
			delete from reparo_transacao where criada_em < now() - interval '30 days' and numero <> all(@numbers::bigint[]))
		update reparo_transacao set lida_por = lida_por || @handler::text where numero = any(@numbers::bigint[])`
)

// collectRowsSQL reads the whole table once, or the rows of the keys if it gets some.
var collectRowsSQL = tablesql.Parse(`
	with step as materialized (
		select unnest(transacoes) as number, `+repairOfStepsSQL+` as repair, criada_em
		from reparo_transacao where numero = any(@numbers::bigint[])
	), written as materialized (
		{{- range $i, $part := .Parts}}{{if $i}} union all{{end}}
		select {{$part.KeyOf "part"}} as chave, step.repair, step.criada_em
		from {{$part.Name}} part join step on step.number = part.xmin::text::bigint where @keys::text[] is null
		union all
		select {{$part.KeyOf "part"}}, step.repair, step.criada_em
		from unnest(@keys::text[]) asked(key), lateral (
			select xmin, * from {{$part.Name}} part where {{$part.Match "part" ($.Cast "asked.key")}} offset 0) part
		join step on step.number = part.xmin::text::bigint
		{{- end}})
	insert into reparo_escrita (manipulador, chave, reparo, versao, resumos, escrita_em)
	select @handler, coalesce({{.ArchivedKey "stored"}}, {{.PlainKey "stored"}}), newest.repair,
		coalesce(stored.{{.Version}}, 0),
		(select jsonb_object_agg(key, hashtextextended(value::text, 0)) from jsonb_each({{.ImageStored "stored"}})),
		newest.criada_em
	from (select distinct on (chave) * from written order by chave, criada_em desc) newest,
		lateral (select * from {{.Name}} stored where {{.Match "stored" "newest.chave"}} offset 0) stored
	order by 2`+storeSQL, nil)

// A deleted row has no xmin. So a missing row counts as deleted by a step that has deleted any, and that has its key.
const (
	namedKeysSQL = `
		select distinct on (named.key) named.key, ` + repairOfStepsSQL + ` as repair, step.numero as number
		from reparo_transacao step, unnest(step.chaves) effect(key),
			lateral (select conteudo from efeito_aplicado where chave = effect.key offset 0) entry,
			jsonb_path_query(entry.conteudo, 'strict $.** ? (@.type() == "string" || @.type() == "number")') value,
			lateral (values (value #>> '{}'), (@prefix::text || (value #>> '{}'))) named(key)
		where step.numero = any(@numbers::bigint[])
			and exists (select from evento_arquivado where pedido_id = named.key offset 0)
		order by named.key, step.numero desc`
	storeDeletedSQL = `
		insert into reparo_escrita (manipulador, chave, reparo, versao, escrita_em)
		select @handler, deleted."Key", deleted."Repair",
			(select max(versao) from evento_arquivado where pedido_id = deleted."Key"), step.criada_em
		from jsonb_to_recordset(@deleted::jsonb) deleted("Key" text, "Repair" text, "Number" bigint)
		join reparo_transacao step on step.numero = deleted."Number"
		order by 2` + storeSQL
)

// Collect stores the keys of the rows that steps have written since its last call. With some keys it looks only at
// those, which spares it a scan of the table, and leaves the rest to a later call.
func Collect(ctx context.Context, tx pgx.Tx, handler string, table *state.Table, keys []string) error {
	if err := collect(ctx, tx, handler, table, keys); err != nil {
		return fmt.Errorf("find the rows of %s that a repair has written: %w", table.Name, err)
	}
	return nil
}

func collect(ctx context.Context, tx pgx.Tx, handler string, table *state.Table, keys []string) error {
	type transaction struct {
		Number     int64
		HasDeleted bool
	}
	unread, err := db.Collect(ctx, tx, pgx.RowToStructByName[transaction], unreadSQL,
		pgx.StrictNamedArgs{"handler": handler, "tables": table.Tables()})
	if err != nil || len(unread) == 0 {
		return err
	}
	var numbers, deleting []int64
	for _, step := range unread {
		numbers = append(numbers, step.Number)
		if step.HasDeleted {
			deleting = append(deleting, step.Number)
		}
	}
	_, err = tx.Exec(ctx, collectRowsSQL(table), pgx.StrictNamedArgs{"handler": handler, "numbers": numbers, "keys": keys})
	if err == nil && len(deleting) > 0 {
		err = collectDeleted(ctx, tx, handler, table, deleting)
	}
	if err == nil && keys == nil {
		_, err = tx.Exec(ctx, markReadSQL, pgx.StrictNamedArgs{"handler": handler, "numbers": numbers})
	}
	return err
}

func collectDeleted(ctx context.Context, tx pgx.Tx, handler string, table *state.Table, numbers []int64) error {
	type namedKey struct {
		Key, Repair string
		Number      int64
	}
	named, err := db.Collect(ctx, tx, pgx.RowToStructByName[namedKey], namedKeysSQL,
		pgx.StrictNamedArgs{"numbers": numbers, "prefix": table.Prefix()})
	if err != nil {
		return err
	}
	named = slices.DeleteFunc(named, func(n namedKey) bool { return table.CheckKey(n.Key) != nil })
	keys := make([]string, len(named))
	for i, n := range named {
		keys[i] = n.Key
	}
	present, err := db.Pairs[string, int64](ctx, tx, table.Versions, keys)
	named = slices.DeleteFunc(named, func(n namedKey) bool {
		_, hasRow := present[n.Key]
		return hasRow
	})
	if err == nil && len(named) > 0 {
		_, err = tx.Exec(ctx, storeDeletedSQL, pgx.StrictNamedArgs{"handler": handler, "deleted": db.JSON(named)})
	}
	return err
}

// IsAmong reports whether some bare names of tables include the table, or one of its child tables.
func IsAmong(table *state.Table, names []string) bool {
	return slices.ContainsFunc(table.Tables(), func(quoted string) bool {
		isIt := func(name string) bool {
			return strings.HasSuffix("."+strings.ReplaceAll(quoted, `"`, ""), "."+name)
		}
		return slices.ContainsFunc(names, isIt)
	})
}
