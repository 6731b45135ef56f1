package state

import "fmt"

// Regclass returns the table's identity in estado_apagado and estado_herdado.
func (t *Table) Regclass() string { return quoteLiteral(t.Name) + "::regclass" }

// Tombstone returns the version at which a key was deleted, or null. It counts only while the key has no row.
func (t *Table) Tombstone(key string) string {
	key += "::text"
	version := "(select x.versao from estado_apagado x where x.tabela = " + t.Regclass() + " and x.chave = " + key + ")"
	if t.MarksDeletions() {
		return fmt.Sprintf("(case when %s then %d else %s end)", t.hasAnyRow(key), int64(MarkedVersion), version)
	}
	return version
}

// stepwiseSQL has the statements that know of deletions, and that report on each key.
const stepwiseSQL = `
{{- /* The caller locks the row "stored", ends the join, and adds "reasons to leave". */ -}}
{{define "seen"}}
	select wanted.*, {{.MeasureStored "stored"}} as antes, stored.{{.Version}} as antes_versao,
		{{if .Integer}}null::jsonb{{else}}{{.ImageStored "stored"}}{{end}} as antes_estado,
		case when wanted.apaga then {{.Rest "stored"}} end as resto,
		motivo.mais_novo, motivo.editado, motivo.mais_novo or motivo.editado
			{{- if .Required}} or (stored.{{.Version}} is null and not wanted.apaga){{end}} as superado,
		case when wanted.apaga then stored.{{.Version}} is null
			else ({{.Stored "stored"}}, stored.{{.Version}})
				is not distinct from ({{.Values "wanted"}}, wanted.versao) end as igual
		{{- with .KeepsUnique "stored" "wanted"}},
		(stored.{{$.Version}} <= wanted.versao and not motivo.editado and {{.}}
			and ({{$.Stored "stored"}}, stored.{{$.Version}})
				is distinct from ({{$.Values "wanted"}}, wanted.versao)) is true as firme
		{{- end}}
	from (
		{{- template "given" .}}
	) wanted
	left join lateral (
		select * from {{relation .Schema .Name}} stored where {{.Match "stored" "wanted.chave"}} offset 0
{{- end}}

{{- /* A write that changes no value loses no edit. */ -}}
{{define "reasons to leave"}}
	cross join lateral (
		select (coalesce(stored.{{.Version}}, {{.Tombstone "wanted.pedido"}}) > wanted.versao) is true as mais_novo,
			{{if isApproved .}}{{with asLocked .}}
			case when wanted.apaga then {{.At}} is not null else {{.Has}} is distinct from {{.Wanted}} end
				and {{template "edited" .}}
			{{- end}}{{else}}false{{end}} as editado
		offset 0) motivo
{{- end}}

{{- /* What an earlier pass of the same apply wrote counts as written. */ -}}
{{define "outcome"}}
	select seen.pedido, case
		{{- if .Children}}
		when not (table inteiro) then 'dropped'
		{{- end}}
		when seen.mais_novo then 'newer'
		when seen.editado then 'edited'
		when seen.superado then 'rowless'
		when seen.chave in (select chave from feito) then 'written'
		when not seen.igual then 'dropped'
		when seen.versao = (select diff.depois_versao from reprocessamento_diff diff
			where diff.execucao_id = @apply::text and diff.pedido_id = seen.pedido) then 'written'
		else 'same' end
	from visto seen
{{- end}}

{{- /* Only locked rows are updated: one that another program has just created has no image from before. A full join
is never planned as a nested loop. */ -}}
{{define "Put"}}
	with visto as materialized (
		{{- template "seen" .}} ` + lockToUpdate + `) stored on true{{template "reasons to leave" .}}
	){{template "unique values stay" .}}, gravou as (
		{{- if .AvoidsUpserts}}{{template "update" .}}
		where {{.Match "stored" "seen.chave"}} and seen.antes_versao is not null and not seen.superado
			and not seen.igual
		returning seen.chave, null::jsonb as resto
	), criou as (
		{{- /* The count makes the updates come first, which may free a unique value. */ -}}
		{{template "insert" .}}
		where antes_versao is null and not superado and (select count(*) from gravou) >= 0 order by ordem
		on conflict {{conflictOf . "stored"}} do nothing
		{{- else}}
		{{- template "insert" .}} where not superado and not igual{{if .SetsUnique}} and not firme{{end}} order by ordem
		on conflict {{conflictOf . "stored"}} do update
		set {{.Set}}, {{.Version}} = excluded.{{.Version}}{{if .Touched}}, {{.Touched}} = excluded.{{.Touched}}{{end}}
		where {{.KeyOf "stored"}} in (select seen.chave from visto seen where seen.antes_versao is not null)
		{{- end}}
		returning {{.KeyOf "stored"}} as chave, {{.Rest "stored"}} as resto
	), feito as materialized (
		table gravou{{if .SetsUnique}} union all table manteve{{end}}{{if .AvoidsUpserts}} union all table criou{{end}}
	)
	{{- if .Children}}, pais as materialized (
		select chave, antes_estado as antes, {{.ImageOf "seen"}} as depois from visto seen
		where not superado and not igual and (select count(*) from feito) >= 0
	){{template "children" .}}{{template "rests" .}}
	{{- end}}, guardou as (
		insert into reprocessamento_diff as diff
			(execucao_id, pedido_id, antes, antes_versao, antes_estado, depois, depois_versao, depois_estado, resto)
		select @apply::text, pedido, antes, antes_versao, antes_estado, {{.MeasureOf "seen"}}, versao,
			{{if .Integer}}null::jsonb{{else}}{{.ImageOf "seen"}}{{end}},
			{{.WithRests "case when antes_versao is null then done.resto end"}}
		from (select * from visto where not superado and not igual) seen full join feito done using (chave)
			{{- if .Children}} full join restos using (chave){{end}}
		where @apply::text is not null
		on conflict (execucao_id, pedido_id) do update
		set depois = excluded.depois, depois_versao = excluded.depois_versao, depois_estado = excluded.depois_estado,
			resto = {{template "both rests" .}}
	)
	{{- template "outcome" .}}
{{- end}}

{{- /* A row that one apply both created and deleted is no part of its diff. */ -}}
{{define "Remove"}}
	with visto as materialized (
		{{- template "seen" .}} ` + lockToDelete + `) stored on true{{template "reasons to leave" .}}
	), alvo as materialized (
		select * from visto where not superado and not igual
	)
	{{- if .Children}}, pais as materialized (
		select chave, antes_estado as antes, null::jsonb as depois from alvo
	){{template "children" .}}{{template "rests" .}}
	{{- end}}, feito as (
		delete from {{.Name}} stored
		where {{.MatchAny "stored" "alvo"}}{{if .Children}} and (table inteiro){{end}}
		returning {{.KeyOf "stored"}} as chave
	), lembrou as (
		insert into estado_apagado as tombstone (tabela, chave, versao, execucao_id)
		select {{.Regclass}}, pedido, versao, @apply::text from visto where not superado
		on conflict (tabela, chave) do update
		set versao = excluded.versao, execucao_id = excluded.execucao_id,
			antes_versao = case when tombstone.execucao_id = excluded.execucao_id then tombstone.antes_versao
			else tombstone.versao end
		where tombstone.versao <> excluded.versao
	), esqueceu as (
		delete from reprocessamento_diff
		where execucao_id = @apply::text and pedido_id = any(array(select pedido from alvo)) and antes_versao is null
		returning pedido_id
	), avancou as (
		update reprocessamento_diff diff
		set depois_versao = (select seen.versao from visto seen where seen.pedido = diff.pedido_id)
		where diff.execucao_id = @apply::text and diff.depois_estado = 'null' and diff.pedido_id = any(array(
			select seen.pedido from visto seen where seen.igual and seen.versao > {{.Tombstone "seen.pedido"}}))
	), guardou as (
		insert into reprocessamento_diff as diff
			(execucao_id, pedido_id, antes, antes_versao, antes_estado, depois, depois_versao, depois_estado, resto)
		select @apply::text, pedido, antes, antes_versao, antes_estado, 0, versao, 'null'::jsonb, {{.WithRests "resto"}}
		from alvo{{if .Children}} full join restos using (chave){{end}}
		where @apply::text is not null and pedido not in (select pedido_id from esqueceu)
		on conflict (execucao_id, pedido_id) do update
		set depois = 0, depois_versao = excluded.depois_versao, depois_estado = 'null',
			resto = {{if .Children}}{{template "both rests" .}}{{else}}excluded.resto{{end}}
	)
	{{- template "outcome" .}}
{{- end}}`
