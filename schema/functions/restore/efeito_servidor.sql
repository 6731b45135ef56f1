-- The server as it is. A copy of the database has an identity of its own, and so has a dump that was loaded over the same
-- database, because that creates the tables anew. The control file names the timeline of the last checkpoint, which a
-- promotion is ahead of. A withheld function fails even in a branch of "case" that is not taken.
create or replace function ESQUEMA.efeito_servidor(out sistema bigint, out linha int) language plpgsql volatile
    set search_path = pg_catalog, pg_temp as $$
declare
    aqui record;
begin
    select c.sem_wal, c.sem_controle, c.banco <> d.oid as copia, d.oid as banco,
        c.tabela <> c.tableoid as recarregada, c.tableoid as tabela into aqui
    from ESQUEMA.efeito_continuidade c, pg_database d where d.datname = current_database();
    sistema := 1;
    linha := 1;
    if not aqui.sem_controle then
        sistema := (pg_control_system()).system_identifier;
    end if;
    if aqui.copia then
        sistema := sistema # aqui.banco::bigint;
    end if;
    if aqui.recarregada then
        -- The database's id has the low half, so that the two cannot cancel each other.
        sistema := sistema # (aqui.tabela::bigint << 32);
    end if;
    if not aqui.sem_wal then
        linha := ('x' || left(pg_walfile_name(pg_current_wal_insert_lsn()), 8))::bit(32)::int;
    elsif not aqui.sem_controle then
        linha := (pg_control_checkpoint()).timeline_id;
    end if;
end
$$;
