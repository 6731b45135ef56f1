package state

// historySQL compares the rows of a fold with the archive. Events of all types count: they share a key's versions.
const historySQL = `
{{define "History"}}
	select listed.chave as key, stored.{{.Version}} as stored, archived.events, archived.newest,
		(select min(event.versao) from evento_arquivado event
			where event.pedido_id = listed.chave and event.versao > greatest(stored.{{.Version}}, listed.base)) as next,
		inherited.versao as inherited, inherited.estado as image,
		inherited.versao is not null and not exists (
			select from evento_arquivado event
			where event.pedido_id = listed.chave and event.versao = inherited.versao offset 0) as unarchived,
		inherited.versao is not null and exists (
			select from evento_arquivado event
			where event.pedido_id = listed.chave and event.versao in (1, inherited.versao)
				and event.payload = expurgo_marca() offset 0) as purged
	from unnest(@keys::text[], @bases::bigint[]) listed(chave, base)
	left join lateral (
		select * from {{relation .Schema .Name}} stored
		where {{.MatchEvent "stored" "listed.chave"}} and stored.{{.Version}} > listed.base offset 0) stored on true
	left join lateral (
		select * from estado_herdado inherited
		where inherited.tabela = {{.Regclass}} and inherited.chave = listed.chave
			and inherited.versao > listed.base offset 0) inherited on true
	cross join lateral (
		select count(*) as events, coalesce(max(event.versao), listed.base) as newest from evento_arquivado event
		where event.pedido_id = listed.chave and event.versao > listed.base
			and event.versao <= stored.{{.Version}}) archived
{{- end}}

{{- /* A row is kept whenever its own event is not archived or is purged, and once if that holds for the key's first. */ -}}
{{define "Inherit"}}
	insert into estado_herdado (tabela, chave, versao, estado)
	select {{.Regclass}}, listed.chave, listed.versao, listed.estado::jsonb
	from unnest(@keys::text[], @row_versions::bigint[], @images::text[]) listed(chave, versao, estado)
	where listed.versao > 0 and (
		not exists (select from evento_arquivado event
			where event.pedido_id = listed.chave and event.versao = listed.versao
				and event.payload <> expurgo_marca() offset 0)
		or not exists (select from evento_arquivado event
				where event.pedido_id = listed.chave and event.versao = 1 and event.payload <> expurgo_marca() offset 0)
			and not exists (
				select from estado_herdado inherited
				where inherited.tabela = {{.Regclass}} and inherited.chave = listed.chave offset 0))
	on conflict (tabela, chave) do update set versao = excluded.versao, estado = excluded.estado
{{- end}}`

// History is what the archive holds of a key beyond its base: the version of its snapshot, or 0.
type History struct {
	Key string
	// Stored is the version of the key's row. It is nil if the key has no row beyond the base.
	Stored *int64
	// Events counts the archived events between the base and the row.
	Events int64
	// Newest is the version of the last of these events, or the base if there is none.
	Newest int64
	// Next is the first archived version beyond both the base and the row.
	Next *int64

	// Inherited is the version of a row from which the live consumer once continued.
	Inherited *int64
	// Image has the values of that row.
	Image []byte
	// Unarchived says that the archive lacks the event of that row.
	Unarchived bool
	// Purged says that this event, or the key's first one, is purged.
	Purged bool
}

// Numbering returns [replay.Table.Versions].
func (t *Table) Numbering() string { return t.described.Versions }
