-- Stops all sending until a recovery. A process calls it when it remembers a later place of the log than the server
-- has, because an earlier state of the data has come back.
create or replace function ESQUEMA.efeito_interrompe() returns void language sql
    security definer set search_path = pg_catalog, pg_temp as $$
    update ESQUEMA.efeito_continuidade c set sistema = 0
    from ESQUEMA.efeito_servidor() s where (c.sistema, c.linha) = (s.sistema, s.linha)
$$;
revoke execute on function ESQUEMA.efeito_interrompe() from public;
