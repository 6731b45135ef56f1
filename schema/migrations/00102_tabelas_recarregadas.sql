-- A dump that is loaded over the same database keeps the server, the timeline and the database's id. Only the tables get
-- new ids, so this table remembers its own. A dump has the type oid as a plain number, which a load leaves as it is.
alter table efeito_continuidade add column tabela oid;
update efeito_continuidade set tabela = tableoid;

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/restore/efeito_servidor.sql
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

reset check_function_bodies;
-- End of the copies.
