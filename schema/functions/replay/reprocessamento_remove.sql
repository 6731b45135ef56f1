-- Refuses to delete a replay that has to stay, and marks the verdict of one that goes. The owner of the table could
-- switch the rule off, and is not held to it.
create or replace function ESQUEMA.reprocessamento_remove() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
declare
    motivo text := ESQUEMA.reprocessamento_retido(old);
begin
    if motivo is not null and not pg_has_role((select relowner from pg_class where oid = tg_relid), 'usage') then
        raise exception 'the replay % is kept (%)', quote_literal(old.id), motivo using errcode = 'insufficient_privilege';
    end if;
    update ESQUEMA.verificacao set removida_em = clock_timestamp() where execucao_id = old.id and removida_em is null;
    return old;
end
$$;
