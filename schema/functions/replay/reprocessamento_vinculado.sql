-- Serves changes by roles that may not write the ledger: the results of a simulation stay as they were approved, for as
-- long as its apply can send.
create or replace function ESQUEMA.reprocessamento_vinculado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
declare
    simulacoes text[];
begin
    if tg_relid = 'ESQUEMA.reprocessamento'::regclass then
        simulacoes := array[old.id];
    else
        simulacoes := array[old.execucao_id, new.execucao_id];
    end if;
    if exists (select from ESQUEMA.reprocessamento a
            where a.simulacao_id = any(simulacoes) and a.estado not in ('concluido', 'cancelado')) then
        raise exception 'permission denied for table %: the results of an approved simulation do not change', tg_table_name
            using errcode = 'insufficient_privilege';
    end if;
    return coalesce(new, old);
end
$$;
