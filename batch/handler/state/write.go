package state

// writeSQL has the statements that write many states at once. They know nothing of deletions, for which there is
// [stepwiseSQL].
const writeSQL = `
{{- /* Write reads each row twice. It reads all rows without a lock, as "stored", to learn which must change. It reads
these again under a lock, as "locked", which gives the true image from before. It locks and writes rows in the sequence
of their keys, which are neighbours in the index.

"offset 0" keeps a lateral subquery from being merged, so that each key costs one look-up in the primary key. A join
would scan the whole table wherever statistics are missing.

A row that has the wanted version and values already is left alone, because writing it would only bloat the table.

"on conflict" is slow, so the statement does without it for a new row, and for an image unless the run may have written
the key before. If another writer creates the row meanwhile, the result is a unique violation. If fewer or more rows
were written than were meant to be, the images are not true, and the column "sure" is false.

The name of a "with" query hides a team's table of the same name. So the first one is called "n", and not by a
word. */ -}}
{{define "Write"}}
	with n as (
		{{- if .Given}}
		select given.*, given.ordem as posicao from ({{template "given" .}}) given order by given.chave
		{{- else}}{{template "newest" .}}{{end}}
	), visto as materialized (
		{{- if .Children}}{{template "seen with children" .}}{{else}}
		select wanted.*, {{.MeasureStored "locked"}} as antes, locked.{{.Version}} as antes_versao,
			{{- if not .Integer}} {{.ImageStored "locked"}} as antes_estado,{{end}}
			{{template "is written" .}} as grava,
			({{.Stored "stored"}}, stored.{{.Version}}) {{.Is}} ({{.Values "wanted"}}, wanted.versao) as igual
			{{- with .KeepsUnique "locked" "wanted"}}, ({{.}}) is true as firme{{end}}
			{{- if .ByAddress}}, locked."reprise:ctid" as endereco,
			(locked."reprise:ctid" = stored."reprise:ctid") is true
				or ({{template "outdated" .}}) is not true as parado{{end}}
		from n wanted
		left join lateral (
			select {{template "found" .}} from {{relation .Schema .Name}} stored
			where {{.Match "stored" "wanted.chave"}} offset 0) stored on true
		left join lateral (
			select {{template "found" .}} from {{relation .Schema .Name}} locked
			where {{template "outdated" .}}
				and {{if .ByAddress}}{{template "same address" .}}{{else}}{{.Match "locked" "wanted.chave"}}{{end}}
				and locked.{{.Version}} <= wanted.versao
				and ({{.Stored "locked"}}, locked.{{.Version}}) {{.IsNot}} ({{.Values "wanted"}}, wanted.versao)
			offset 0 ` + lockToUpdate + `) locked on true
		{{- end}}
	), criou as (
		{{template "insert" .}} where grava and antes_versao is null{{if .Required}} and false{{end}}{{template "sorted" .}}
		returning {{.KeyOf "stored"}} as chave, {{.Rest "stored"}} as resto
	){{template "unique values stay" .}}, gravou as (
		{{- if .ByAddress}}{{template "update by address" .}}
		{{- else if .AvoidsUpserts}}{{template "update" .}}
		where {{.Match "stored" "seen.chave"}} and seen.antes_versao is not null
		{{- else}}
		{{template "insert" .}} where antes_versao is not null{{if .SetsUnique}} and not firme{{end}}{{template "sorted" .}}
		on conflict {{conflictOf . "stored"}} do update
		set {{.Set}}, {{.Version}} = excluded.{{.Version}}{{if .Touched}}, {{.Touched}} = excluded.{{.Touched}}{{end}}
		where stored.{{.Version}} <= excluded.{{.Version}}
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
		select {{.Execution}}, {{.EventKey}}, antes, antes_versao, {{.MeasureOf "seen"}}, versao, resto
			{{- if not .Integer}}, antes_estado, {{.ImageOf "seen"}}{{end}}
		from {{template "changed" .}} where not {{.Again}}{{template "sorted" .}}
	), guardou_de_novo as (
		insert into reprocessamento_diff as diff
			(execucao_id, pedido_id, antes, antes_versao, depois, depois_versao, resto
			{{- if not .Integer}}, antes_estado, depois_estado{{end}})
		select {{.Execution}}, {{.EventKey}}, antes, antes_versao, {{.MeasureOf "seen"}}, versao, resto
			{{- if not .Integer}}, antes_estado, {{.ImageOf "seen"}}{{end}}
		from {{template "changed" .}} where {{.Again}}{{template "sorted" .}}
		on conflict (execucao_id, pedido_id) do update
		set depois = excluded.depois, depois_versao = excluded.depois_versao, depois_estado = excluded.depois_estado,
			resto = {{template "both rests" .}}
	)
	select {{if .Given}}count(*){{else}}(
			select coalesce(sum(cardinality(pedidos)), 0) from reprocessamento_projetado
				where execucao_id = @replay and parte = @shard){{end}} as events,
		count(*) filter (where seen.grava or diff.pedido_id is not null) as wrote,
		count(*) filter (where seen.igual and diff.pedido_id is null) as same,
		array_agg(seen.posicao) filter (where (seen.grava or diff.pedido_id is not null)
			and seen.posicao is not null) as wrote_at,
		array_agg(seen.posicao) filter (where seen.igual and diff.pedido_id is null
			and seen.posicao is not null) as same_at,
		count(*) filter (where seen.grava) = {{template "rows written" .}}
			{{- if .Children}} and (table inteiro){{end}}
			{{- if or .Children .ByAddress}} and bool_and(seen.parado) is not false{{end}}
			{{- if and .Given (isApproved .Table)}}
			and ({{template "overwrites an edit" (asOverwritten .Table)}}) is not true
			{{- end}} as sure
		{{- if .Given}},
			array_agg(seen.posicao) filter (where seen.grava and seen.antes_versao is null) as created_at{{end}}
	from visto seen
	left join lateral (
		select diff.pedido_id from reprocessamento_diff diff
		where {{.Again}} and diff.execucao_id = {{.Execution}} and diff.pedido_id = seen.{{.EventKey}}
			{{- if .Integer}} and (diff.depois, diff.depois_versao) = (seen.v1, seen.versao)
			and (diff.antes, diff.antes_versao) is distinct from (diff.depois, diff.depois_versao)
			{{- else}} and (diff.depois_estado, diff.depois_versao) = ({{.ImageOf "seen"}}, seen.versao)
			and (diff.antes_estado, diff.antes_versao)
				is distinct from (diff.depois_estado, diff.depois_versao)
			{{- end}}
		offset 0) diff on true
{{- end}}

{{- /* The key "wanted" is new, or its row is "locked" because it is outdated. A row that cannot be created leaves
Write unsure. */ -}}
{{define "is written" -}}
	(stored.{{.Version}} is null{{if .MarksDeletions}} and not {{.IsMarked (print "wanted." .EventKey)}}{{end}})
		or locked.{{.Version}} is not null
{{- end}}

{{define "update"}}
		update {{.Name}} stored
		set {{.Restore "seen"}}, {{.Version}} = seen.versao{{if .Touched}}, {{.Touched}} = {{touchedNow $}}{{end}}
		from visto seen
{{- end}}

{{define "found"}}*{{if .ByAddress}}, ctid as "reprise:ctid"{{end}}{{end}}

{{- /* The row "stored" is to get the values and the version of "wanted". */ -}}
{{define "outdated" -}}
	stored.{{.Version}} <= wanted.versao
	and ({{.Stored "stored"}}, stored.{{.Version}}) {{.IsNot}} ({{.Values "wanted"}}, wanted.versao)
{{- end}}

{{- /* "visto" is stored in the order of its keys. A batch that never waits needs no guarantee of that order. */ -}}
{{define "sorted"}}{{if not .Given}} order by chave{{end}}{{end}}

{{define "insert"}}
		insert into {{.Name}} as stored ({{.KeyNames}}, {{.Names}}, {{.Version}}{{if .Touched}}, {{.Touched}}{{end}})
		select {{.KeyValues "chave"}}, {{.Own "seen"}}, versao{{if .Touched}}, {{touchedNow $}}{{end}} from visto seen
{{- end}}

{{- /* A row of "visto" is "firme" if it is locked, is to be written, and keeps its unique values. */ -}}
{{define "unique values stay"}}
	{{- if .SetsUnique}}, manteve as (
		{{- template "insert" .}} where firme order by chave
		on conflict {{conflictOf . "stored"}} do update set {{.SetOthers}}
		returning {{.KeyOf "stored"}} as chave, {{.Rest "stored"}} as resto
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
	select given.pedido from unnest(@keys::text[]) given(pedido)
	where ({{.Cast "given.pedido"}}::text in (table feito)) is true
	{{- else}}{{template "follow" .}}{{end}}
{{- end}}

{{define "follow"}}
	insert into {{.Name}} as stored ({{.KeyNames}}, {{.Names}}, {{.Version}}{{if .Touched}}, {{.Touched}}{{end}})
	select {{.KeyValues "wanted.chave"}}, {{.Own "wanted"}}, wanted.versao{{if .Touched}}, {{touchedNow $}}{{end}}
	from (
		{{- template "given" .}}
	) wanted
	order by wanted.chave
	on conflict {{conflictOf . "stored"}} do update
	set {{.Set}}, {{.Version}} = excluded.{{.Version}}{{if .Touched}}, {{.Touched}} = excluded.{{.Touched}}{{end}}
	where stored.{{.Version}} <= excluded.{{.Version}}
		and ({{.Stored "stored"}}, stored.{{.Version}}) {{.IsNot}} ({{.Stored "excluded"}}, excluded.{{.Version}})
	returning {{.KeyOf "stored"}}::text
{{- end}}

{{- /* This selects the rows that Write changes, with the unmapped columns of those that it creates. A full join is
never planned as a nested loop. */ -}}
{{define "changed"}}
	{{- if .Children}}(
		select seen.*, {{.WithRests "criou.resto"}} as resto
		from (select * from visto where grava) seen full join criou using (chave) full join restos using (chave)) seen
	{{- else if .Unmapped ""}}(select * from visto where grava) seen full join criou using (chave)
	{{- else}}(select *, null::jsonb as resto from visto where grava) seen{{end}}
{{- end}}`
