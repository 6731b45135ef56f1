package state

// historySQL compares the rows of a fold with the archive. Events of all types count: they share a key's versions.
const historySQL = `
{{define "History"}}
	select u.chave as key, c.{{.Version}} as stored, a.events, a.newest,
		(select min(e.versao) from evento_arquivado e
			where e.pedido_id = u.chave and e.versao > greatest(c.{{.Version}}, u.base)) as next,
		h.versao as inherited, h.estado as image,
		h.versao is not null and not exists (
			select from evento_arquivado e where e.pedido_id = u.chave and e.versao = h.versao offset 0) as unarchived,
		h.versao is not null and exists (
			select from evento_arquivado e
			where e.pedido_id = u.chave and e.versao in (1, h.versao)
				and e.payload = expurgo_marca() offset 0) as purged
	from unnest($1::text[], $2::bigint[]) u(chave, base)
	left join lateral (
		select * from {{.Name}} c where {{.MatchEvent "c" "u.chave"}} and c.{{.Version}} > u.base offset 0) c on true
	left join lateral (
		select * from estado_herdado h
		where h.tabela = {{.Regclass}} and h.chave = u.chave and h.versao > u.base offset 0) h on true
	cross join lateral (
		select count(*) as events, coalesce(max(e.versao), u.base) as newest from evento_arquivado e
		where e.pedido_id = u.chave and e.versao > u.base and e.versao <= c.{{.Version}}) a
{{- end}}

{{- /* A row is kept whenever its own event is not archived or is purged, and once if that holds for the key's first. */ -}}
{{define "Inherit"}}
	insert into estado_herdado (tabela, chave, versao, estado)
	select {{.Regclass}}, u.chave, u.versao, u.estado::jsonb
	from unnest($1::text[], $2::bigint[], $3::text[]) u(chave, versao, estado)
	where u.versao > 0 and (
		not exists (select from evento_arquivado e
			where e.pedido_id = u.chave and e.versao = u.versao and e.payload <> expurgo_marca() offset 0)
		or not exists (select from evento_arquivado e
				where e.pedido_id = u.chave and e.versao = 1 and e.payload <> expurgo_marca() offset 0)
			and not exists (select from estado_herdado h where h.tabela = {{.Regclass}} and h.chave = u.chave offset 0))
	on conflict (tabela, chave) do update set versao = excluded.versao, estado = excluded.estado
{{- end}}`

// History is what the archive holds of a key beyond its base: the version of its snapshot, or 0.
type History struct {
	Key    string
	Stored *int64 // version of its row; nil: none beyond the base
	Events int64  // archived between base and row
	Newest int64  // version of the last of these, or the base
	Next   *int64 // first archived version beyond both

	Inherited  *int64 // version of a row from which the live consumer continued
	Image      []byte // its values
	Unarchived bool   // its event is not archived
	Purged     bool   // its event is purged, or the key's first one
}

// Numbering returns [replay.Table.Versions].
func (t *Table) Numbering() string { return t.described.Versions }
