package state

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/teamcode/teamsql"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// attribute is a column in the database's catalogue.
type attribute struct {
	Name      string
	Quoted    string // quoted for SQL
	Type      string // with its modifier
	Base      string // the same beneath all domains and arrays
	Arrays    int    // levels of those
	Enum      uint32 // oid of Base if it is an enum, else 0
	NotNull   bool
	Default   bool
	Initial   string // the default, as SQL
	Derived   bool   // computed from other columns
	Generated bool   // computed by the database
	Unique    bool   // has a unique index of its own, usable by "on conflict"
	InUnique  bool   // part of a unique index to which a foreign key could point
	Indexed   bool   // an index begins with it
	Checked   bool   // a check constraint reads it
	Lacks     string // missing permissions of this database role

	NotValidated     bool // it is not null by a constraint that is not validated, so old rows may hold nulls
	Nondeterministic bool // its collation takes different texts for equal
}

type relation struct {
	Name, Schema, Kind string
	MayDelete          bool
	IsAddressable      bool
	HasHeirs           bool
	HidesRows          bool // row-level security applies, and this connection would not be told
}

// relationSQL finds a table by its SQL name.
const relationSQL = `
	select c.oid::regclass::text as name, c.relnamespace::regnamespace::text as schema, c.relkind::text as kind,
		has_table_privilege(c.oid, 'delete') as may_delete, ` + isAddressableSQL + ` as is_addressable,
		c.relkind = 'r' and exists (select from pg_inherits where inhparent = c.oid) as has_heirs,
		row_security_active(c.oid) and current_setting('row_security') = 'on' as hides_rows
	from pg_class c where c.oid = to_regclass($1)`

// alikeSQL returns, as SQL writes them, the tables whose name differs only in schema, case or quotes.
const alikeSQL = `
	select c.oid::regclass::text from pg_class c
	where c.relkind in ('r', 'p') and lower(c.relname) = lower(regexp_replace(replace($1, '"', ''), '^.*\.', ''))
	order by 1 limit 5`

const attributesSQL = `
	select a.attname::text as name, quote_ident(a.attname) as quoted, format_type(a.atttypid, a.atttypmod) as type,
		case when y.typname = 'citext' then 'citext' else format_type(b.type, b.modifier) end as base, b.arrays,
		case when y.typtype = 'e' then y.oid else 0 end as enum, a.attnotnull or b.not_null as not_null,
		exists (select from pg_constraint k
			where k.conrelid = a.attrelid and k.contype = 'n' and k.conkey[1] = a.attnum
				and not k.convalidated) as not_validated,
		exists (select from pg_collation o
			where o.oid = a.attcollation and not o.collisdeterministic) as nondeterministic,
		a.atthasdef or a.attidentity <> '' or b.has_default as default,
		a.attgenerated <> '' or a.attidentity = 'a' as generated, a.attgenerated <> '' as derived,
		coalesce((select pg_get_expr(d.adbin, d.adrelid) from pg_attrdef d
			where d.adrelid = a.attrelid and d.adnum = a.attnum), '') as initial,
		exists (select from pg_index i
			where i.indrelid = a.attrelid and i.indisunique and i.indimmediate and i.indisvalid and i.indpred is null
				and i.indexprs is null and i.indnkeyatts = 1 and i.indkey[0] = a.attnum) as unique,
		exists (select from pg_index i
			where i.indrelid = a.attrelid and i.indisunique and i.indpred is null and i.indexprs is null
				and a.attnum = any((i.indkey::int2[])[0:i.indnkeyatts - 1])) as in_unique,
		exists (select from pg_index i
			where i.indrelid = a.attrelid and i.indisvalid and i.indpred is null and i.indkey[0] = a.attnum) as indexed,
		exists (select from pg_constraint k
			where k.conrelid = a.attrelid and k.contype = 'c' and a.attnum = any(k.conkey)) as checked,
		concat_ws(', ', case when not has_column_privilege(a.attrelid, a.attnum, 'select') then 'select' end,
			case when not has_column_privilege(a.attrelid, a.attnum, 'insert') then 'insert' end,
			case when not has_column_privilege(a.attrelid, a.attnum, 'update') then 'update' end) as lacks
	from pg_attribute a
	cross join lateral (
		with recursive b(type, modifier, arrays, not_null, has_default, depth) as (
			select a.atttypid, a.atttypmod, 0, false, false, 0
			union all
			select case when y.typtype = 'd' then y.typbasetype else y.typelem end,
				case when y.typtype = 'd' then y.typtypmod else b.modifier end, b.arrays + (y.typtype <> 'd')::int,
				b.not_null or b.arrays = 0 and y.typnotnull, b.has_default or b.arrays = 0 and y.typdefault is not null,
				b.depth + 1
			from b join pg_type y on y.oid = b.type where y.typtype = 'd' or y.typcategory = 'A')
		select * from b order by depth desc limit 1) b
	join pg_type y on y.oid = b.type
	where a.attrelid = to_regclass($1) and a.attnum > 0 and not a.attisdropped order by a.attnum`

// Read compares the description of a handler's table with the database, and generates its statements. All mismatches
// are returned as one error with both sides of each.
func Read(ctx context.Context, q db.Querier, handler string, described replay.Table) (*Table, error) {
	t := Table{described: described, measure: -1}
	if err := t.readDefinition(ctx, q); err != nil {
		return nil, err
	}
	found, attributes, err := findTable(ctx, q, handler, described.Name)
	if err != nil {
		return nil, err
	}
	if t.indexes, err = readIndexes(ctx, q, found.Name); err != nil {
		return nil, err
	}
	t.Name, t.Schema, t.isAddressable = found.Name, found.Schema, found.IsAddressable
	t.hasHeirs = found.HasHeirs
	if wrong := t.fit(described, attributes); len(wrong) > 0 {
		return nil, misfit(handler, described.Name, wrong...)
	}
	if err := t.readChildren(ctx, q, handler); err != nil {
		return nil, err
	}
	if t.Integer() {
		t.measure = 0
	}
	if described.Snapshot != nil {
		if t.Snapshot, err = t.readSnapshot(ctx, q, handler, *described.Snapshot); err != nil {
			return nil, err
		}
	}
	if err := t.readReferences(ctx, q); err != nil {
		return nil, err
	}
	if err := t.ReadLabels(ctx, q); err != nil {
		return nil, err
	}
	return &t, t.generate()
}

// findTable finds a handler's table and its columns.
func findTable(ctx context.Context, q db.Querier, handler, name string) (found relation, columns []attribute,
	err error,
) {
	found, err = db.One[relation](ctx, q, relationSQL, name)
	switch {
	case db.IsNoRows(err) || isBadName(err):
		alike, err := db.Collect(ctx, q, pgx.RowTo[string], alikeSQL, name)
		if err != nil {
			return found, nil, fmt.Errorf("tables like %s: %w", name, err)
		}
		return found, nil, misfit(handler, name, message.NoTable(alike))
	case err != nil:
		return found, nil, fmt.Errorf("state of handler %s in table %s: %w", handler, name, err)
	case found.Kind != "r" && found.Kind != "p":
		return found, nil, misfit(handler, name, message.NotTable())
	case found.HidesRows:
		return found, nil, misfit(handler, name, message.Of(teamsql.ErrHiddenRows))
	}
	columns, err = db.Collect(ctx, q, pgx.RowToStructByName[attribute], attributesSQL, name)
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

func misfit(handler, table string, wrong ...message.Message) error {
	return message.Refuse(message.StateMisfit(handler, table, wrong), replay.ErrUsage)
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
	return message.Refuse(message.StateMisfit(handler, table, lacks), replay.ErrNotAllowed)
}

// mostColumns is the number of values from which SQL can build an object.
const mostColumns = 50

// column is a described column with its type in the database.
type column struct {
	attribute
	kind   kind
	source string // path in the handler's result
	child  *Child // it is no column, but the list of these rows
}

// holdsNoNull reports whether no stored row has a null in the column.
func (c column) holdsNoNull() bool { return c.NotNull && !c.NotValidated }

// read returns the value of a stored row, in the type in which it is compared.
func (c column) read(row string) string {
	switch {
	case c.child != nil:
		return c.child.storedList(row)
	case c.Nondeterministic:
		return "(" + row + "." + c.Quoted + "::" + c.kind.whole + ` collate "C")`
	case c.Type != c.kind.whole:
		return row + "." + c.Quoted + "::" + c.kind.whole
	}
	return row + "." + c.Quoted
}

// cast reads the value from a JSON array, or from an object if member is quoted.
func (c column) cast(json, member string) string {
	if c.child != nil {
		return c.child.givenList(json + " -> " + member)
	}
	return c.kind.cast(json, member)
}

func (c column) String() string { return c.Quoted }

// list joins a text for each value of a state.
func (t *Table) list(say func(i int, c column) string) string { return join(t.Columns, say) }

// own is [Table.list] without the lists of child rows, which come last.
func (t *Table) own(say func(i int, c column) string) string {
	return join(t.Columns[:len(t.Columns)-len(t.Children)], say)
}

func join(columns []column, say func(i int, c column) string) string {
	parts := make([]string, len(columns))
	for i, c := range columns {
		parts[i] = say(i, c)
	}
	return strings.Join(parts, ", ")
}
