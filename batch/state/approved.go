package state

// An approval binds state. The diff of a simulation has each row as the approver saw it, and as it was to end. So the
// statements of an approved apply leave a row alone that somebody has edited since, and its end is compared with that
// diff.

// Approved returns the table with the statements of an approved apply. WriteSome is then not sure if it has met an
// edited row, and Put and Remove leave such a row alone and return its key with "edited".
func (t *Table) Approved() (*Table, error) {
	bound := *t
	bound.isApproved = true
	return &bound, bound.generate()
}

// IsApproved reports whether the statements are those of an approved apply.
func (t *Table) IsApproved() bool { return t.isApproved }

// rowAsFound is the value of the templates that compare a row with a diff. Its fields are SQL.
type rowAsFound struct {
	*Table
	Event, At, Has, Wanted string // the event's key; the row's version and values, or nulls; the values to write
}

// AsLocked describes the row "c" that is to get the values of "n".
func (t *Table) AsLocked() any {
	if t.Integer() {
		return rowAsFound{t, "n.pedido", "c." + t.Version.Quoted, t.Stored("c"), "n.v1"}
	}
	return rowAsFound{t, "n.pedido", "c." + t.Version.Quoted, t.ImageStored("c"), t.ImageOf("n")}
}

// AsOverwritten describes the image from before that Write has in "v".
func (t *Table) AsOverwritten() any {
	if t.Integer() {
		return rowAsFound{t, "v.pedido", "v.antes_versao", "v.antes", "v.v1"}
	}
	return rowAsFound{t, "v.pedido", "v.antes_versao", "v.antes_estado", t.ImageOf("v")}
}

const approvedSQL = `
{{- /* The row has the values with which the row "d" of a diff ends. */ -}}
{{define "ends so"}}
	(case when d.depois_estado = 'null' then {{.At}} is null
		else {{.Has}} = d.depois{{if not .Integer}}_estado{{end}} end) is true
{{- end}}

{{- /* The apply $4 would overwrite values that its simulation has not seen, and that nothing explains: neither an
archived event which the row has reached since, nor the write of this or another apply since, nor a revert that has
removed the row. Values that a revert has restored count as an edit, because they may be a person's. */ -}}
{{define "edited"}}
	exists (
		select from reprocessamento_diff d
		where d.execucao_id = (select simulacao_id from reprocessamento where id = $4::text)
			and d.pedido_id = {{.Event}} and {{.Has}} is distinct from d.antes{{if not .Integer}}_estado{{end}}
			and not {{template "ends so" .}}
			and not exists (
				select from evento_arquivado e
				where e.pedido_id = {{.Event}} and e.versao = coalesce({{.At}}, {{.Tombstone .Event}})
					and (e.versao <= d.antes_versao) is not true
				offset 0)
			and not exists (
				select from reprocessamento simulation, reprocessamento other, lateral (
					select * from reprocessamento_diff
					where execucao_id = other.id and pedido_id = {{.Event}} offset 0) d
				where simulation.id = (select simulacao_id from reprocessamento where id = $4::text)
					and other.manipulador = simulation.manipulador and other.modo = 'aplicar'
					and (greatest(other.terminado_em, other.revertido_em) > simulation.planejado_em
						or other.terminado_em is null)
					and ({{template "ends so" .}}
						or other.revertido_em is not null and {{.At}} is null and d.antes_versao is null)
				offset 0)
		offset 0)
{{- end}}

{{define "Astray"}}
	with astray as materialized (
		select d.pedido_id, d.depois_versao, c.{{.Version}} is null as is_gone
		from reprocessamento_diff d
		left join lateral (select * from {{.Name}} c where c.{{.Key}} = {{.Cast "d.pedido_id"}} offset 0) c on true
		where d.execucao_id = $2 and (c.{{.Version}} > d.depois_versao) is not true
			and not {{template "ends so" .AsLocked}})
	select event.posicao as position, event.id, event.pedido_id as order
	from astray, lateral (
		select * from evento_arquivado
		where pedido_id = astray.pedido_id and versao <= astray.depois_versao order by versao desc limit 1) event
	-- The apply names these keys already.
	where astray.pedido_id not in (
			select pedido_id from reprocessamento_falha where execucao_id = $1 and pedido_id is not null)
		-- A later event may have deleted the row.
		and not (astray.is_gone and exists (
			select from evento_arquivado where pedido_id = astray.pedido_id and versao > astray.depois_versao offset 0))
		-- A person has decided about the row since.
		and not exists (
			select from excecao_valor kept join excecao decision on decision.numero = kept.excecao
			where kept.chave = astray.pedido_id and greatest(decision.vigente_em, decision.suspensa_em) > (
				select planejado_em from reprocessamento where id = $2)
			offset 0)
{{- end}}`
