package state

// compareSQL has the statements that only read the team's table, or compare it with the wanted states.
const compareSQL = `
{{- /* The cost of Diff depends on the number of keys, and not on the size of the table. It looks the sorted keys up one
by one in the primary key, and fills the index of the diff in the same sequence. Even for a million keys, a hash join is
not much faster. */ -}}
{{define "Diff"}}
	insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois, antes_versao, depois_versao, depois_estado
		{{- if not .Integer}}, antes_estado{{end}}{{if .Snapshot}}, abertura{{end}}, instante)
	select @replay, wanted.{{.EventKey}}, {{.MeasureStored "stored"}}, {{template "after" .}}, stored.{{.Version}},
		wanted.versao, {{template "image" .}}
		{{- if not .Integer}}, {{.ImageStored "stored"}}{{end}}{{with .Snapshot}}, {{snapshotRow .}}{{end}},
			wanted.instante
	from (
		{{- template "newest" .}}
	) wanted
	left join lateral (
		select * from {{relation .Schema .Name}} stored where {{.Match "stored" "wanted.chave"}} offset 0) stored on true
	where stored.{{.Version}} <= wanted.versao or stored.{{.Version}} is null and not wanted.apaga and (
		{{- if not .MarksDeletions}}
		not exists (select from estado_apagado where tabela = {{.Regclass}}) or
		{{- end}} ({{.Tombstone (or (and .Prefix "wanted.pedido") "wanted.chave")}} > wanted.versao) is not true)
{{- end}}

{{define "Drift"}}
	select count(*)
	from reprocessamento_diff diff
	left join {{relation .Schema .Name}} stored on {{.MatchEvent "stored" "diff.pedido_id"}}
	where diff.execucao_id = @replay and (stored.{{.Version}} is distinct from diff.antes_versao or
		{{- if .Integer}} {{.Stored "stored"}} is distinct from diff.antes
		{{- else}} {{.ImageStored "stored"}} is distinct from diff.antes_estado
		{{- end}})
{{- end}}

{{define "Versions"}}
	select * from (
		select listed.chave, coalesce(
			(select stored.{{.Version}} from {{relation .Schema .Name}} stored where {{.MatchEvent "stored" "listed.chave"}}),
			{{.Tombstone "listed.chave"}}) as versao
		from unnest(@keys::text[]) listed(chave) offset 0) seen
	where versao is not null
{{- end}}

{{define "States"}}
	select listed.chave as key, stored.{{.Version}} as version, {{.ImageStored "stored"}} as image
	from unnest(@keys::text[]) listed(chave)
	cross join lateral (
		select * from {{relation .Schema .Name}} stored where {{.MatchEvent "stored" "listed.chave"}} offset 0) stored
{{- end}}

{{define "diff row"}}
	wanted.pedido as order_id, {{.MeasureStored "stored"}} as before, {{template "after" .}} as after,
	stored.{{.Version}} as before_version, wanted.versao as after_version,
	{{if .Integer}}null::jsonb{{else}}{{.ImageStored "stored"}}{{end}} as before_state,
	{{template "image" .}} as after_state
{{- end}}

{{define "given beside stored"}}
	from (
		{{- template "given" .}}
	) wanted
	left join lateral (
		select * from {{relation .Schema .Name}} stored where {{.Match "stored" "wanted.chave"}} offset 0) stored on true
{{- end}}

{{define "other values"}}(wanted.apaga or ({{.Stored "stored"}}) {{.IsNot}} ({{.Values "wanted"}})){{end}}

{{define "Wrong"}}
	select {{template "diff row" .}} {{template "given beside stored" .}}
	where stored.{{.Version}} is null and not wanted.apaga
		and ({{.Tombstone "wanted.pedido"}} > wanted.versao) is not true
		or stored.{{.Version}} <= wanted.versao and {{template "other values" .}}
{{- end}}

{{define "Compare"}}
	select {{template "diff row" .}}, stored.{{.Version}} is null or {{template "other values" .}} as differs,
		case when stored.{{.Version}} is null then {{.Tombstone "wanted.pedido"}} end as deleted_at
	{{- template "given beside stored" .}}
	where case when stored.{{.Version}} is null then not wanted.apaga
		else stored.{{.Version}} <> wanted.versao or {{template "other values" .}} end
{{- end}}

{{define "Unlike"}}
	select wanted.pedido
	from (
		{{- template "given" .}}
	) wanted, lateral (
		select * from reprocessamento_diff
		where execucao_id = @compared_replay and pedido_id = wanted.pedido offset 0) diff
	where {{if .Integer}}diff.depois <> wanted.v1{{else}}diff.depois_estado
		is distinct from {{.ImageOf "wanted"}}{{end}}
{{- end}}`
