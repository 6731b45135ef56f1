-- What stands where data was. No program takes it for a payload.
create or replace function ESQUEMA.expurgo_marca() returns jsonb language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select '{"expurgado": "removed by reprise purge"}'::jsonb
$$;
