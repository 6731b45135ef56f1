-- The schema version of the oldest client that this database serves. A consumer asks when it finds a schema that is
-- newer than its own, and must not need a new right for that.
create or replace function ESQUEMA.reprise_cliente_minimo() returns bigint language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select 70
$$;
grant execute on function ESQUEMA.reprise_cliente_minimo() to public;
