-- Records a runner's sign of life. It returns false if the ledger is interrupted.
create or replace function ESQUEMA.efeito_continuidade_vista() returns boolean language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    update ESQUEMA.efeito_continuidade c set vista_em = clock_timestamp()
    from ESQUEMA.efeito_servidor() s where (c.sistema, c.linha) = (s.sistema, s.linha);
    return found;
end
$$;
revoke execute on function ESQUEMA.efeito_continuidade_vista() from public;
