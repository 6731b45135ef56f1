-- Keeps an older process from renewing its hold on a replay in the foreground. It gets no jobs, so it would only keep
-- the new runners out. It ends when the renewal finds no row.
create or replace function ESQUEMA.reprise_condutor_mantido() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if exists (select from ESQUEMA.executor e where e.id = new.condutor and not ESQUEMA.reprise_atual(e.esquema)) then
        return null;
    end if;
    return new;
end
$$;
