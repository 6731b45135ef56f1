package state

import "fmt"

// Regclass returns the table's identity in estado_apagado and estado_herdado.
func (t *Table) Regclass() string { return literal(t.Name) + "::regclass" }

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
{{- /* The caller locks the row "c", ends the join, and adds "reasons to leave". */ -}}
{{define "seen"}}
	select n.*, {{.MeasureStored "c"}} as antes, c.{{.Version}} as antes_versao,
		{{if .Integer}}null::jsonb{{else}}{{.ImageStored "c"}}{{end}} as antes_estado,
		case when n.apaga then {{.Rest "c"}} end as resto,
		motivo.mais_novo, motivo.editado, motivo.mais_novo or motivo.editado
			{{- if .Required}} or (c.{{.Version}} is null and not n.apaga){{end}} as superado,
		case when n.apaga then c.{{.Version}} is null
			else ({{.Stored "c"}}, c.{{.Version}}) is not distinct from ({{.Values "n"}}, n.versao) end as igual
		{{- with .KeepsUnique "c" "n"}},
		(c.{{$.Version}} <= n.versao and not motivo.editado and {{.}}
			and ({{$.Stored "c"}}, c.{{$.Version}}) is distinct from ({{$.Values "n"}}, n.versao)) is true as firme
		{{- end}}
	from (
		{{- template "given" .}}
	) n
	left join lateral (
		select * from {{.Name}} c where {{.Match "c" "n.chave"}} offset 0
{{- end}}

{{- /* A write that changes no value loses no edit. */ -}}
{{define "reasons to leave"}}
	cross join lateral (
		select (coalesce(c.{{.Version}}, {{.Tombstone "n.pedido"}}) > n.versao) is true as mais_novo,
			{{if isApproved .}}{{with asLocked .}}
			case when n.apaga then {{.At}} is not null else {{.Has}} is distinct from {{.Wanted}} end
				and {{template "edited" .}}
			{{- end}}{{else}}false{{end}} as editado
		offset 0) motivo
{{- end}}

{{- /* What an earlier pass of the same apply wrote counts as written. */ -}}
{{define "outcome"}}
	select v.pedido, case
		{{- if .Children}}
		when not (table inteiro) then 'dropped'
		{{- end}}
		when v.mais_novo then 'newer'
		when v.editado then 'edited'
		when v.superado then 'rowless'
		when v.chave in (select chave from feito) then 'written'
		when not v.igual then 'dropped'
		when v.versao = (select d.depois_versao from reprocessamento_diff d
			where d.execucao_id = $4::text and d.pedido_id = v.pedido) then 'written'
		else 'same' end
	from visto v
{{- end}}

{{- /* Only locked rows are updated: one that another program has just created has no image from before. A full join
is never planned as a nested loop. */ -}}
{{define "Put"}}
	with visto as materialized (
		{{- template "seen" .}} ` + lockToUpdate + `) c on true{{template "reasons to leave" .}}
	){{template "unique values stay" .}}, gravou as (
		{{- if .AvoidsUpserts}}{{template "update" .}}
		where {{.Match "c" "v.chave"}} and v.antes_versao is not null and not v.superado and not v.igual
		returning v.chave, null::jsonb as resto
	), criou as (
		{{- /* The count makes the updates come first, which may free a unique value. */ -}}
		{{template "insert" .}}
		where antes_versao is null and not superado and (select count(*) from gravou) >= 0 order by ordem
		on conflict {{.Conflict}} do nothing
		{{- else}}
		{{- template "insert" .}} where not superado and not igual{{if .SetsUnique}} and not firme{{end}} order by ordem
		on conflict {{.Conflict}} do update
		set {{.Set}}, {{.Version}} = excluded.{{.Version}}{{if .Touched}}, {{.Touched}} = excluded.{{.Touched}}{{end}}
		where {{.KeyOf "c"}} in (select v.chave from visto v where v.antes_versao is not null)
		{{- end}}
		returning {{.KeyOf "c"}} as chave, {{.Rest "c"}} as resto
	), feito as materialized (
		table gravou{{if .SetsUnique}} union all table manteve{{end}}{{if .AvoidsUpserts}} union all table criou{{end}}
	)
	{{- if .Children}}, pais as materialized (
		select chave, antes_estado as antes, {{.ImageOf "v"}} as depois from visto v
		where not superado and not igual and (select count(*) from feito) >= 0
	){{template "children" .}}{{template "rests" .}}
	{{- end}}, guardou as (
		insert into reprocessamento_diff as d
			(execucao_id, pedido_id, antes, antes_versao, antes_estado, depois, depois_versao, depois_estado, resto)
		select $4::text, pedido, antes, antes_versao, antes_estado, {{.MeasureOf "v"}}, versao,
			{{if .Integer}}null::jsonb{{else}}{{.ImageOf "v"}}{{end}},
			{{.WithRests "case when antes_versao is null then f.resto end"}}
		from (select * from visto where not superado and not igual) v full join feito f using (chave)
			{{- if .Children}} full join restos using (chave){{end}}
		where $4::text is not null
		on conflict (execucao_id, pedido_id) do update
		set depois = excluded.depois, depois_versao = excluded.depois_versao, depois_estado = excluded.depois_estado,
			resto = {{template "both rests" .}}
	)
	{{- template "outcome" .}}
{{- end}}

{{- /* A row that one apply both created and deleted is no part of its diff. */ -}}
{{define "Remove"}}
	with visto as materialized (
		{{- template "seen" .}} ` + lockToDelete + `) c on true{{template "reasons to leave" .}}
	), alvo as materialized (
		select * from visto where not superado and not igual
	)
	{{- if .Children}}, pais as materialized (
		select chave, antes_estado as antes, null::jsonb as depois from alvo
	){{template "children" .}}{{template "rests" .}}
	{{- end}}, feito as (
		delete from {{.Name}} c
		where {{.MatchAny "c" "alvo"}}{{if .Children}} and (table inteiro){{end}}
		returning {{.KeyOf "c"}} as chave
	), lembrou as (
		insert into estado_apagado as x (tabela, chave, versao, execucao_id)
		select {{.Regclass}}, pedido, versao, $4::text from visto where not superado
		on conflict (tabela, chave) do update
		set versao = excluded.versao, execucao_id = excluded.execucao_id,
			antes_versao = case when x.execucao_id = excluded.execucao_id then x.antes_versao else x.versao end
		where x.versao <> excluded.versao
	), esqueceu as (
		delete from reprocessamento_diff
		where execucao_id = $4::text and pedido_id = any(array(select pedido from alvo)) and antes_versao is null
		returning pedido_id
	), avancou as (
		update reprocessamento_diff d
		set depois_versao = (select v.versao from visto v where v.pedido = d.pedido_id)
		where d.execucao_id = $4::text and d.depois_estado = 'null' and d.pedido_id = any(array(
			select v.pedido from visto v where v.igual and v.versao > {{.Tombstone "v.pedido"}}))
	), guardou as (
		insert into reprocessamento_diff as d
			(execucao_id, pedido_id, antes, antes_versao, antes_estado, depois, depois_versao, depois_estado, resto)
		select $4::text, pedido, antes, antes_versao, antes_estado, 0, versao, 'null'::jsonb, {{.WithRests "resto"}}
		from alvo{{if .Children}} full join restos using (chave){{end}}
		where $4::text is not null and pedido not in (select pedido_id from esqueceu)
		on conflict (execucao_id, pedido_id) do update
		set depois = 0, depois_versao = excluded.depois_versao, depois_estado = 'null',
			resto = {{if .Children}}{{template "both rests" .}}{{else}}excluded.resto{{end}}
	)
	{{- template "outcome" .}}
{{- end}}`
