-- Reports whether an erasure covers an event: by its id, or by its order if it occurred before the erasure.
create or replace function ESQUEMA.expurgo_abrange(p_id bytea, p_pedido bytea, p_em timestamptz) returns boolean
    language sql stable set search_path = pg_catalog, pg_temp as $$
    select exists (select from ESQUEMA.expurgo_alvo
        where resumo = any(array[sha256('e'::bytea || p_id), sha256('p'::bytea || p_pedido)]) and p_em <= ate)
$$;
grant execute on function ESQUEMA.expurgo_abrange(bytea, bytea, timestamptz) to public;
