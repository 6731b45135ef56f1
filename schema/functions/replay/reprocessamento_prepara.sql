-- Serves changes by roles that may not write the ledger: they prepare simulations alone. The triggers name the ledger
-- in text, so that its table can be replaced by a partitioned one.
create or replace function ESQUEMA.reprocessamento_prepara() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then
        if tg_op = 'DELETE' then
            new := old;
        end if;
        if exists (select from ESQUEMA.reprocessamento r where r.id = new.execucao_id and r.modo = 'simular') then
            return new;
        end if;
    end if;
    raise exception 'permission denied for table %: it says what is sent next, and role % may not send', tg_table_name, current_user
        using errcode = 'insufficient_privilege';
end
$$;
