package state

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/teamcode/teamsql"
)

// reference is a foreign key that points to the table.
type reference struct {
	Table    string   // quoted for SQL
	Self     bool     // from the table itself
	Match    string   // condition on a referring row "r" and a row "c"
	Columns  []string // of the handler's table
	Cascades bool     // a deletion changes the referring rows
	Detaches bool     // an update sets their columns to null or to the default
	Readable bool     // this role sees all referring rows
}

const referencesSQL = `
	select k.conrelid::regclass::text as table, k.conrelid = k.confrelid as self, m.match, m.columns,
		k.confdeltype in ('c', 'n', 'd') as cascades, k.confupdtype in ('n', 'd') as detaches,
		m.readable and has_schema_privilege(k.connamespace, 'usage') and not row_security_active(k.conrelid) as readable
	from pg_constraint k
	cross join lateral (
		select string_agg(format('r.%I = c.%I', r.attname, c.attname), ' and ') as match,
			array_agg(c.attname::text) as columns,
			bool_and(has_column_privilege(r.attrelid, r.attnum, 'select')) as readable
		from unnest(k.conkey, k.confkey) u(de, para)
		join pg_attribute r on r.attrelid = k.conrelid and r.attnum = u.de
		join pg_attribute c on c.attrelid = k.confrelid and c.attnum = u.para) m
	where k.contype = 'f' and k.conparentid = 0
		and (k.confrelid = to_regclass($1) or k.confrelid in (select relid from pg_partition_tree(to_regclass($1))))
	order by k.oid`

func (t *Table) readReferences(ctx context.Context, q db.Querier) (err error) {
	if t.references, err = db.Collect(ctx, q, pgx.RowToStructByName[reference], referencesSQL, t.Name); err != nil {
		return fmt.Errorf("foreign keys to %s: %w", t.Name, err)
	}
	for _, c := range t.Children { // they come and go with their parent
		t.references = slices.DeleteFunc(t.references, c.isTiedBy)
	}
	return nil
}

// isTiedBy reports whether a foreign key leads from the rows of the child to their parent.
func (c *Child) isTiedBy(r reference) bool {
	parentKey := c.parent.keyColumns()
	for i, own := range c.keyColumns() {
		if !slices.Contains(strings.Split(r.Match, " and "), "r."+own.Quoted+" = c."+parentKey[i].Quoted) {
			return false
		}
	}
	return r.Table == c.Name
}

// HiddenReferrer returns a table that a revert could change through a foreign key, and that this role cannot read
// completely; "" if there is none. deletes: the revert deletes rows.
func (t *Table) HiddenReferrer(deletes bool) string {
	for _, c := range t.Children {
		if hidden := c.HiddenReferrer(true); hidden != "" {
			return hidden
		}
	}
	for _, r := range t.references {
		if !r.Readable && (deletes && r.Cascades || t.detaching(r) != "") {
			return r.Table
		}
	}
	return ""
}

// CascadesWithin reports whether deleting a row may delete or change another row of the same table.
func (t *Table) CascadesWithin() bool {
	return slices.ContainsFunc(t.references, func(r reference) bool { return r.Self && r.Cascades })
}

// detaching returns the condition under which restoring "c" from "n" would detach referring rows; "": never.
func (t *Table) detaching(r reference) string {
	var changes []string
	for i, c := range t.Columns {
		if r.Detaches && c.child == nil && slices.Contains(r.Columns, c.Name) {
			changes = append(changes, fmt.Sprintf("%s is distinct from n.v%d", c.read("c"), i+1))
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
	var b strings.Builder
	for _, a := range t.unmapped {
		b.WriteString(", " + prefix + a.Quoted)
	}
	return b.String()
}

// reverting is the value of the templates of a revert.
type reverting struct {
	*Table
	Some bool // only the keys $2
}

// constant matches a default that is a literal.
var constant = regexp.MustCompile(`^('([^']|'')*'::[^(']+|[0-9.]+|true|false)$`)

// Deletable returns the conditions under which nobody has added anything to a row "c" that the apply created. A column
// of which the apply kept no value is compared with its default, unless that varies.
func (t reverting) Deletable() string {
	var b strings.Builder
	for _, a := range t.unmapped {
		now := "coalesce(" + teamsql.OwnJSON + "(c." + a.Quoted + "), 'null')"
		initial := "'null'"
		if constant.MatchString(a.Initial) {
			initial = teamsql.OwnJSON + "((" + a.Initial + ")::" + a.Type + ")"
		} else if a.Default {
			initial = now
		}
		fmt.Fprintf(&b, " and %s = coalesce(n.resto -> %s, %s)", now, literal(a.Name), initial)
	}
	for _, r := range t.references {
		if r.Self {
			r.Match += fmt.Sprintf(" and (%s) <> (%s)", t.keyOfRow("r"), t.keyOfRow("c"))
		}
		if r.Readable {
			fmt.Fprintf(&b, " and not exists (select from %s r where %s)", r.Table, r.Match)
		}
	}
	return b.String()
}

// Restorable returns the conditions under which restoring a row "c" detaches no other row.
func (t reverting) Restorable() string {
	var b strings.Builder
	for _, r := range t.references {
		if changes := t.detaching(r); changes != "" {
			fmt.Fprintf(&b, " and not exists (select from %s r where %s and (%s))", r.Table, r.Match, changes)
		}
	}
	return b.String()
}

// Exposed returns the condition under which a new reference to a row "c" would be lost in its revert; "": never.
func (t reverting) Exposed() string {
	if len(t.references)+len(t.Children) == 0 {
		return ""
	}
	exposed := "n.antes_versao is null"
	for _, r := range t.references {
		if changes := t.detaching(r); changes != "" {
			exposed += " or " + changes
		}
	}
	return exposed
}

// Kept returns the unmapped values of a deleted row "n", each after a comma. A column added since has its default.
func (t reverting) Kept() string {
	var b strings.Builder
	for _, a := range t.unmapped {
		value := fmt.Sprintf("(select o.%s from jsonb_to_record(n.resto) o(%[1]s %s))", a.Quoted, a.Type)
		if a.Initial != "" {
			value = fmt.Sprintf("case when n.resto ? %s then %s else (%s)::%s end", literal(a.Name), value, a.Initial, a.Type)
		}
		b.WriteString(", " + value)
	}
	return b.String()
}

// What still is as the apply left it goes back to what the apply found. Rows are looked at again once they are locked.
// Revertible also keeps others from referring to the rows that the revert would delete, or detach from their referrers;
// a count that is never negative makes it take these locks.
const revertSQL = `
{{define "before"}}
	d.pedido_id as pedido, d.antes_versao, d.resto,{{if .Children}} d.antes_estado, d.depois_estado,{{end}}
	{{if .Integer}}d.antes as v1{{else}}{{.FromImage "d.antes_estado"}}{{end}}
{{- end}}

{{- /* The subquery hides the number of keys. The planner then takes them for few, and looks each one up; for many it
would read the whole table in each batch. */ -}}
{{define "images"}}
	{{- if .Some}}unnest((select $2::text[])) u(pedido) cross join lateral (
		select * from reprocessamento_diff where execucao_id = $1 and pedido_id = u.pedido offset 0) d
	{{- else}}(select * from reprocessamento_diff where execucao_id = $1) d{{end}}
{{- end}}

{{define "ours"}}
	with nossas as materialized (
		select c.chave, {{template "before" .}}
		from {{template "images" .}}
		cross join lateral (
			select {{.KeyOf "c"}} as chave from {{.Name}} c
			where {{.MatchEvent "c" "d.pedido_id"}} and c.{{.Version}} = d.depois_versao
				{{- if .Integer}} and {{.Stored "c"}} = d.depois and d.depois_estado is null
				{{- else}} and {{.ImageStored "c"}} = d.depois_estado{{end}}
			offset 0 ` + lockToUpdate + `) c
		where (d.antes, d.antes_estado, d.antes_versao) is distinct from (d.depois, d.depois_estado, d.depois_versao)
	), ausentes as materialized (
		select {{.Cast "d.pedido_id"}} as chave, {{template "before" .}}
		from {{template "images" .}}
		where d.depois_estado = 'null' and d.depois_versao = {{.Tombstone "d.pedido_id"}}
			and not exists (select from {{.Name}} c where {{.MatchEvent "c" "d.pedido_id"}} offset 0)
	)
{{- end}}

{{define "Revertible"}}
	{{- template "ours" .}}
	select pedido from nossas n where 0 <= 0
	{{- with .Exposed}} + (select count(*) from (
		select from {{$.Name}} c where {{$.Match "c" "n.chave"}} and ({{.}}) ` + lockToDelete + `) c)
	{{- end}}
	{{- range .EachChild true}}{{if .Referenced}} + (select count(*) from (
		{{.Surplus $.Former}} for update of c ` + waits + `) c)
	{{- end}}{{end}}
	union all select pedido from ausentes
{{- end}}

{{define "Revert"}}
	{{- template "ours" .}}, restauradas as (
		update {{.Name}} c
		set {{.Restore "n"}}, {{.Version}} = n.antes_versao{{if .Touched}}, {{.Touched}} = {{touchedNow $}}{{end}}
		from nossas n where {{.Match "c" "n.chave"}} and n.antes_versao is not null {{.Restorable}}
			{{- template "removable" .}}
		returning n.*
	), apagadas as (
		delete from {{.Name}} c using nossas n where {{.Match "c" "n.chave"}} and n.antes_versao is null {{.Deletable}}
			{{- template "removable" .}}
		returning n.*
	), recriadas as (
		insert into {{.Name}} as c ({{.KeyNames}}, {{.Names}}, {{.Version}}{{if .Touched}}, {{.Touched}}{{end}}{{.Unmapped ""}})
		overriding system value
		select {{.KeyValues "n.chave"}}, {{.Own "n"}}, n.antes_versao{{if .Touched}}, {{touchedNow $}}{{end}}{{.Kept}} from ausentes n
		returning {{.KeyOf "c"}} as chave
	), todas as materialized (
		select n.*, true as voltou from apagadas n
		union all select n.*, true from restauradas n
		union all select n.*, r.chave is not null from ausentes n full join recriadas r on r.chave = n.chave
	)
	{{- if .Children}}, pais as materialized (
		select chave, resto, depois_estado as antes, {{.Former}} as depois from todas n where voltou
	){{template "children back" .}}
	{{- end}}
	select {{if or .Some .Prefix}}pedido{{else}}chave{{end}} as {{.Key}} from todas where voltou
	{{- if .Children}} and {{template "whole or fail"}}{{end}}
{{- end}}`
