package state

import "text/template"

// An approval binds state. The diff of a simulation has each row as the approver saw it, and as it was to end. So the
// statements of an approved apply leave a row alone that somebody has edited since, and its end is compared with that
// diff.
//
// Any change of a mapped value counts as an edit, also a deletion, or values that a revert has restored. It is no edit
// if another apply wrote the row, if the row already has the simulated values, or if it has moved on to the version of
// an archived event that gives it a state.

// Approved returns the table with the statements of an approved apply. WriteSome is then not sure if it has met an
// edited row, and Put and Remove leave such a row alone and return its key with "edited".
func (t *Table) Approved() (*Table, error) {
	bound := *t
	bound.isApproved = true
	return &bound, bound.generateStatements()
}

// approvedFuncs are the functions of the templates below.
var approvedFuncs = template.FuncMap{
	"isApproved":    func(t *Table) bool { return t.isApproved },
	"asLocked":      (*Table).asLocked,
	"asOverwritten": (*Table).asOverwritten,
	"asSimulated":   (*Table).asSimulated,
}

// rowAsFound is the value of the templates that compare a row with a diff. Its fields are expressions of SQL.
type rowAsFound struct {
	*Table
	// Simulation is the id of the approved simulation.
	Simulation string
	// Event is the event's key. At and Has are the row's version and values, which are null for a missing row. Wanted
	// has the values to write.
	Event, At, Has, Wanted string
	// MayHaveWritten is false for an "apply" of the simulation that cannot have written the row yet.
	MayHaveWritten string
}

var simulationOfApply = statementParameters.In(`(select simulacao_id from reprocessamento where id = @apply::text)`)

// asLocked describes the row "stored" that is to get the values of "wanted".
func (t *Table) asLocked() rowAsFound {
	row := rowAsFound{
		Table: t, Simulation: simulationOfApply, Event: "wanted.pedido", At: "stored." + t.Version.Quoted,
		Has: t.ImageStored("stored"), Wanted: t.ImageOf("wanted"), MayHaveWritten: "true",
	}
	if t.Integer() {
		row.Has = t.Stored("stored")
		row.Wanted = "wanted.v1"
	}
	return row
}

// asOverwritten describes the image from before that Write has in "seen".
func (t *Table) asOverwritten() rowAsFound {
	row := rowAsFound{
		Table: t, Simulation: simulationOfApply, Event: "seen.pedido", At: "seen.antes_versao",
		Has: "seen.antes_estado", Wanted: t.ImageOf("seen"),
		MayHaveWritten: statementParameters.In("(apply.id <> @apply::text or @again::boolean)"),
	}
	if t.Integer() {
		row.Has = "seen.antes"
		row.Wanted = "seen.v1"
	}
	return row
}

// asSimulated describes the row "stored" of the key that a simulation has as "shown".
func (t *Table) asSimulated() rowAsFound {
	row := t.asLocked()
	row.Simulation = statementParameters.In("@simulation")
	row.Event = "shown.pedido_id"
	row.Wanted = ""
	return row
}

const approvedSQL = `
{{- /* The row has the values with which the row "diff" of a diff ends. */ -}}
{{define "ends so"}}
	(case when diff.depois_estado = 'null' then {{.At}} is null
		else {{.Has}} = diff.depois{{if not .Integer}}_estado{{end}} end) is true
{{- end}}

{{define "standing applies"}}
	select id from reprocessamento apply
	where simulacao_id = {{.Simulation}} and revertido_em is null and {{.MayHaveWritten}}
{{- end}}

{{- /* An apply of the simulation has written the row, for example as a canary, and no event has moved it on since. If
the row has its old values all the same, somebody has put them back. The first test is made once for all rows, and
usually spares them the second. */ -}}
{{define "written already"}}
	(exists ({{template "standing applies" .}}) and exists (
		select from reprocessamento_diff
		where execucao_id = any(array({{template "standing applies" .}})) and pedido_id = {{.Event}}
			and (coalesce({{.At}}, {{.Tombstone .Event}}) > depois_versao) is not true
		offset 0))
{{- end}}

{{- /* An apply would overwrite values that its simulation has not seen, and that nothing explains: neither an
archived event which the row has reached since, nor the write of this or another apply since, nor a revert that has
removed the row. Values that a revert has restored count as an edit, because they may be a person's. */ -}}
{{define "edited"}}
	case when exists (
		select from reprocessamento_diff diff
		where diff.execucao_id = {{.Simulation}} and diff.pedido_id = {{.Event}}
			and case when {{.Has}} is distinct from diff.antes{{if not .Integer}}_estado{{end}}
			then not {{template "ends so" .}} and not exists (
				select from evento_arquivado event
				where event.pedido_id = {{.Event}} and event.versao = coalesce({{.At}}, {{.Tombstone .Event}})
					and (event.versao <= diff.antes_versao) is not true
					{{- if not .Folds}}
					-- An event beyond the simulated one may only have raised the row, unless an apply takes it too.
					and (event.versao <= diff.depois_versao or exists (
						select from reprocessamento simulation
				join reprocessamento apply on apply.simulacao_id = simulation.id
						where simulation.id = {{.Simulation}} and apply.faixa @> event.posicao
							and not simulation.faixa @> event.posicao))
					{{- end}}
				offset 0)
			else {{template "written already" .}} and not {{template "ends so" .}} end
		offset 0)
	-- Only the few rows that differ may cost a look at the other applies.
	then not exists (
		select from reprocessamento simulation, reprocessamento other, lateral (
			select * from reprocessamento_diff where execucao_id = other.id and pedido_id = {{.Event}} offset 0) diff
		where simulation.id = {{.Simulation}}
			and other.manipulador = simulation.manipulador and other.modo = 'aplicar'
			and (greatest(other.terminado_em, other.revertido_em) > simulation.planejado_em
				or other.terminado_em is null)
			and ({{template "ends so" .}}
				or other.revertido_em is not null and {{.At}} is null and diff.antes_versao is null)
		offset 0)
	else false end
{{- end}}

{{- /* A row that is as the simulation has "shown" it, and that no apply has written since, cannot be edited. */ -}}
{{define "may be edited"}}
	({{.Has}} is distinct from shown.antes{{if not .Integer}}_estado{{end}}
		or exists ({{template "standing applies" .}}))
{{- end}}

{{- /* Write has met an edited row. The keys of a batch are mostly neighbours in the diff, so one scan of their range
finds them at a third of the cost of a look-up for each. Its limit bounds the cost where they are not, and a key beyond
it is looked up. A full join is never planned as a nested loop. */ -}}
{{define "overwrites an edit"}}
	select bool_or(case when seen.grava and (shown.pedido_id is null or {{template "may be edited" .}})
		then {{template "edited" .}} and {{.Has}} is distinct from {{.Wanted}} end)
	from (select * from visto where grava) seen
	full join (
		select near.*
		from (select min(pedido) as first, max(pedido) as last, count(*) as keys from visto where grava) batch,
		lateral (
			select pedido_id, antes, antes_estado from reprocessamento_diff
			where execucao_id = {{.Simulation}} and pedido_id between batch.first and batch.last
			order by pedido_id limit 3 * batch.keys) near
	) shown on shown.pedido_id = seen.pedido
{{- end}}

{{- /* Edited counts the rows that an apply of a simulation would leave as edited, and returns the first @most of their
keys. It leaves out the keys @without, and those that a person has overridden since. */ -}}
{{define "Edited"}}
	{{- with asSimulated .}}
	select count(*), coalesce((array_agg(shown.pedido_id order by shown.pedido_id))[:@most], '{}')
	from reprocessamento_diff shown
	left join lateral (
		select * from {{relation .Schema .Name}} stored where {{.MatchEvent "stored" "shown.pedido_id"}} offset 0) stored on true
	where shown.execucao_id = @simulation and (shown.pedido_id = any(@without::text[])) is not true
		and case when {{template "may be edited" .}} and (stored.{{.Version}} > shown.depois_versao) is not true
			then {{template "edited" .}} and not {{template "decided since" .}}
				and not ({{.At}} is null and {{template "may be deleted" .}}) end
	{{- end}}
{{- end}}

{{- /* An event after the one that was "shown" may have deleted the row, or the application has marked it. */ -}}
{{define "may be deleted"}}
	(exists (select from evento_arquivado where pedido_id = shown.pedido_id and versao > shown.depois_versao offset 0)
		or {{.IsMarked "shown.pedido_id"}})
{{- end}}

{{- /* A person has overridden the row, or lifted its override, since the simulation. */ -}}
{{define "decided since"}}
	exists (
		select from excecao_valor kept join excecao decision on decision.numero = kept.excecao
		where kept.chave = {{.Event}} and greatest(decision.vigente_em, decision.suspensa_em) > (
			select planejado_em from reprocessamento where id = {{.Simulation}})
		offset 0)
{{- end}}

{{define "in range"}}(@first_key::text is null or diff.pedido_id >= @first_key)
	and (@end_key::text is null or diff.pedido_id < @end_key){{end}}

{{- /* Astray returns the events of the rows that an apply has not left as its simulation showed. A row that the apply
has taken on to a later event must have the values that the apply gave it. So must the row of a key that is new since
the simulation, which there can be only if the apply has read other events. */ -}}
{{define "Astray"}}
	with shown as materialized (
		select diff.pedido_id, diff.depois_versao, stored.{{.Version}} is null as is_gone
		from reprocessamento_diff diff
		left join {{relation .Schema .Name}} stored on {{.MatchEvent "stored" "diff.pedido_id"}}
		where diff.execucao_id = @simulation and {{template "in range"}}
			and case when stored.{{.Version}} > diff.depois_versao
			then exists (
				select from (
					select * from reprocessamento_diff
					where execucao_id = @approved_apply and pedido_id = diff.pedido_id offset 0) diff
				where diff.depois_versao = stored.{{.Version}} and not {{template "ends so" (asLocked .)}}
				offset 0)
			else not {{template "ends so" (asLocked .)}} end
		union all
		select diff.pedido_id, diff.depois_versao, stored.{{.Version}} is null
		from reprocessamento_diff diff
		left join {{relation .Schema .Name}} stored on {{.MatchEvent "stored" "diff.pedido_id"}}
		where diff.execucao_id = @approved_apply and {{template "in range"}} and (
				(select count(distinct eventos) > 1 from reprocessamento where id in (@simulation, @approved_apply))
				or exists (select from reprocessamento_particao where execucao_id = @approved_apply and passagens > 1))
			and case when (stored.{{.Version}} > diff.depois_versao) is not true
			and not {{template "ends so" (asLocked .)}}
				then not exists (
					select from reprocessamento_diff
					where execucao_id = @simulation and pedido_id = diff.pedido_id offset 0) end)
	select event.posicao as position, event.id, event.pedido_id as order
	from shown, lateral (
		select * from evento_arquivado
		where pedido_id = shown.pedido_id and versao <= shown.depois_versao order by versao desc limit 1) event
	-- The approval has left these keys out, or the apply names them already.
	where shown.pedido_id not in (
			select unnest(pedidos_excluidos) from reprocessamento where id = @approved_apply
			union all
			select pedido_id from reprocessamento_falha
			where execucao_id = @approved_apply and pedido_id is not null and efeitos is null)
		and not (shown.is_gone and {{template "may be deleted" .}})
		and not {{template "decided since" (asSimulated .)}}
{{- end}}`
