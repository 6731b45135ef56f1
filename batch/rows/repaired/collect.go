// Package repaired knows which rows of a handler's table a repair file has written, so that no replay takes that back
// unasked.
//
// A step notes the numbers of its transaction before it commits. The rows that it has written have one of those as
// their xmin, whatever function or trigger wrote them, but only until their next update. So [CollectInStep] stores
// their keys before the commit, as far as it can find them quickly. [Collect] scans the table later, for the rest and
// for repairs on a host that knew no handler. The function reparo_autor then says whether a row that differs is still
// as the repair has left it. If both have found fewer rows than a step has written, an approval says so (untold.go).
//
// # An example
//
// A repair lowers a price from 1,000 to 900, and its row is collected. That night's check finds 900 where the events
// give 1,000, and names the repair. An approval leaves the row alone, until a person keeps it or takes the repair back.
package repaired

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
)

// MayExistSQL is false on a site where no repair has written beside a handler.
const MayExistSQL = `(exists (select from reparo_escrita) or exists (select from reparo_transacao))`

const (
	// familySQL takes the tables' partitions and heirs too, because a statement may name one of those.
	familySQL = `
		with recursive family(relation, is_child) as (
			select name::regclass::oid, place > 1 from unnest(@tables::text[]) with ordinality listed(name, place)
			union select inhrelid, is_child from pg_inherits join family on inhparent = relation)`

	// mayWriteCheckedSQL is false for a row of reparo_transacao whose plain update sets only the team's own columns.
	mayWriteCheckedSQL = `(not colunas && @checked_columns::text[]
		and colunas && array(select relname::text from family join pg_class on oid = relation)) is not true`
	// hasDeletedChildrenSQL is true for one that may have taken a child row away from its parent.
	hasDeletedChildrenSQL = `case when colunas && @parent_columns::text[] then tabelas else apagou_de end
		&& array(select relation from family where is_child)`
	// expectedRowsSQL is how many rows of the family such a transaction has inserted or updated.
	expectedRowsSQL = `(
		select coalesce(sum((linhas ->> format('%s.%I', relnamespace::regnamespace, relname))::bigint), 0)::bigint
		from pg_class where oid = any(array(select relation from family)))`

	unreadSQL = familySQL + `,
		step as not materialized (
			select *, @handler <> all(lida_por) as is_unread, ` + repairOfStepsSQL + ` as repair,
				` + mayWriteCheckedSQL + ` as may_write_checked
			from reparo_transacao where tabelas && array(select relation from family))
		-- An update of a key takes a row away from its former one, as a deletion would.
		select numero as number,
			case when colunas && @key_columns::text[] then tabelas else apagou_de end
				&& array(select relation from family where not is_child) as has_deleted,
			` + hasDeletedChildrenSQL + ` as has_deleted_children
		-- An update of the team's own columns is not why a row differs. But it gives the row its xmin, and so may hide
		-- another step of its repair, or an earlier step whose rows are still to be found.
		from step where is_unread and (may_write_checked or repair in (select repair from step where may_write_checked)
			or numero > (select min(numero) from step where may_write_checked and is_unread))`

	// recentStepsSQL never counts fewer within one transaction, because only old steps are removed.
	recentStepsSQL = familySQL + `
		select count(*) from reparo_transacao
		where tabelas && array(select relation from family) and criada_em > now() - interval '1 day'`

	// undoSuffix keeps "take the repair back" from meaning its opposite for a row that an undo has written.
	undoSuffix       = " (undo)"
	repairOfStepsSQL = `split_part(substring(chaves[1] from '[^:]*$'), '.', 1)
		|| case when chaves[1] ~ ':[^:]+[.][^:]+[.]undo$' then '` + undoSuffix + `' else '' end`

	digestsSQL = `(
		select jsonb_object_agg(key, hashtextextended(value::text, 0)) from jsonb_each({{.ImageStored "stored"}}))`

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

// storeWrittenSQL is a template that stores the relation "written", which has keys with their steps.
const storeWrittenSQL = `
	insert into reparo_escrita (manipulador, chave, reparo, versao, resumos, escrita_em)
	select @handler, coalesce({{.ArchivedKey "stored"}}, {{.PlainKey "stored"}}), newest.repair,
		coalesce(stored.{{.Version}}, 0),
		` + digestsSQL + `, newest.criada_em
	from (select distinct on (chave) * from written order by chave, criada_em desc) newest,
		lateral (select * from {{.Name}} stored where {{.Match "stored" "newest.chave"}} offset 0) stored
	order by 2` + storeSQL

// collectRowsSQL reads the whole table once, or the rows of the keys if it gets some. After a whole reading it marks
// the transactions as complete of which it has found all rows.
var collectRowsSQL = state.ParseSQL(familySQL+`, step as materialized (
		select numero, unnest(transacoes) as number, `+repairOfStepsSQL+` as repair, criada_em
		from reparo_transacao where numero = any(@numbers::bigint[])
	), written as materialized (
		{{- range $i, $part := .Parts}}{{if $i}} union all{{end}}
		select {{$part.KeyOf "part"}} as chave, step.*
		from {{$part.Name}} part join step on step.number = part.xmin::text::bigint where @keys::text[] is null
		union all
		select {{$part.KeyOf "part"}}, step.*
		from unnest(@keys::text[]) asked(key), lateral (
			select xmin, * from {{$part.Name}} part where {{$part.Match "part" ($.Cast "asked.key")}} offset 0) part
		join step on step.number = part.xmin::text::bigint
		{{- end}}
	), stored as (`+storeWrittenSQL+`)
	update reparo_transacao noted set completa_para = completa_para || @handler::text
	from (select numero, count(*) as rows from written group by numero) found
	where @keys::text[] is null and noted.numero = found.numero and @handler <> all(completa_para)
		and found.rows >= `+expectedRowsSQL, nil)

// storeNamedSQL stores the rows that steps have named, by key with the number of each one's transaction.
var storeNamedSQL = state.ParseSQL(`
	insert into reparo_escrita (manipulador, chave, reparo, versao, resumos, escrita_em)
	select @handler, named.key, `+repairOfStepsSQL+`,
		coalesce(stored.{{.Version}}, (select max(versao) from evento_arquivado where pedido_id = named.key)),
		`+digestsSQL+`, step.criada_em
	from jsonb_each_text(@named::jsonb) named
	join reparo_transacao step on step.numero = named.value::bigint
	left join lateral (select * from {{.Name}} stored where {{.MatchEvent "stored" "named.key"}} offset 0) stored on true
	order by 2`+storeSQL, nil)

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
		Number                         int64
		HasDeleted, HasDeletedChildren bool
	}
	keyColumns, _ := table.KeyParts()
	unread, err := db.Collect(ctx, tx, pgx.RowToStructByName[transaction], unreadSQL, pgx.StrictNamedArgs{
		"handler": handler, "tables": table.Tables(), "checked_columns": table.UsedColumns(),
		"key_columns": keyColumns, "parent_columns": parentColumnsOf(table),
	})
	if err != nil || len(unread) == 0 {
		return err
	}
	var numbers, deleting, deletingChildren []int64
	for _, step := range unread {
		numbers = append(numbers, step.Number)
		if step.HasDeleted {
			deleting = append(deleting, step.Number)
		}
		if step.HasDeletedChildren {
			deletingChildren = append(deletingChildren, step.Number)
		}
	}
	storeNamed := func(transactions []int64, wantsRow bool) error {
		if len(transactions) == 0 {
			return nil
		}
		named, err := findNamedKeys(ctx, tx, table, transactions, wantsRow)
		if err == nil {
			_, err = tx.Exec(ctx, storeNamedSQL(table), pgx.StrictNamedArgs{"handler": handler, "named": db.JSON(named)})
		}
		return err
	}
	_, err = tx.Exec(ctx, collectRowsSQL(table), pgx.StrictNamedArgs{
		"handler": handler, "numbers": numbers, "keys": keys, "tables": table.Tables(),
	})
	if err == nil {
		err = storeNamed(deleting, false)
	}
	if err == nil {
		err = storeNamed(deletingChildren, true)
	}
	if err == nil && keys == nil {
		_, err = tx.Exec(ctx, markReadSQL, pgx.StrictNamedArgs{"handler": handler, "numbers": numbers})
	}
	return err
}

func parentColumnsOf(table *state.Table) (all []string) {
	for _, child := range table.Children {
		columns, _ := child.KeyParts()
		all = append(all, columns...)
	}
	return all
}

// CountRecentSteps counts the transactions of steps that have lately written a table. A transaction that gets two
// different counts knows that a step has committed in between.
func CountRecentSteps(ctx context.Context, tx pgx.Tx, table *state.Table) (count int64, err error) {
	err = tx.QueryRow(ctx, recentStepsSQL, pgx.StrictNamedArgs{"tables": table.Tables()}).Scan(&count)
	return count, err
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
