-- Keeps the slots of schedules from a runner that is older than the database: it would queue their replays by its old
-- rules, such as a check without a verdict. A person's "run now" has no row among the processes.
create or replace function ESQUEMA.reprise_disparo_tomado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if exists (select from ESQUEMA.executor e where e.id = new.executor and not ESQUEMA.reprise_atual(e.esquema)) then
        raise exception 'this runner is older than the database: stop it, and start the new program' using errcode = 'RP011';
    end if;
    return new;
end
$$;
