package state

import (
	"fmt"
	"strings"
)

// restsMember is the member of reprocessamento_diff.resto with what a revert needs of child rows: a list of entries,
// in the order of the writes. Each has its "lista", and as "fim":
//
//	tirada  the apply deleted the row with this "identidade" and "vez"; "resto" has its unmapped columns
//	posta   the apply created the row with this "identidade" and "resto"
//	orfa    the row "linha" was there before its parent
const restsMember = `'reprise:filhas'`

// WithRests adds the entries of the table "restos" to the unmapped columns of a parent.
func (t *Table) WithRests(rest string) string {
	if len(t.Children) == 0 {
		return rest
	}
	return fmt.Sprintf("coalesce(coalesce(%[1]s, '{}') || jsonb_set('{}', array[%s], restos.entradas), %[1]s)",
		rest, restsMember)
}

// Former returns an image with the lists that the parent of a diff's row "wanted" had before the apply.
func (t revertTemplate) Former() string {
	lists := make([]string, len(t.Children))
	for i, c := range t.Children {
		lists[i] = fmt.Sprintf("%s, to_jsonb(array(select e -> 'linha' from %s))", quoteLiteral(c.name),
			c.restEntries("wanted", "orfa"))
	}
	return "coalesce(wanted.antes_estado, jsonb_build_object(" + strings.Join(lists, ", ") + "))"
}

// restEntries returns the from and where of the entries "e" of one kind, in the "resto" of a row.
func (c *Child) restEntries(row, end string) string {
	return fmt.Sprintf("jsonb_array_elements(%s.resto -> %s) with ordinality x(e, ordem) "+
		"where e ->> 'lista' = %s and e ->> 'fim' = '%s'", row, restsMember, quoteLiteral(c.name), end)
}

// childRows is the value of the templates of one child table.
type childRows struct {
	revertTemplate
	child *Child
	N     int
	// List is the name of the list, as a literal of SQL.
	List string
	// Back says that the statement is a revert.
	Back bool
}

// EachChild returns the values for the templates of child tables.
func (t *Table) EachChild(back bool) []childRows { //nolint:revive // only templates call it
	all := make([]childRows, len(t.Children))
	for i, c := range t.Children {
		all[i] = childRows{revertTemplate{Table: c.Table}, c, c.number, quoteLiteral(c.name), back}
	}
	return all
}

func (r childRows) Image(row string) string        { return r.imageOfRow(row) }
func (r childRows) Entries(row, end string) string { return r.child.restEntries(row, end) }

// Guarded reports whether somebody can add to a child row without changing its list.
func (r childRows) Guarded() bool { return len(r.unmapped)+len(r.references) > 0 }

// Referenced reports whether a foreign key points to the child table.
func (r childRows) Referenced() bool { return len(r.references) > 0 }

// Surplus selects the child rows "stored" of a parent "wanted" that an image lacks, each with its identity in
// "computed".
func (r childRows) Surplus(image string) string {
	return fmt.Sprintf(`select from %s stored, lateral (select %s as identidade offset 0) computed
		where %s
			and not exists (select from jsonb_array_elements(%s -> %s) l(linha) where %s = computed.identidade)`,
		r.relation(), r.Identity(r.Image("stored")),
		r.Match("stored", "wanted.chave"), image, r.List, r.Identity("l.linha"))
}

// Identity returns what tells the image of a row from those of the same parent.
func (r childRows) Identity(image string) string {
	if len(r.child.identity) == 0 {
		return image
	}
	return "jsonb_build_array(" + r.child.identityMembers(image) + ")"
}

// Child rows change in the statement that writes their parent, so that constraints between the two see both. The table
// "pais" has the key of each parent, and its images "antes" and "depois". Rows are paired by their identity, and "vez"
// numbers those that share one. Full joins are never nested loops, and rows are found again by their ctid, so no plan
// depends on statistics. A count that is never negative makes one step wait for another: deletions come first, and
// free their unique values. "inteiro" is false if a trigger or another writer kept a row from changing.
const childrenSQL = `
{{define "children"}}{{range .EachChild false}}{{template "child" .}}{{end}}{{template "whole" .}}{{end}}
{{define "children back"}}{{range .EachChild true}}{{template "child" .}}{{end}}{{template "whole" .}}{{end}}

{{define "child"}}, tem{{.N}} as materialized (
		select parent.chave, parent.antes is null as orfa, stored.* from pais parent, lateral (
			select stored.tableoid as tabela, stored.ctid as lugar, {{.Image "stored"}} as linha,
				{{.Rest "stored"}} as resto
			from {{relation .Schema .Name}} stored where {{.Match "stored" "parent.chave"}} offset 0) stored
		where parent.antes -> {{.List}} is distinct from parent.depois -> {{.List}}
	), par{{.N}} as materialized (
		select chave, identidade, vez, wanted_child.linha, stored_child.tabela, stored_child.lugar,
			stored_child.resto{{if .Back}}, wanted_child.resto as guardado{{end}}
		from (
			select parent.chave, linha, {{.Identity "linha"}} as identidade,{{if .Back}} parent.resto,{{end}}
				row_number() over (partition by parent.chave, {{.Identity "linha"}} order by linha) as vez
			from pais parent, jsonb_array_elements(parent.depois -> {{.List}}) element(linha)
			where parent.antes -> {{.List}} is distinct from parent.depois -> {{.List}}) wanted_child
		full join (
			select *, {{.Identity "linha"}} as identidade,
				row_number() over (partition by chave, {{.Identity "linha"}} order by linha, resto) as vez
			from tem{{.N}}) stored_child using (chave, identidade, vez)
		where wanted_child.linha is distinct from stored_child.linha
	), tirou{{.N}} as (
		delete from {{.Name}} stored using par{{.N}} wanted
		where wanted.linha is null and stored.ctid = wanted.lugar and stored.tableoid = wanted.tabela
		returning 1
	), mudou{{.N}} as (
		update {{.Name}} stored set {{.Restore "wanted"}}
		from (select tabela, lugar, {{.FromImage "linha"}} from par{{.N}}
			where linha is not null and lugar is not null) wanted
		where stored.ctid = wanted.lugar and stored.tableoid = wanted.tabela and (select count(*) from tirou{{.N}}) >= 0
		returning 1
	), pos{{.N}} as (
		insert into {{.Name}} as stored ({{.KeyNames}},
			{{.Names}}{{if .Back}}{{.Unmapped ""}}) overriding system value{{else}}){{end}}
		select {{.KeyValues "chave"}}, {{.Own "wanted"}}{{if .Back}}{{.Kept}}{{end}}
		from (
			select chave, {{.FromImage "linha"}}
			{{- if .Back}}, (
				select e -> 'resto' from (select pair.guardado as resto) kept, {{.Entries "kept" "tirada"}}
					and e -> 'identidade' = pair.identidade
					order by (e -> 'vez')::bigint <> pair.vez, ordem limit 1) as resto
			{{- end}}
			from par{{.N}} pair where lugar is null and (select count(*) from mudou{{.N}}) >= 0
			order by chave, identidade offset 0) wanted
		returning {{.KeyOf "stored"}} as chave
			{{- if .Unmapped ""}}, {{.Identity (.Image "stored")}} as identidade, {{.Rest "stored"}} as resto{{end}}
	)
{{- end}}

{{define "whole"}}, inteiro as materialized (
		select true{{range .EachChild false}} and (select count(*) from par{{.N}}) =
			(select count(*) from tirou{{.N}}) + (select count(*) from mudou{{.N}}) + (select count(*) from pos{{.N}})
		{{- end}}
	)
{{- end}}

{{- /* Two rows are an error here, which undoes the statement like a refusal. */ -}}
{{define "whole or fail"}}(select true union all select true where not (table inteiro)){{end}}

{{define "rests"}}, restos as (
		select chave, jsonb_agg(e) as entradas from (
		{{- range $i, $c := .EachChild false}}{{if $i}} union all{{end}}
			select chave, jsonb_build_object('lista', {{.List}}, 'fim', 'orfa', 'linha', linha) from tem{{.N}} where orfa
			{{- if .Unmapped ""}}
			union all
			select chave, jsonb_build_object(
				'lista', {{.List}}, 'fim', 'tirada', 'identidade', identidade, 'vez', vez, 'resto', resto)
			from par{{.N}} where linha is null
			union all
			select chave, jsonb_build_object('lista', {{.List}}, 'fim', 'posta', 'identidade', identidade, 'resto', resto)
			from pos{{.N}}
			{{- end}}
		{{- end}}) entries(chave, e)
		group by chave
	)
{{- end}}

{{- /* This is the "resto" of a key that an apply writes once more. */ -}}
{{define "both rests"}}
	{{- if .Children}}coalesce(diff.resto, '{}') || coalesce(excluded.resto, '{}')
		|| jsonb_build_object(` + restsMember + `,
		coalesce(diff.resto -> ` + restsMember + `, '[]') || coalesce(excluded.resto -> ` + restsMember + `, '[]'))
	{{- else}}coalesce(excluded.resto, diff.resto){{end}}
{{- end}}

{{- /* A key is not reverted if that would delete a child row to which somebody has added, or refers. */ -}}
{{define "removable"}}
	{{- $former := .Former}}
	{{- range .EachChild true}}{{if .Guarded}}
		and not exists (
			{{.Surplus $former}}
				and not exists (
					select from (
						select kept.resto from (select) one_row left join (
							select e -> 'resto'
							from {{.Entries "wanted" "posta"}} and e -> 'identidade' = computed.identidade
						) kept(resto) on true) wanted
					where true {{.Deletable}})
			offset 0)
	{{- end}}{{end}}
{{- end}}

{{- /* This reads rows as Write does, but it reads the child rows only once, without a lock. So their image is true only
if the parent is "parado", which says that nobody changed it before it was locked. */ -}}
{{define "seen with children"}}
	select wanted.*, {{.MeasureStored "locked"}} as antes, locked.{{.Version}} as antes_versao,
		computed.antes as antes_estado,
		computed.depois as depois_estado, {{template "is written" .}} as grava,
		(computed.antes, stored.{{.Version}}) = (computed.depois, wanted.versao) as igual,
		locked."reprise:xmin" = stored."reprise:xmin" as parado
		{{- with .KeepsUnique "locked" "wanted"}}, ({{.}}) is true as firme{{end}}
	from n wanted
	left join lateral (
		select *, xmin as "reprise:xmin" from {{relation .Schema .Name}} stored
		where {{.Match "stored" "wanted.chave"}} offset 0) stored on true
	cross join lateral (select {{.ImageStored "stored"}} as antes, {{.ImageOf "wanted"}} as depois offset 0) computed
	left join lateral (
		select *, xmin as "reprise:xmin" from {{relation .Schema .Name}} locked
		where stored.{{.Version}} <= wanted.versao
			and (computed.antes, stored.{{.Version}}) <> (computed.depois, wanted.versao)
			and {{.Match "locked" "wanted.chave"}} and locked.{{.Version}} <= wanted.versao
		offset 0 ` + lockToUpdate + `) locked on true
{{- end}}`
