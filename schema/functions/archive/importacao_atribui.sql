-- Stores the role that connected, whatever the client says.
create or replace function ESQUEMA.importacao_atribui() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    new.papel := session_user;
    return new;
end
$$;
