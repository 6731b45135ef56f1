-- Refuses (RP002) if the ledger may know less than was sent: it is on another server or timeline, or, as far as the
-- caller remembers, at an earlier place of the log. p_marca and p_vez are what it returned last, or 0.
create or replace function ESQUEMA.efeito_continua(p_marca bigint, p_vez int, out marca bigint, out vez int)
    language plpgsql volatile set search_path = pg_catalog, pg_temp as $$
declare
    c record;
    s record := ESQUEMA.efeito_servidor();
begin
    select * into c from ESQUEMA.efeito_continuidade;
    marca := p_marca;
    vez := c.vez;
    if not c.sem_wal then
        marca := pg_current_wal_flush_lsn() - '0/0'::pg_lsn; -- a crash of the server takes nothing of this back
    end if;
    if ((c.sistema, c.linha) = (s.sistema, s.linha) and (marca >= p_marca or c.vez <> p_vez)) is not true then
        raise exception 'the database was restored or failed over: it may not know what was sent last' using errcode = 'RP002',
            hint = 'say what is in doubt with reprise recover';
    end if;
end
$$;
