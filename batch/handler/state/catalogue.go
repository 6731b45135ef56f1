package state

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// catalogueColumn is a column in the database's catalogue.
type catalogueColumn struct {
	Name string
	// Quoted is the name, quoted for SQL.
	Quoted string
	// Type includes its modifier, as in numeric(12,2).
	Type string
	// Base is the type beneath all domains and arrays.
	Base string
	// Arrays counts the levels of arrays above Base.
	Arrays int
	// Enum is the oid of Base if that is an enum, and otherwise 0.
	Enum    uint32
	NotNull bool
	Default bool
	// Initial is the column's default, as SQL.
	Initial string
	// Derived says that the value is computed from other columns.
	Derived bool
	// Generated says that only the database may set the value.
	Generated bool
	// Unique says that the column has a unique index of its own, which "on conflict" can use.
	Unique bool
	// InUnique says that it is part of a unique index to which a foreign key could point.
	InUnique bool
	// Indexed says that an index begins with it.
	Indexed bool
	// Checked says that a check constraint reads it.
	Checked bool
	// Lacks lists the permissions that this database role does not have on it.
	Lacks string

	// NotValidated says that its not-null constraint is not validated, so old rows may hold nulls.
	NotValidated bool
	// Nondeterministic says that its collation takes different texts for equal.
	Nondeterministic bool
}

// catalogueTable is a table in the database's catalogue.
type catalogueTable struct {
	Name, Schema, Kind string
	MayDelete          bool
	IsAddressable      bool
	HasHeirs           bool
	// HidesRows says that row-level security applies, and that this connection would not be told.
	HidesRows bool
}

// relationSQL finds a table by its SQL name.
const relationSQL = `
	select relation.oid::regclass::text as name, relation.relnamespace::regnamespace::text as schema,
		relation.relkind::text as kind,
		has_table_privilege(relation.oid, 'delete') as may_delete, ` + isAddressableSQL + ` as is_addressable,
		relation.relkind = 'r' and exists (select from pg_inherits where inhparent = relation.oid) as has_heirs,
		row_security_active(relation.oid) and current_setting('row_security') = 'on' as hides_rows
	from pg_class relation where relation.oid = to_regclass(@table)`

// alikeSQL returns, as SQL writes them, the tables whose name differs only in schema, case or quotes.
const alikeSQL = `
	select c.oid::regclass::text from pg_class c
	where c.relkind in ('r', 'p') and lower(c.relname) = lower(regexp_replace(replace($1, '"', ''), '^.*\.', ''))
	order by 1 limit 5`

// attributesSQL describes each column of a table as a [catalogueColumn]. Its recursion unwraps domains and arrays.
const attributesSQL = `
	select field.attname::text as name, quote_ident(field.attname) as quoted,
		format_type(field.atttypid, field.atttypmod) as type,
		case when datatype.typname = 'citext' then 'citext'
			else format_type(unwrapped.type, unwrapped.modifier) end as base, unwrapped.arrays,
		case when datatype.typtype = 'e' then datatype.oid else 0 end as enum,
		field.attnotnull or unwrapped.not_null as not_null,
		exists (select from pg_constraint restriction
			where restriction.conrelid = field.attrelid and restriction.contype = 'n'
				and restriction.conkey[1] = field.attnum and not restriction.convalidated) as not_validated,
		exists (select from pg_collation collator
			where collator.oid = field.attcollation and not collator.collisdeterministic) as nondeterministic,
		field.atthasdef or field.attidentity <> '' or unwrapped.has_default as default,
		field.attgenerated <> '' or field.attidentity = 'a' as generated, field.attgenerated <> '' as derived,
		coalesce((select pg_get_expr(initializer.adbin, initializer.adrelid) from pg_attrdef initializer
			where initializer.adrelid = field.attrelid and initializer.adnum = field.attnum), '') as initial,
		exists (select from pg_index table_index
			where table_index.indrelid = field.attrelid and table_index.indisunique and table_index.indimmediate
				and table_index.indisvalid and table_index.indpred is null
				and table_index.indexprs is null and table_index.indnkeyatts = 1
				and table_index.indkey[0] = field.attnum) as unique,
		exists (select from pg_index table_index
			where table_index.indrelid = field.attrelid and table_index.indisunique and table_index.indpred is null
				and table_index.indexprs is null
				and field.attnum = any((table_index.indkey::int2[])[0:table_index.indnkeyatts - 1])) as in_unique,
		exists (select from pg_index table_index
			where table_index.indrelid = field.attrelid and table_index.indisvalid and table_index.indpred is null
				and table_index.indkey[0] = field.attnum) as indexed,
		exists (select from pg_constraint restriction
			where restriction.conrelid = field.attrelid and restriction.contype = 'c'
				and field.attnum = any(restriction.conkey)) as checked,
		concat_ws(', ', case when not has_column_privilege(field.attrelid, field.attnum, 'select') then 'select' end,
			case when not has_column_privilege(field.attrelid, field.attnum, 'insert') then 'insert' end,
			case when not has_column_privilege(field.attrelid, field.attnum, 'update') then 'update' end) as lacks
	from pg_attribute field
	cross join lateral (
		with recursive unwrapped(type, modifier, arrays, not_null, has_default, depth) as (
			select field.atttypid, field.atttypmod, 0, false, false, 0
			union all
			select case when datatype.typtype = 'd' then datatype.typbasetype else datatype.typelem end,
				case when datatype.typtype = 'd' then datatype.typtypmod else unwrapped.modifier end,
				unwrapped.arrays + (datatype.typtype <> 'd')::int,
				unwrapped.not_null or unwrapped.arrays = 0 and datatype.typnotnull,
				unwrapped.has_default or unwrapped.arrays = 0 and datatype.typdefault is not null,
				unwrapped.depth + 1
			from unwrapped join pg_type datatype on datatype.oid = unwrapped.type
			where datatype.typtype = 'd' or datatype.typcategory = 'A')
		select * from unwrapped order by depth desc limit 1) unwrapped
	join pg_type datatype on datatype.oid = unwrapped.type
	where field.attrelid = to_regclass(@table) and field.attnum > 0 and not field.attisdropped order by field.attnum`

// Read compares the description of a handler's table with the database, and generates its statements. All mismatches
// are returned as one error with both sides of each.
func Read(ctx context.Context, q db.Querier, handler string, described replay.Table) (*Table, error) {
	table := Table{described: described, measure: -1}
	var found catalogueTable
	var attributes []catalogueColumn
	err := roundtrip.Together(ctx, q,
		func(q db.Querier) error { return table.readDefinition(ctx, q) },
		func(q db.Querier) (err error) {
			found, attributes, err = findTable(ctx, q, handler, described.Name)
			return err
		},
		func(q db.Querier) (err error) {
			table.indexes, err = readIndexes(ctx, q, described.Name)
			return err
		},
		func(q db.Querier) error { return table.readReferences(ctx, q, described.Name) })
	if err != nil {
		return nil, err
	}
	table.Name = found.Name
	table.Schema = found.Schema
	table.isAddressable = found.IsAddressable
	table.hasHeirs = found.HasHeirs
	if wrong := table.fitDescription(described, attributes); len(wrong) > 0 {
		return nil, misfitError(handler, described.Name, wrong...)
	}
	if err := table.readChildren(ctx, q, handler); err != nil {
		return nil, err
	}
	if table.Integer() {
		table.measure = 0
	}
	if described.Snapshot != nil {
		table.Snapshot, err = table.readSnapshot(ctx, q, handler, *described.Snapshot)
		if err != nil {
			return nil, err
		}
	}
	// Child rows come and go with their parent, so their foreign key does not count.
	for _, c := range table.Children {
		table.references = slices.DeleteFunc(table.references, c.isTiedBy)
	}
	if err := table.ReadLabels(ctx, q); err != nil {
		return nil, err
	}
	return &table, table.generateStatements()
}

// findTable finds a handler's table and its columns.
func findTable(ctx context.Context, q db.Querier, handler, name string) (found catalogueTable,
	columns []catalogueColumn,
	err error,
) {
	found, err = db.One[catalogueTable](ctx, q, relationSQL, pgx.StrictNamedArgs{"table": name})
	switch {
	case db.IsNoRows(err) || isBadName(err):
		alike, err := db.Collect(ctx, q, pgx.RowTo[string], alikeSQL, name)
		if err != nil {
			return found, nil, fmt.Errorf("tables like %s: %w", name, err)
		}
		return found, nil, misfitError(handler, name, message.NoTable(alike))
	case err != nil:
		return found, nil, fmt.Errorf("state of handler %s in table %s: %w", handler, name, err)
	case found.Kind != "r" && found.Kind != "p":
		return found, nil, misfitError(handler, name, message.NotTable())
	case found.HidesRows:
		return found, nil, misfitError(handler, name, message.Of(teamsql.ErrHiddenRows))
	}
	columns, err = db.Collect(ctx, q, pgx.RowToStructByName[catalogueColumn], attributesSQL,
		pgx.StrictNamedArgs{"table": name})
	if err != nil {
		return found, nil, fmt.Errorf("columns of %s: %w", name, err)
	}
	return found, columns, nil
}

// isBadName reports whether a name is no valid SQL, for instance because it has a space and no quotes.
func isBadName(err error) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && e.Code == pgerrcode.InvalidName
}

// misfitError refuses a table that does not fit its handler's description, with all the reasons.
func misfitError(handler, table string, wrong ...message.Message) error {
	return message.Refuse(message.StateMisfit(handler, table, wrong), record.ErrUsage)
}

// CheckRights refuses a role that cannot write the states. Reading diffs does not need this permission.
func (t *Table) CheckRights(handler string) error {
	wrong := []error{refuseLacks(handler, t.Name, t.lacks), t.CheckSnapshot(handler)}
	for _, c := range t.Children {
		wrong = append(wrong, refuseLacks(handler, c.Name, c.lacks))
	}
	return errors.Join(wrong...)
}

func refuseLacks(handler, table string, lacks []message.Message) error {
	if len(lacks) == 0 {
		return nil
	}
	return message.Refuse(message.StateMisfit(handler, table, lacks), record.ErrNotAllowed)
}
