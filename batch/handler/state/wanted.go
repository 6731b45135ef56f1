package state

// wantedSQL has the templates that select the wanted states, from a stored shard or from the arguments of a statement.
const wantedSQL = `
{{- /* This selects the newest stored result of each key of a shard, sorted by key. unnest stands in the select list,
because it does not store its rows first there. */ -}}
{{define "newest"}}
	{{- if .Integer}}
		select distinct
			on (listed.pedido_id{{.Collation}}) {{.Cast "listed.pedido_id"}} as chave,
				{{- if .Prefix}} listed.pedido_id as pedido,{{end}}
			listed.versao, listed.posicao, listed.instante, listed.depois as v1, listed.depois is null as apaga
		from (
			select unnest(pedidos), unnest(versoes), unnest(posicoes), unnest(instantes), unnest({{template "integers"}})
			from reprocessamento_projetado
			where execucao_id = @replay and parte = @shard) listed(pedido_id, versao, posicao, instante, depois)
		order by listed.pedido_id{{.Collation}}, listed.versao desc
	{{- else}}
		select {{.Cast "newest.pedido_id"}} as chave,{{if .Prefix}} newest.pedido_id as pedido,{{end}} newest.versao,
			newest.posicao,
			newest.instante, {{typedFrom . "parsed"}}, newest.valores is null as apaga
		from (
			select distinct
				on (listed.pedido_id{{.Collation}}) listed.pedido_id, listed.versao, listed.posicao, listed.instante,
					listed.valores
			from (
				select unnest(pedidos), unnest(versoes), unnest(posicoes), unnest(instantes), unnest({{template "lists"}})
				from reprocessamento_projetado
				where execucao_id = @replay and parte = @shard) listed(pedido_id, versao, posicao, instante, valores)
			order by listed.pedido_id{{.Collation}}, listed.versao desc) newest
		cross join lateral (select newest.valores::jsonb as valores offset 0) parsed
		order by 1
	{{- end}}
{{- end}}

{{- /* A stored result has the other form if its only column has become a bigint since, or was one. */ -}}
{{define "integers"}}coalesce(depois, array(select (element::jsonb ->> 0)::bigint from unnest(valores) element)){{end}}
{{define "lists"}}coalesce(valores, array(select '[' || element || ']' from unnest(depois) element)){{end}}

{{define "numbered versions"}}unnest(@versions::bigint[]),
	generate_series(1, cardinality(@versions::bigint[])::bigint){{end}}

{{- /* This selects the states that the caller has passed. The keys beyond the last value are to be deleted. */ -}}
{{define "given"}}
	{{- if .Integer}}
		select {{.Cast "given.chave"}} as chave, given.chave as pedido, given.versao, given.v1,
			given.v1 is null as apaga, given.ordem
		from (select unnest(@keys::text[]), unnest(@values::bigint[]), {{template "numbered versions"}})
			given(chave, v1, versao, ordem)
	{{- else}}
		select {{.Cast "given.chave"}} as chave, given.chave as pedido, given.versao, {{typedFrom . "parsed"}},
			given.lista is null as apaga, given.ordem
		from (select unnest(@keys::text[]), unnest(@values::text[]), {{template "numbered versions"}})
			given(chave, lista, versao, ordem)
		cross join lateral (select given.lista::jsonb as valores offset 0) parsed{{if .Children}} offset 0{{end}}
	{{- end}}
{{- end}}

{{- /* These are the measure and the image of a wanted state, which may be a deletion. */ -}}
{{define "after"}}case when wanted.apaga then 0 else {{.MeasureOf "wanted"}} end{{end}}
{{define "image"}}case when wanted.apaga
	then 'null'::jsonb{{if not .Integer}} else {{.ImageOf "wanted"}}{{end}} end{{end}}`
