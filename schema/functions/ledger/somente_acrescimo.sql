-- Refuses the statement: the table is evidence, and only grows.
create or replace function ESQUEMA.somente_acrescimo() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    raise exception '% is append-only', tg_table_name using errcode = 'insufficient_privilege';
end
$$;
