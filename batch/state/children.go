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

// Former returns an image with the lists that the parent of a diff's row "n" had before the apply.
func (t reverting) Former() string {
	lists := make([]string, len(t.Children))
	for i, c := range t.Children {
		lists[i] = fmt.Sprintf("%s, to_jsonb(array(select e -> 'linha' from %s))", literal(c.name), c.entries("n", "orfa"))
	}
	return "coalesce(n.antes_estado, jsonb_build_object(" + strings.Join(lists, ", ") + "))"
}

// entries returns the from and where of the entries "e" of one kind, in the "resto" of a row.
func (c *Child) entries(row, end string) string {
	return fmt.Sprintf("jsonb_array_elements(%s.resto -> %s) with ordinality x(e, ordem) "+
		"where e ->> 'lista' = %s and e ->> 'fim' = '%s'", row, restsMember, literal(c.name), end)
}

// childRows is the value of the templates of one child table.
type childRows struct {
	reverting
	child *Child
	N     int
	List  string // its name, as a literal
	Back  bool   // in a revert
}

// EachChild returns the values for the templates of child tables.
func (t *Table) EachChild(back bool) []childRows { //nolint:revive // only templates call it
	all := make([]childRows, len(t.Children))
	for i, c := range t.Children {
		all[i] = childRows{reverting{Table: c.Table}, c, c.number, literal(c.name), back}
	}
	return all
}

func (r childRows) Image(row string) string        { return r.image(row) }
func (r childRows) Entries(row, end string) string { return r.child.entries(row, end) }

// Guarded reports whether somebody can add to a child row without changing its list.
func (r childRows) Guarded() bool { return len(r.unmapped)+len(r.references) > 0 }

// Referenced reports whether a foreign key points to the child table.
func (r childRows) Referenced() bool { return len(r.references) > 0 }

// Surplus selects the child rows "c" of a parent "n" that an image lacks, each with its identity in "i".
func (r childRows) Surplus(image string) string {
	return fmt.Sprintf(`select from %s c, lateral (select %s as identidade offset 0) i
		where %s
			and not exists (select from jsonb_array_elements(%s -> %s) l(linha) where %s = i.identidade)`,
		r.Name, r.Identity(r.Image("c")), r.Match("c", "n.chave"), image, r.List, r.Identity("l.linha"))
}

// Identity returns what tells the image of a row from those of the same parent.
func (r childRows) Identity(image string) string {
	if len(r.child.identity) == 0 {
		return image
	}
	return "jsonb_build_array(" + r.child.members(image) + ")"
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
		select p.chave, p.antes is null as orfa, c.* from pais p, lateral (
			select c.tableoid as tabela, c.ctid as lugar, {{.Image "c"}} as linha, {{.Rest "c"}} as resto
			from {{.Name}} c where {{.Match "c" "p.chave"}} offset 0) c
		where p.antes -> {{.List}} is distinct from p.depois -> {{.List}}
	), par{{.N}} as materialized (
		select chave, identidade, vez, q.linha, t.tabela, t.lugar, t.resto{{if .Back}}, q.resto as guardado{{end}}
		from (
			select p.chave, linha, {{.Identity "linha"}} as identidade,{{if .Back}} p.resto,{{end}}
				row_number() over (partition by p.chave, {{.Identity "linha"}} order by linha) as vez
			from pais p, jsonb_array_elements(p.depois -> {{.List}}) l(linha)
			where p.antes -> {{.List}} is distinct from p.depois -> {{.List}}) q
		full join (
			select *, {{.Identity "linha"}} as identidade,
				row_number() over (partition by chave, {{.Identity "linha"}} order by linha, resto) as vez
			from tem{{.N}}) t using (chave, identidade, vez)
		where q.linha is distinct from t.linha
	), tirou{{.N}} as (
		delete from {{.Name}} c using par{{.N}} n where n.linha is null and c.ctid = n.lugar and c.tableoid = n.tabela
		returning 1
	), mudou{{.N}} as (
		update {{.Name}} c set {{.Restore "n"}}
		from (select tabela, lugar, {{.FromImage "linha"}} from par{{.N}} where linha is not null and lugar is not null) n
		where c.ctid = n.lugar and c.tableoid = n.tabela and (select count(*) from tirou{{.N}}) >= 0
		returning 1
	), pos{{.N}} as (
		insert into {{.Name}} as c ({{.KeyNames}}, {{.Names}}{{if .Back}}{{.Unmapped ""}}) overriding system value{{else}}){{end}}
		select {{.KeyValues "chave"}}, {{.Own "n"}}{{if .Back}}{{.Kept}}{{end}}
		from (
			select chave, {{.FromImage "linha"}}
			{{- if .Back}}, (
				select e -> 'resto' from (select p.guardado as resto) g, {{.Entries "g" "tirada"}}
					and e -> 'identidade' = p.identidade order by (e -> 'vez')::bigint <> p.vez, ordem limit 1) as resto
			{{- end}}
			from par{{.N}} p where lugar is null and (select count(*) from mudou{{.N}}) >= 0
			order by chave, identidade offset 0) n
		returning {{.KeyOf "c"}} as chave
			{{- if .Unmapped ""}}, {{.Identity (.Image "c")}} as identidade, {{.Rest "c"}} as resto{{end}}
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
		{{- end}}) r(chave, e)
		group by chave
	)
{{- end}}

{{- /* The "resto" of a key that an apply writes once more. */ -}}
{{define "both rests"}}
	{{- if .Children}}coalesce(d.resto, '{}') || coalesce(excluded.resto, '{}') || jsonb_build_object(` + restsMember + `,
		coalesce(d.resto -> ` + restsMember + `, '[]') || coalesce(excluded.resto -> ` + restsMember + `, '[]'))
	{{- else}}coalesce(excluded.resto, d.resto){{end}}
{{- end}}

{{- /* A key is not reverted if that would delete a child row to which somebody has added, or refers. */ -}}
{{define "removable"}}
	{{- $former := .Former}}
	{{- range .EachChild true}}{{if .Guarded}}
		and not exists (
			{{.Surplus $former}}
				and not exists (
					select from (
						select g.resto from (select) o left join (
							select e -> 'resto' from {{.Entries "n" "posta"}} and e -> 'identidade' = i.identidade
						) g(resto) on true) n
					where true {{.Deletable}})
			offset 0)
	{{- end}}{{end}}
{{- end}}

{{- /* As in Write, but the child rows are read only once, without a lock. So their image is true only if the parent is
"parado": nobody changed it before it was locked. */ -}}
{{define "seen with children"}}
	select n.*, {{.MeasureStored "a"}} as antes, a.{{.Version}} as antes_versao, i.antes as antes_estado,
		i.depois as depois_estado, {{template "is written" .}} as grava,
		(i.antes, c.{{.Version}}) = (i.depois, n.versao) as igual, a."reprise:xmin" = c."reprise:xmin" as parado
		{{- with .KeepsUnique "a" "n"}}, ({{.}}) is true as firme{{end}}
	from n
	left join lateral (
		select *, xmin as "reprise:xmin" from {{.Name}} c where {{.Match "c" "n.chave"}} offset 0) c on true
	cross join lateral (select {{.ImageStored "c"}} as antes, {{.ImageOf "n"}} as depois offset 0) i
	left join lateral (
		select *, xmin as "reprise:xmin" from {{.Name}} a
		where c.{{.Version}} <= n.versao and (i.antes, c.{{.Version}}) <> (i.depois, n.versao)
			and {{.Match "a" "n.chave"}} and a.{{.Version}} <= n.versao
		offset 0 ` + lockToUpdate + `) a on true
{{- end}}`
