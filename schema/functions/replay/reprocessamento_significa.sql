-- Refuses a change to what a replay means. Its triggers say which columns those are.
create or replace function ESQUEMA.reprocessamento_significa() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    raise exception 'what % means does not change', quote_literal(old.id) using errcode = 'insufficient_privilege';
end
$$;
