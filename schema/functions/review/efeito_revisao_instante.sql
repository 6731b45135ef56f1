-- An instant as the hash covers it: microseconds since 1970.
create or replace function ESQUEMA.efeito_revisao_instante(t timestamptz) returns text language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select (extract(epoch from t) * 1000000)::bigint::text
$$;
