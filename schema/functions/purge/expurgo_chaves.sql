-- Returns every key that a finished effect of some events can have. The ledger has no index by event, but a key is
-- either made of event and kind, or is in the index of parts. The kinds come from the ledger, not from a configuration.
create or replace function ESQUEMA.expurgo_chaves(p_ids text[]) returns text[]
    language sql stable set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
    select array(
        select id || ':' || grupo.tipo_efeito from ESQUEMA.efeito_grupos() grupo, unnest(p_ids) id
        union
        select a.chave from ESQUEMA.efeito_aplicado a
        where a.evento_id = any(p_ids) and a.chave <> a.evento_id || ':' || a.tipo_efeito)
$$;
