-- Keeps jobs from a runner that is older than the database: it would work replays without the newer guards. A runner's
-- name in the job queue ends with its schema version. The job stays available, and no error is raised, because the
-- runner asks several times a second.
create or replace function ESQUEMA.reprise_tarefa_tomada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if ESQUEMA.reprise_atual(substring(new.attempted_by[cardinality(new.attempted_by)] from '-v([0-9]{1,9})$')::bigint) then
        return new;
    end if;
    return null;
end
$$;
