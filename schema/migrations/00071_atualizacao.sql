-- The database names the oldest client that it serves, and gives no work to a runner that is older than itself.

alter table executor add column esquema bigint;

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/upgrade/reprise_atual.sql
create or replace function ESQUEMA.reprise_atual(p_esquema bigint) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select (p_esquema >= max(version_id)) is true from ESQUEMA.reprise_migracao where is_applied
$$;
grant execute on function ESQUEMA.reprise_atual(bigint) to public;

-- Source: functions/upgrade/reprise_cliente_minimo.sql
create or replace function ESQUEMA.reprise_cliente_minimo() returns bigint language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select 70
$$;
grant execute on function ESQUEMA.reprise_cliente_minimo() to public;

-- Source: functions/upgrade/reprise_condutor_mantido.sql
create or replace function ESQUEMA.reprise_condutor_mantido() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if exists (select from ESQUEMA.executor e where e.id = new.condutor and not ESQUEMA.reprise_atual(e.esquema)) then
        return null;
    end if;
    return new;
end
$$;

-- Source: functions/upgrade/reprise_disparo_tomado.sql
create or replace function ESQUEMA.reprise_disparo_tomado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if exists (select from ESQUEMA.executor e where e.id = new.executor and not ESQUEMA.reprise_atual(e.esquema)) then
        raise exception 'this runner is older than the database: stop it, and start the new program' using errcode = 'RP011';
    end if;
    return new;
end
$$;

-- Source: functions/upgrade/reprise_tarefa_tomada.sql
create or replace function ESQUEMA.reprise_tarefa_tomada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if ESQUEMA.reprise_atual(substring(new.attempted_by[cardinality(new.attempted_by)] from '-v([0-9]{1,9})$')::bigint) then
        return new;
    end if;
    return null;
end
$$;

reset check_function_bodies;
-- End of the copies.

create trigger reprise_disparo_tomado before insert on agenda_disparo for each row
    execute function reprise_disparo_tomado();
create trigger reprise_condutor_mantido before update of condutor_ate on reprocessamento for each row
    when (new.condutor_ate > old.condutor_ate) execute function reprise_condutor_mantido();
