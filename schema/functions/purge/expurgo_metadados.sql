-- The metadata of an erased event: its mark, and the source of a CloudEvent, which is part of its identity.
create or replace function ESQUEMA.expurgo_metadados(p_fonte text) returns jsonb language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select jsonb_strip_nulls(jsonb_build_object('apagado', true, 'ce_source', nullif(p_fonte, '')))
$$;
grant execute on function ESQUEMA.expurgo_metadados(text) to public;
