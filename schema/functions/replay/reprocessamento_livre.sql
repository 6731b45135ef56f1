-- A new replay must not inherit rows. This runs after the insert, which has waited for a concurrent removal.
create or replace function ESQUEMA.reprocessamento_livre() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if exists (select from ESQUEMA.reprocessamento_remocao where execucao_id = new.id) then
        raise exception 'the rows of an earlier % are still being removed: finish that with "reprise replay delete %"',
            quote_literal(new.id), new.id using errcode = 'object_in_use';
    end if;
    return null;
end
$$;
