package state

import (
	"fmt"
	"strings"
	"text/template"
)

var statements = template.Must(template.New("").Funcs(approvedFuncs).Parse(`
{{- /* The newest version of each key of a part, in the order of the keys. In the select list, unnest does
not store its rows first. */ -}}
{{define "newest"}}
	{{- if .Integer}}
		select distinct on (u.pedido_id{{.Collation}}) {{.Cast "u.pedido_id"}} as chave,{{if .Prefix}} u.pedido_id as pedido,{{end}}
			u.versao, u.posicao, u.instante, u.depois as v1, u.depois is null as apaga
		from (
			select unnest(pedidos), unnest(versoes), unnest(posicoes), unnest(instantes), unnest({{template "integers"}})
			from reprocessamento_projetado
			where execucao_id = $1 and parte = $2) u(pedido_id, versao, posicao, instante, depois)
		order by u.pedido_id{{.Collation}}, u.versao desc
	{{- else}}
		select {{.Cast "s.pedido_id"}} as chave,{{if .Prefix}} s.pedido_id as pedido,{{end}} s.versao, s.posicao,
			s.instante, {{.Typed}}, s.valores is null as apaga
		from (
			select distinct on (u.pedido_id{{.Collation}}) u.pedido_id, u.versao, u.posicao, u.instante, u.valores
			from (
				select unnest(pedidos), unnest(versoes), unnest(posicoes), unnest(instantes), unnest({{template "lists"}})
				from reprocessamento_projetado
				where execucao_id = $1 and parte = $2) u(pedido_id, versao, posicao, instante, valores)
			order by u.pedido_id{{.Collation}}, u.versao desc) s
		cross join lateral (select s.valores::jsonb as valores offset 0) j
		order by 1
	{{- end}}
{{- end}}

{{- /* The stored results, which have the other form if their only column has become a bigint since, or was one. */ -}}
{{define "integers"}}coalesce(depois, array(select (v::jsonb ->> 0)::bigint from unnest(valores) v)){{end}}
{{define "lists"}}coalesce(valores, array(select '[' || v || ']' from unnest(depois) v)){{end}}

{{define "numbered versions"}}unnest($3::bigint[]), generate_series(1, cardinality($3::bigint[])::bigint){{end}}

{{- /* What the caller says that keys lead to. Keys beyond the last value are deleted. */ -}}
{{define "given"}}
	{{- if .Integer}}
		select {{.Cast "g.chave"}} as chave, g.chave as pedido, g.versao, g.v1, g.v1 is null as apaga, g.ordem
		from (select unnest($1::text[]), unnest($2::bigint[]), {{template "numbered versions"}})
			g(chave, v1, versao, ordem)
	{{- else}}
		select {{.Cast "g.chave"}} as chave, g.chave as pedido, g.versao, {{.Typed}},
			g.lista is null as apaga, g.ordem
		from (select unnest($1::text[]), unnest($2::text[]), {{template "numbered versions"}})
			g(chave, lista, versao, ordem)
		cross join lateral (select g.lista::jsonb as valores offset 0) j{{if .Children}} offset 0{{end}}
	{{- end}}
{{- end}}

{{- /* However many keys a run covers, this costs what they cost, not what the table holds: sorted, one after the
other is
looked up in the primary key, and the diff's own index is filled in its order. A hash join of a million keys is not much
faster. */ -}}
{{define "Diff"}}
	insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois, antes_versao, depois_versao, depois_estado
		{{- if not .Integer}}, antes_estado{{end}}{{if .Snapshot}}, abertura{{end}}, instante)
	select $1, n.{{.EventKey}}, {{.MeasureStored "c"}}, {{template "after" .}}, c.{{.Version}}, n.versao, {{template "image" .}}
		{{- if not .Integer}}, {{.ImageStored "c"}}{{end}}{{with .Snapshot}}, {{.Row}}{{end}}, n.instante
	from (
		{{- template "newest" .}}
	) n
	left join lateral (
		select * from {{.Name}} c where {{.Match "c" "n.chave"}} offset 0) c on true
	where c.{{.Version}} <= n.versao or c.{{.Version}} is null and not n.apaga and (
		{{- if not .MarksDeletions}}
		not exists (select from estado_apagado where tabela = {{.Regclass}}) or
		{{- end}} ({{.Tombstone (or (and .Prefix "n.pedido") "n.chave")}} > n.versao) is not true)
{{- end}}

{{define "Drift"}}
	select count(*)
	from reprocessamento_diff d
	left join {{.Name}} c on {{.MatchEvent "c" "d.pedido_id"}}
	where d.execucao_id = $1 and (c.{{.Version}} is distinct from d.antes_versao or
		{{- if .Integer}} {{.Stored "c"}} is distinct from d.antes
		{{- else}} {{.ImageStored "c"}} is distinct from d.antes_estado
		{{- end}})
{{- end}}

{{- /* What a key has is read twice: all of it without a lock, to tell what there is to do, and what is about to
change
once more under a lock, as the before-image that is true. Rows are locked, and written, in the order of their keys,
which are neighbours in the index. A lateral subquery that "offset 0" keeps from being merged makes one look-up in the
primary key for each key; a join would be a scan of the whole table wherever statistics are missing. A key that has just
this version and these values already is left alone: writing it again would only make bloat, and a before-image of
nothing. Arbitration costs, so there is none where a row is new: a key without a row, and an image unless the run wrote
the part before. If another writer created a key under the statement, that is a unique violation; if other rows were
updated than were meant to be, the images are not true. */ -}}
{{define "Write"}}
	with n as (
		{{- if .Given}}
		select g.*, g.ordem as posicao from ({{template "given" .}}) g order by g.chave
		{{- else}}{{template "newest" .}}{{end}}
	), visto as materialized (
		{{- if .Children}}{{template "seen with children" .}}{{else}}
		select n.*, {{.MeasureStored "a"}} as antes, a.{{.Version}} as antes_versao,
			{{- if not .Integer}} {{.ImageStored "a"}} as antes_estado,{{end}}
			{{template "is written" .}} as grava,
			({{.Stored "c"}}, c.{{.Version}}) {{.Is}} ({{.Values "n"}}, n.versao) as igual
			{{- with .KeepsUnique "a" "n"}}, ({{.}}) is true as firme{{end}}
			{{- if .ByAddress}}, a."reprise:ctid" as endereco,
			(a."reprise:ctid" = c."reprise:ctid") is true or ({{template "outdated" .}}) is not true as parado{{end}}
		from n
		left join lateral (
			select {{template "found" .}} from {{.Name}} c where {{.Match "c" "n.chave"}} offset 0) c on true
		left join lateral (
			select {{template "found" .}} from {{.Name}} a
			where {{template "outdated" .}}
				and {{if .ByAddress}}{{template "same address" .}}{{else}}{{.Match "a" "n.chave"}}{{end}}
				and a.{{.Version}} <= n.versao and ({{.Stored "a"}}, a.{{.Version}}) {{.IsNot}} ({{.Values "n"}}, n.versao)
			offset 0 ` + lockToUpdate + `) a on true
		{{- end}}
	), criou as (
		{{template "insert" .}} where grava and antes_versao is null{{if .Required}} and false{{end}}{{template "sorted" .}}
		returning {{.KeyOf "c"}} as chave, {{.Rest "c"}} as resto
	){{template "unique values stay" .}}, gravou as (
		{{- if .ByAddress}}{{template "update by address" .}}
		{{- else if .AvoidsUpserts}}{{template "update" .}}
		where {{.Match "c" "v.chave"}} and v.antes_versao is not null
		{{- else}}
		{{template "insert" .}} where antes_versao is not null{{if .SetsUnique}} and not firme{{end}}{{template "sorted" .}}
		on conflict {{.Conflict}} do update
		set {{.Set}}, {{.Version}} = excluded.{{.Version}}{{if .Touched}}, {{.Touched}} = excluded.{{.Touched}}{{end}}
		where c.{{.Version}} <= excluded.{{.Version}}
		{{- end}}
		returning 1
	)
	{{- if .Children}}, pais as materialized (
		select chave, antes_estado as antes, depois_estado as depois from visto
		where grava and {{template "rows written" .}} >= 0
	){{template "children" .}}{{template "rests" .}}
	{{- end}}, guardou as (
		insert into reprocessamento_diff (execucao_id, pedido_id, antes, antes_versao, depois, depois_versao, resto
			{{- if not .Integer}}, antes_estado, depois_estado{{end}})
		select {{.Execution}}, {{.EventKey}}, antes, antes_versao, {{.MeasureOf "v"}}, versao, resto
			{{- if not .Integer}}, antes_estado, {{.ImageOf "v"}}{{end}}
		from {{template "changed" .}} where not {{.Again}}{{template "sorted" .}}
	), guardou_de_novo as (
		insert into reprocessamento_diff as d (execucao_id, pedido_id, antes, antes_versao, depois, depois_versao, resto
			{{- if not .Integer}}, antes_estado, depois_estado{{end}})
		select {{.Execution}}, {{.EventKey}}, antes, antes_versao, {{.MeasureOf "v"}}, versao, resto
			{{- if not .Integer}}, antes_estado, {{.ImageOf "v"}}{{end}}
		from {{template "changed" .}} where {{.Again}}{{template "sorted" .}}
		on conflict (execucao_id, pedido_id) do update
		set depois = excluded.depois, depois_versao = excluded.depois_versao, depois_estado = excluded.depois_estado,
			resto = {{template "both rests" .}}
	)
	select {{if .Given}}count(*){{else}}(
			select coalesce(sum(cardinality(pedidos)), 0) from reprocessamento_projetado
				where execucao_id = $1 and parte = $2){{end}} as events,
		count(*) filter (where v.grava or d.pedido_id is not null) as wrote,
		count(*) filter (where v.igual and d.pedido_id is null) as same,
		array_agg(v.posicao) filter (where (v.grava or d.pedido_id is not null) and v.posicao is not null) as wrote_at,
		array_agg(v.posicao) filter (where v.igual and d.pedido_id is null and v.posicao is not null) as same_at,
		count(*) filter (where v.grava) = {{template "rows written" .}}
			{{- if .Children}} and (table inteiro){{end}}
			{{- if or .Children .ByAddress}} and bool_and(v.parado) is not false{{end}}
			{{- if and .Given (isApproved .Table)}}
			and ({{template "overwrites an edit" (asOverwritten .Table)}}) is not true
			{{- end}} as sure
		{{- if .Given}}, array_agg(v.posicao) filter (where v.grava and v.antes_versao is null) as created_at{{end}}
	from visto v
	left join lateral (
		select d.pedido_id from reprocessamento_diff d
		where {{.Again}} and d.execucao_id = {{.Execution}} and d.pedido_id = v.{{.EventKey}}
			{{- if .Integer}} and (d.depois, d.depois_versao) = (v.v1, v.versao)
			and (d.antes, d.antes_versao) is distinct from (d.depois, d.depois_versao)
			{{- else}} and (d.depois_estado, d.depois_versao) = ({{.ImageOf "v"}}, v.versao)
			and (d.antes_estado, d.antes_versao)
				is distinct from (d.depois_estado, d.depois_versao)
			{{- end}}
		offset 0) d on true
{{- end}}

{{- /* The key "n" is new, or its row "a" is locked and outdated. A row that cannot be created leaves Write unsure. */ -}}
{{define "is written" -}}
	(c.{{.Version}} is null{{if .MarksDeletions}} and not {{.IsMarked (print "n." .EventKey)}}{{end}})
		or a.{{.Version}} is not null
{{- end}}

{{define "update"}}
		update {{.Name}} c
		set {{.Restore "v"}}, {{.Version}} = v.versao{{if .Touched}}, {{.Touched}} = {{touchedNow $}}{{end}}
		from visto v
{{- end}}

{{define "found"}}*{{if .ByAddress}}, ctid as "reprise:ctid"{{end}}{{end}}

{{- /* The row "c" is to get the values and the version of "n". */ -}}
{{define "outdated" -}}
	c.{{.Version}} <= n.versao and ({{.Stored "c"}}, c.{{.Version}}) {{.IsNot}} ({{.Values "n"}}, n.versao)
{{- end}}

{{- /* "visto" is stored in the order of its keys. A batch that never waits needs no guarantee of that order. */ -}}
{{define "sorted"}}{{if not .Given}} order by chave{{end}}{{end}}

{{define "insert"}}
		insert into {{.Name}} as c ({{.KeyNames}}, {{.Names}}, {{.Version}}{{if .Touched}}, {{.Touched}}{{end}})
		select {{.KeyValues "chave"}}, {{.Own "v"}}, versao{{if .Touched}}, {{touchedNow $}}{{end}} from visto v
{{- end}}

{{- /* A row of "visto" is "firme" if it is locked, is to be written, and keeps its unique values. */ -}}
{{define "unique values stay"}}
	{{- if .SetsUnique}}, manteve as (
		{{- template "insert" .}} where firme order by chave
		on conflict {{.Conflict}} do update set {{.SetOthers}}
		returning {{.KeyOf "c"}} as chave, {{.Rest "c"}} as resto
	){{end}}
{{- end}}

{{define "rows written"}}(select count(*) from gravou) + (select count(*) from criou)
	{{- if .SetsUnique}} + (select count(*) from manteve){{end}}
{{- end}}

{{- /* Two writers lock in the same sequence and cannot deadlock: that of the primary key, whatever the database
sorts by. */ -}}
{{define "Follow"}}
	{{- if .Prefix}}
	with feito as ({{template "follow" .}})
	select g.pedido from unnest($1::text[]) g(pedido) where ({{.Cast "g.pedido"}}::text in (table feito)) is true
	{{- else}}{{template "follow" .}}{{end}}
{{- end}}

{{define "follow"}}
	insert into {{.Name}} as c ({{.KeyNames}}, {{.Names}}, {{.Version}}{{if .Touched}}, {{.Touched}}{{end}})
	select {{.KeyValues "n.chave"}}, {{.Own "n"}}, n.versao{{if .Touched}}, {{touchedNow $}}{{end}}
	from (
		{{- template "given" .}}
	) n
	order by n.chave
	on conflict {{.Conflict}} do update
	set {{.Set}}, {{.Version}} = excluded.{{.Version}}{{if .Touched}}, {{.Touched}} = excluded.{{.Touched}}{{end}}
	where c.{{.Version}} <= excluded.{{.Version}}
		and ({{.Stored "c"}}, c.{{.Version}}) {{.IsNot}} ({{.Stored "excluded"}}, excluded.{{.Version}})
	returning {{.KeyOf "c"}}::text
{{- end}}

{{define "Versions"}}
	select * from (
		select u.chave, coalesce(
			(select c.{{.Version}} from {{.Name}} c where {{.MatchEvent "c" "u.chave"}}),
			{{.Tombstone "u.chave"}}) as versao
		from unnest($1::text[]) u(chave) offset 0) v
	where versao is not null
{{- end}}

{{define "States"}}
	select u.chave as key, c.{{.Version}} as version, {{.ImageStored "c"}} as image
	from unnest($1::text[]) u(chave)
	cross join lateral (
		select * from {{.Name}} c where {{.MatchEvent "c" "u.chave"}} offset 0) c
{{- end}}

{{define "Wrong"}}
	select n.pedido as order_id, {{.MeasureStored "c"}} as before, {{template "after" .}} as after,
		c.{{.Version}} as before_version, n.versao as after_version,
		{{if .Integer}}null::jsonb{{else}}{{.ImageStored "c"}}{{end}} as before_state,
		{{template "image" .}} as after_state
	from (
		{{- template "given" .}}
	) n
	left join lateral (
		select * from {{.Name}} c where {{.Match "c" "n.chave"}} offset 0) c on true
	where c.{{.Version}} is null and not n.apaga and ({{.Tombstone "n.pedido"}} > n.versao) is not true
		or c.{{.Version}} <= n.versao and (n.apaga or ({{.Stored "c"}}) {{.IsNot}} ({{.Values "n"}}))
{{- end}}

{{define "Compare"}}
	{{- template "Wrong" .}}
		or c.{{.Version}} > n.versao and not exists (
			select from evento_arquivado e where e.pedido_id = n.pedido and e.versao = c.{{.Version}} offset 0)
{{- end}}

{{define "Unlike"}}
	select n.pedido
	from (
		{{- template "given" .}}
	) n, lateral (
		select * from reprocessamento_diff where execucao_id = $4 and pedido_id = n.pedido offset 0) d
	where {{if .Integer}}d.depois <> n.v1{{else}}d.depois_estado is distinct from {{.ImageOf "n"}}{{end}}
{{- end}}

{{- /* The measure and the image of a projected row, which may be a deletion. */ -}}
{{define "after"}}case when n.apaga then 0 else {{.MeasureOf "n"}} end{{end}}
{{define "image"}}case when n.apaga then 'null'::jsonb{{if not .Integer}} else {{.ImageOf "n"}}{{end}} end{{end}}

{{- /* The rows that Write changes, with the unmapped columns of those that it creates. A full join is never planned
as a nested loop. */ -}}
{{define "changed"}}
	{{- if .Children}}(
		select v.*, {{.WithRests "criou.resto"}} as resto
		from (select * from visto where grava) v full join criou using (chave) full join restos using (chave)) v
	{{- else if .Unmapped ""}}(select * from visto where grava) v full join criou using (chave)
	{{- else}}(select *, null::jsonb as resto from visto where grava) v{{end}}
{{- end}}` + stepwiseSQL + revertSQL + historySQL + childrenSQL + locksSQL + approvedSQL + addressSQL))

// writing is the value of the template of Write, which takes its states from a stored shard or from its arguments.
type writing struct {
	*Table
	Given            bool
	Execution, Again string // the parameters that hold these
	Collation        string // always the database's, because writers lock rows in that order
}

// diffing is the value of the template of Diff. It locks nothing, so it may sort keys by their bytes, which is faster.
type diffing struct {
	*Table
	Collation string
}

// generate builds the statements.
func (t *Table) generate() (err error) {
	build := func(name string, of any) string {
		var b strings.Builder
		if failed := statements.ExecuteTemplate(&b, name, of); failed != nil {
			err = fmt.Errorf("statement %s for %s: %w", name, t.Name, failed)
		}
		return b.String()
	}
	for name, statement := range map[string]*string{
		"Drift": &t.Drift, "Follow": &t.Follow, "Versions": &t.Versions,
		"States": &t.States, "Wrong": &t.Wrong, "Put": &t.Put, "Remove": &t.Remove, "History": &t.History,
		"Inherit": &t.Inherit, "Compare": &t.Compare, "Unlike": &t.Unlike, "Claim": &t.Claim, "Await": &t.Await,
		"Astray": &t.Astray, "Edited": &t.Edited,
	} {
		*statement = build(name, t)
	}
	if len(t.Children) > 0 || t.AvoidsUpserts() {
		t.Follow = ""
	}
	t.Revert, t.RevertSome = build("Revert", reverting{t, false}), build("Revert", reverting{t, true})
	t.Revertible, t.RevertibleSome = build("Revertible", reverting{t, false}), build("Revertible", reverting{t, true})
	t.Diff = build("Diff", diffing{Table: t, Collation: ` collate "C"`})
	t.Write = build("Write", writing{Table: t, Execution: "$1", Again: "$3::boolean"})
	t.WriteSome = build("Write", writing{Table: t, Given: true, Execution: "$4::text", Again: "$5::boolean"})
	return err
}
