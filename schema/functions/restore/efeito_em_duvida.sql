-- Refuses (RP003) on the server that the ledger knows, where nothing is in doubt.
create or replace function ESQUEMA.efeito_em_duvida() returns void language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if exists (select from ESQUEMA.efeito_continuidade c, ESQUEMA.efeito_servidor() s where (c.sistema, c.linha) = (s.sistema, s.linha)) then
        raise exception 'nothing is in doubt: the ledger is where it was' using errcode = 'RP003';
    end if;
end
$$;
