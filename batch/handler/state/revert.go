package state

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// foreignKey is a foreign key that points to the table.
type foreignKey struct {
	// Table is the referring table, quoted for SQL.
	Table string
	// Self says that the table refers to itself.
	Self bool
	// Match is the condition under which the row "r" refers to the row "stored".
	Match string
	// Columns are the columns of the handler's table to which the key refers.
	Columns []string
	// Cascades says that a deletion changes the referring rows.
	Cascades bool
	// Detaches says that an update sets their columns to null or to the default.
	Detaches bool
	// Readable says that this role sees all referring rows.
	Readable bool
}

const referencesSQL = `
	select foreign_key.conrelid::regclass::text as table, foreign_key.conrelid = foreign_key.confrelid as self,
		paired.match, paired.columns,
		foreign_key.confdeltype in ('c', 'n', 'd') as cascades, foreign_key.confupdtype in ('n', 'd') as detaches,
		paired.readable and has_schema_privilege(foreign_key.connamespace, 'usage')
		and not row_security_active(foreign_key.conrelid) as readable
	from pg_constraint foreign_key
	cross join lateral (
		select string_agg(format('r.%I = stored.%I', from_column.attname, to_column.attname), ' and ') as match,
			array_agg(to_column.attname::text) as columns,
			bool_and(has_column_privilege(from_column.attrelid, from_column.attnum, 'select')) as readable
		from unnest(foreign_key.conkey, foreign_key.confkey) pair(de, para)
		join pg_attribute from_column on from_column.attrelid = foreign_key.conrelid and from_column.attnum = pair.de
		join pg_attribute to_column on to_column.attrelid = foreign_key.confrelid
			and to_column.attnum = pair.para) paired
	where foreign_key.contype = 'f' and foreign_key.conparentid = 0
		and (foreign_key.confrelid = to_regclass(@table)
			or foreign_key.confrelid in (select relid from pg_partition_tree(to_regclass(@table))))
	order by foreign_key.oid`

// readReferences reads the foreign keys through which a revert could change rows that are not the handler's.
func (t *Table) readReferences(ctx context.Context, q db.Querier, name string) (err error) {
	t.references, err = db.Collect(ctx, q, pgx.RowToStructByName[foreignKey], referencesSQL,
		pgx.StrictNamedArgs{"table": name})
	if err != nil {
		return fmt.Errorf("foreign keys to %s: %w", name, err)
	}
	return nil
}

// isTiedBy reports whether a foreign key leads from the rows of the child to their parent.
func (c *Child) isTiedBy(reference foreignKey) bool {
	parentKey := c.parent.keyColumns()
	for i, own := range c.keyColumns() {
		if !slices.Contains(strings.Split(reference.Match, " and "), "r."+own.Quoted+" = stored."+parentKey[i].Quoted) {
			return false
		}
	}
	return reference.Table == c.Name
}

// HiddenReferrer returns a table that a revert could change through a foreign key, and that this role cannot read
// completely, or "" if there is none. deletes says that the revert deletes rows.
func (t *Table) HiddenReferrer(deletes bool) string {
	for _, c := range t.Children {
		if hidden := c.HiddenReferrer(true); hidden != "" {
			return hidden
		}
	}
	for _, reference := range t.references {
		isCascaded := deletes && reference.Cascades
		mayBeChanged := isCascaded || t.detachCondition(reference) != ""
		if !reference.Readable && mayBeChanged {
			return reference.Table
		}
	}
	return ""
}

// CascadesWithin reports whether deleting a row may delete or change another row of the same table.
func (t *Table) CascadesWithin() bool {
	return slices.ContainsFunc(t.references, func(r foreignKey) bool { return r.Self && r.Cascades })
}

// detachCondition returns the condition under which restoring "stored" from "wanted" would detach referring rows. It
// returns "" if that never happens.
func (t *Table) detachCondition(reference foreignKey) string {
	var changes []string
	for i, c := range t.Columns {
		if reference.Detaches && c.child == nil && slices.Contains(reference.Columns, c.Name) {
			changes = append(changes, fmt.Sprintf("%s is distinct from wanted.v%d", c.storedValue("stored"), i+1))
		}
	}
	return strings.Join(changes, " or ")
}

// Rest returns the unmapped columns of a row as an object; null if the table has none.
func (t *Table) Rest(row string) string {
	if len(t.unmapped) == 0 {
		return "null::jsonb"
	}
	return "(select " + teamsql.OwnJSON + "(o.*) from (select " + t.Unmapped(row + ".")[len(", "):] + ") o)"
}

// Unmapped returns the columns that the handler does not write, each after a comma and a prefix.
func (t *Table) Unmapped(prefix string) string {
	var sql strings.Builder
	for _, a := range t.unmapped {
		sql.WriteString(", " + prefix + a.Quoted)
	}
	return sql.String()
}

// revertTemplate is the value of the templates of a revert.
type revertTemplate struct {
	*Table
	// Some says that the statement reverts only the given keys.
	Some bool
}

// literalDefault matches a default that is a literal.
var literalDefault = lazy.Regexp(`^('([^']|'')*'::[^(']+|[0-9.]+|true|false)$`)

// Deletable returns the conditions under which nobody has added anything to a row "stored" that the apply created. A
// column of which the apply kept no value is compared with its default, unless that varies.
func (t revertTemplate) Deletable() string {
	var sql strings.Builder
	for _, attribute := range t.unmapped {
		now := "coalesce(" + teamsql.OwnJSON + "(stored." + attribute.Quoted + "), 'null')"
		initial := "'null'"
		if literalDefault().MatchString(attribute.Initial) {
			initial = teamsql.OwnJSON + "((" + attribute.Initial + ")::" + attribute.Type + ")"
		} else if attribute.Default {
			initial = now
		}
		fmt.Fprintf(&sql, " and %s = coalesce(wanted.resto -> %s, %s)", now, quoteLiteral(attribute.Name), initial)
	}
	for _, reference := range t.references {
		if reference.Self {
			reference.Match += fmt.Sprintf(" and (%s) <> (%s)", t.keyOfRow("r"), t.keyOfRow("stored"))
		}
		if reference.Readable {
			fmt.Fprintf(&sql, " and not exists (select from %s r where %s)", reference.Table, reference.Match)
		}
	}
	return sql.String()
}

// Restorable returns the conditions under which restoring a row "stored" detaches no other row.
func (t revertTemplate) Restorable() string {
	var sql strings.Builder
	for _, r := range t.references {
		if changes := t.detachCondition(r); changes != "" {
			fmt.Fprintf(&sql, " and not exists (select from %s r where %s and (%s))", r.Table, r.Match, changes)
		}
	}
	return sql.String()
}

// Exposed returns the condition under which a new reference to a row "stored" would be lost in its revert. It returns
// "" if that never happens.
func (t revertTemplate) Exposed() string {
	if len(t.references)+len(t.Children) == 0 {
		return ""
	}
	exposed := "wanted.antes_versao is null"
	for _, r := range t.references {
		if changes := t.detachCondition(r); changes != "" {
			exposed += " or " + changes
		}
	}
	return exposed
}

// Kept returns the unmapped values of a deleted row "wanted", each after a comma. A column added since has its default.
func (t revertTemplate) Kept() string {
	var sql strings.Builder
	for _, attribute := range t.unmapped {
		value := fmt.Sprintf("(select o.%s from jsonb_to_record(wanted.resto) o(%[1]s %s))", attribute.Quoted,
			attribute.Type)
		if attribute.Initial != "" {
			value = fmt.Sprintf("case when wanted.resto ? %s then %s else (%s)::%s end", quoteLiteral(attribute.Name),
				value, attribute.Initial, attribute.Type)
		}
		sql.WriteString(", " + value)
	}
	return sql.String()
}

// revertSQL restores each row that still is as the apply left it to what the apply found. It looks at a row again once
// it has locked it. Revertible also keeps others from referring to the rows that the revert would delete, or detach
// from their referrers. A count that is never negative makes it take these locks.
const revertSQL = `
{{define "before"}}
	diff.pedido_id as pedido, diff.antes_versao,
	diff.resto,{{if .Children}} diff.antes_estado, diff.depois_estado,{{end}}
	{{if .Integer}}diff.antes as v1{{else}}{{.FromImage "diff.antes_estado"}}{{end}}
{{- end}}

{{- /* The subquery hides the number of keys. The planner then takes them for few, and looks each one up; for many it
would read the whole table in each batch. */ -}}
{{define "images"}}
	{{- if .Some}}unnest((select @only_keys::text[])) listed(pedido) cross join lateral (
		select * from reprocessamento_diff where execucao_id = @replay and pedido_id = listed.pedido offset 0) diff
	{{- else}}(select * from reprocessamento_diff where execucao_id = @replay) diff{{end}}
{{- end}}

{{define "ours"}}
	with nossas as materialized (
		select stored.chave, {{template "before" .}}
		from {{template "images" .}}
		cross join lateral (
			select {{.KeyOf "stored"}} as chave from {{relation .Schema .Name}} stored
			where {{.MatchEvent "stored" "diff.pedido_id"}} and stored.{{.Version}} = diff.depois_versao
				{{- if .Integer}} and {{.Stored "stored"}} = diff.depois and diff.depois_estado is null
				{{- else}} and {{.ImageStored "stored"}} = diff.depois_estado{{end}}
			offset 0 ` + lockToUpdate + `) stored
		where (diff.antes, diff.antes_estado, diff.antes_versao)
			is distinct from (diff.depois, diff.depois_estado, diff.depois_versao)
	), ausentes as materialized (
		select {{.Cast "diff.pedido_id"}} as chave, {{template "before" .}}
		from {{template "images" .}}
		where diff.depois_estado = 'null' and diff.depois_versao = {{.Tombstone "diff.pedido_id"}}
			and not exists (select from {{relation .Schema .Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0)
	)
{{- end}}

{{define "Revertible"}}
	{{- template "ours" .}}
	select pedido from nossas wanted where 0 <= 0
	{{- with .Exposed}} + (select count(*) from (
		select from {{relation $.Schema $.Name}} stored
		where {{$.Match "stored" "wanted.chave"}} and ({{.}}) ` + lockToDelete + `) stored)
	{{- end}}
	{{- range .EachChild true}}{{if .Referenced}} + (select count(*) from (
		{{.Surplus $.Former}} for update of stored ` + waitMarker + `) stored)
	{{- end}}{{end}}
	union all select pedido from ausentes
{{- end}}

{{define "Revert"}}
	{{- template "ours" .}}, restauradas as (
		update {{.Name}} stored
		set {{.Restore "wanted"}},
			{{.Version}} = wanted.antes_versao{{if .Touched}}, {{.Touched}} = {{touchedNow $}}{{end}}
		from nossas wanted where {{.Match "stored" "wanted.chave"}} and wanted.antes_versao is not null {{.Restorable}}
			{{- template "removable" .}}
		returning wanted.*
	), apagadas as (
		delete from {{.Name}} stored using nossas wanted
		where {{.Match "stored" "wanted.chave"}} and wanted.antes_versao is null {{.Deletable}}
			{{- template "removable" .}}
		returning wanted.*
	), recriadas as (
		insert into {{.Name}} as stored ({{.KeyNames}}, {{.Names}},
			{{.Version}}{{if .Touched}}, {{.Touched}}{{end}}{{.Unmapped ""}})
		overriding system value
		select {{.KeyValues "wanted.chave"}}, {{.Own "wanted"}},
			wanted.antes_versao{{if .Touched}}, {{touchedNow $}}{{end}}{{.Kept}} from ausentes wanted
		returning {{.KeyOf "stored"}} as chave
	), todas as materialized (
		select wanted.*, true as voltou from apagadas wanted
		union all select wanted.*, true from restauradas wanted
		union all select wanted.*, recreated.chave is not null from ausentes wanted
		full join recriadas recreated on recreated.chave = wanted.chave
	)
	{{- if .Children}}, pais as materialized (
		select chave, resto, depois_estado as antes, {{.Former}} as depois from todas wanted where voltou
	){{template "children back" .}}
	{{- end}}
	select {{if or .Some .Prefix}}pedido{{else}}chave{{end}} as {{.Key}} from todas where voltou
	{{- if .Children}} and {{template "whole or fail"}}{{end}}
{{- end}}`
