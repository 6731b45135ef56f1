-- Puts a purge on record, before it begins. Nothing is removed without that.
create or replace function ESQUEMA.expurgo_registra(p_antes timestamptz, p_nota text, p_origem text) returns bigint language sql
    set search_path = pg_catalog, pg_temp as $$
    select id from ESQUEMA.efeito_revisao_acrescenta('expurgo', 'expurgar', coalesce(p_origem, ''), p_nota, false, '', null, p_antes)
$$;
revoke execute on function ESQUEMA.expurgo_registra(timestamptz, text, text) from public;
