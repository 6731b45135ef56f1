-- Wakes the live consumer. A lost notification costs latency only: it polls as well.
create or replace function ESQUEMA.evento_arquivado_avisa() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    perform pg_notify('evento_arquivado', '');
    return null;
end
$$;
