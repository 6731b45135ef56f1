package table

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// partsSQL finds what the relation $1 is made of: the relations under a view, partitions, and the sequences of their
// columns named $2. Of a view that renames the column it finds all their sequences.
const partsSQL = `
	with recursive parts(oid) as (
		select to_regclass($1)::oid
		union
		select n.oid from parts p cross join lateral (
			select inhrelid from pg_inherits where inhparent = p.oid
			union all
			select d.refobjid from pg_rewrite w join pg_depend d on d.classid = 'pg_rewrite'::regclass and d.objid = w.oid
			where w.ev_class = p.oid and d.refclassid = 'pg_class'::regclass) n(oid)),
	fields as (
		select a.attrelid, a.attnum, a.attname from pg_attribute a join pg_class c on c.oid = a.attrelid
		where a.attrelid = any(array(table parts)) and c.relkind <> 'v' and a.attnum > 0),
	sequences as (
		select distinct s.* from fields f cross join lateral (
			select objid from pg_depend
			where refclassid = 'pg_class'::regclass and refobjid = f.attrelid and refobjsubid = f.attnum and classid = refclassid
			union all
			select d.refobjid from pg_attrdef x join pg_depend d on d.classid = 'pg_attrdef'::regclass and d.objid = x.oid
			where x.adrelid = f.attrelid and x.adnum = f.attnum) n(oid)
		join pg_sequence s on s.seqrelid = n.oid
		where f.attname = $2::text or not exists (select from fields where attname = $2::text))`

const describeSQL = partsSQL + `
	select c.oid::regclass::text as name, c.relkind in ('r', 'p') as plain, c.oid::text as oid,
		coalesce(a.atttypid::regtype::text, '') as type, c.reltuples::bigint as estimate,
		exists (select from pg_index i where i.indrelid = c.oid and i.indisunique and i.indisvalid and i.indnkeyatts = 1
			and i.indkey[0] = a.attnum and i.indpred is null) as unique,
		exists (select from fields f join pg_index i on i.indrelid = f.attrelid and i.indkey[0] = f.attnum
			where i.indisvalid and i.indpred is null
				and (f.attname = $2::text or not exists (select from fields where attname = $2::text))) as indexed,
		(select bool_or(case when relkind = 'v' then pg_get_viewdef(oid) ~ '\m(WHERE|JOIN|DISTINCT|GROUP|LIMIT)\M' end)
			is true from pg_class where oid = any(array(table parts))) as filtered,
		not exists (select from fields where attname = $2::text) as computed,
		exists (select from sequences s join pg_depend d on d.refclassid = 'pg_class'::regclass and d.refobjid = s.seqrelid
			join pg_attrdef x on d.classid = 'pg_attrdef'::regclass and x.oid = d.objid
			where x.adrelid <> all(array(table parts))) as shared,
		not exists (table sequences) as unnumbered,
		exists (select from pg_sequence s where (seqincrement > 1 or seqcache > 1) and not exists (
			select from pg_depend where classid = 'pg_class'::regclass and objid = s.seqrelid and refobjsubid > 0)) as blocks,
		(select sum(pg_stat_get_tuples_deleted(oid))::bigint from parts) as deleted,
		(select md5(coalesce(string_agg(pg_relation_filenode(oid)::text, ' ' order by oid), '')) from parts) as files,
		(select bool_or(relkind in ('f', 'm')) or bool_and(relkind = 'v') from pg_class
			where oid = any(array(table parts))) as opaque,
		pg_is_in_recovery() as standby, has_function_privilege('pg_control_system()', 'execute') as controls,
		(select min(seqrelid::regclass::text) from sequences
			where seqcache > 1 or seqincrement <> 1 or seqcycle) as unordered,
		(select min(seqrelid::regclass::text) filter (where has_sequence_privilege(seqrelid, 'select'))
			from sequences having count(*) = 1) as sequence,
		array(table parts union select seqrelid from sequences
			union select seqrelid from pg_sequence where not exists (table sequences))::text as locks
	from pg_class c left join pg_attribute a on a.attrelid = c.oid and a.attname = $2::text and a.attnum > 0
	where c.oid = to_regclass($1)`

const systemSQL = `select system_identifier::text from pg_control_system()`

// relation is what the catalogue says of the table.
type relation struct {
	Name, OID, Type string
	Plain, Unique   bool
	Indexed         bool  // by the column
	Filtered        bool  // a view that may leave rows out
	Computed        bool  // a view gives the column its name, and perhaps its value
	Shared          bool  // other tables take numbers from its sequence
	Unnumbered      bool  // the column has no sequence
	Blocks          bool  // a sequence of no column gives several numbers at once, as Hibernate's do
	Estimate        int64 // of its rows
	Deleted         int64 // rows, by the server's statistics

	Files string // a digest that changes with a truncation, and with the partitions

	Opaque, Standby bool    // its writers cannot be seen
	Controls        bool    // the role may read the server's identifier
	Unordered       *string // a sequence whose numbers are not used in their order
	Sequence        *string // of a table's column, if the role may read it
	Locks           string  // the relations that a writer locks; all sequences if the column names none

	column, identity string
}

func (l Log) describe(ctx context.Context, tx pgx.Tx) (relation, error) {
	t, err := db.One[relation](ctx, tx, describeSQL, l.Table, l.Column)
	if db.IsNoRows(err) {
		return t, bilingual.Errorf("there is no table or view %s; name it with its schema",
			"não existe tabela nem view %s; indique também o schema", l.Table).Because(record.ErrUsage)
	}
	if err == nil && t.Controls {
		err = tx.QueryRow(ctx, systemSQL).Scan(&t.identity)
	}
	if err != nil {
		return t, err
	}
	t.column = "t." + pgx.Identifier{l.Column}.Sanitize()
	if t.Plain {
		t.identity += "/" + t.OID // a view may be defined anew
	}
	if why := l.unfit(t); why != nil {
		return t, why.Because(record.ErrUsage)
	}
	return t, nil
}

func (l Log) unfit(t relation) *bilingual.Error {
	switch {
	case t.timed() && (l.Ordinary || !t.dated()): // a date cannot sort the events of a key, but a row has only one
	case t.Type == "":
		return bilingual.Errorf("%s has no column %s", "%s não tem a coluna %s", t.Name, l.Column)
	case t.Type != "bigint" && t.Type != "integer" && t.Type != "smallint":
		return bilingual.Errorf("the cursor %s is of type %s; it must be an integer or a timestamp",
			"o cursor %s é do tipo %s; precisa ser um inteiro ou um timestamp", l.Column, t.Type)
	case l.Overlap != 0:
		return bilingual.Errorf("overlap is for a time column, and %s is a number",
			"overlap é para uma coluna de horário, e %s é um número", l.Column)
	case t.Standby:
		return bilingual.New("a standby does not show the transactions that write the table; connect to the primary",
			"um standby não mostra as transações que gravam na tabela; conecte ao primário")
	case t.Opaque:
		return bilingual.Errorf(
			"the rows of %s come from a foreign table, a materialized view or a function, whose writers cannot be seen; "+
				"read the table under it",
			"as linhas de %s vêm de uma tabela externa, uma view materializada ou uma função, e não se vê quem as grava; "+
				"leia a tabela que está por baixo", t.Name)
	case t.Unordered != nil:
		return bilingual.Errorf(
			"sequence %s does not give its numbers one after the other, so rows would be missed: it needs cache 1, increment 1 and "+
				"no cycle; or take a time column as the cursor",
			"a sequência %s não dá os números em ordem, e linhas seriam perdidas: ela precisa de cache 1, increment 1 e "+
				"no cycle; ou use uma coluna de horário como cursor", *t.Unordered)
	}
	return nil
}

// counted reports whether each number of the sequence is meant for a row that the reader would see.
func (t relation) counted() bool { return t.Sequence != nil && !t.Filtered && !t.Computed && !t.Shared }

func (t relation) timed() bool {
	return strings.HasPrefix(t.Type, "timestamp with") && !strings.HasSuffix(t.Type, "]") || t.dated()
}

func (t relation) dated() bool { return t.Type == "date" }

// sql puts the table's names into a statement.
func (t relation) sql(statement string) string {
	number, kind, valid, void, tie := t.column+"::bigint", "bigint", " is not null", " is null", "0"
	if t.timed() {
		number, kind = "(extract(epoch from "+t.column+") * 1000000)::bigint", t.Type
		valid = " > '-infinity' and " + t.column + " < 'infinity'"
		void += " or " + t.column + " in ('-infinity', 'infinity')"
	}
	if t.Plain && !t.Unique {
		tie = "t.ctid" // as near as it gets to the order of insertion
	}
	return strings.NewReplacer("TABLE", t.Name+" t", "COLUMN", t.column, "NUMBER", number, "TYPE", kind,
		"VALID", t.column+valid, "VOID", t.column+void, "TIE", tie).Replace(statement)
}

// text writes a value of the column.
func (t relation) text(n int64) string {
	switch {
	case !t.timed():
		return strconv.FormatInt(n, 10)
	case n == start:
		return "-infinity"
	}
	return time.UnixMicro(n).UTC().Format(time.RFC3339Nano)
}
