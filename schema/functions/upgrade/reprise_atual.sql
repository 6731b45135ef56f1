-- Whether a program with this schema version knows every rule of the database. One that names no version does not.
create or replace function ESQUEMA.reprise_atual(p_esquema bigint) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select (p_esquema >= max(version_id)) is true from ESQUEMA.reprise_migracao where is_applied
$$;
grant execute on function ESQUEMA.reprise_atual(bigint) to public;
