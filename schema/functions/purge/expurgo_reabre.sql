-- Takes the mark of a purge off an effect that gets new data, such as a receipt or a late answer, so that the next
-- purge looks at it again. The same goes for the effects of a purged event that gets its payload back, or that is
-- deleted and may come back with it.
create or replace function ESQUEMA.expurgo_reabre() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp
    set plan_cache_mode = force_generic_plan
    set enable_seqscan = off set jit = off as $$
begin
    if tg_relid = 'ESQUEMA.efeito_ocorrencia'::regclass then
        update ESQUEMA.efeito_aplicado set expurgo = '' where chave = new.chave and expurgo <> '';
    elsif coalesce(pg_partition_root(tg_relid), tg_relid) = 'ESQUEMA.efeito_aplicado'::regclass then
        new.expurgo := '';
    elsif coalesce(pg_partition_root(tg_relid), tg_relid) = 'ESQUEMA.evento_arquivado'::regclass then
        update ESQUEMA.efeito_aplicado set expurgo = '' where chave = any(ESQUEMA.expurgo_chaves(array[old.id])) and expurgo <> '';
    else
        raise exception 'this function serves ledger and archive alone' using errcode = 'insufficient_privilege';
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.expurgo_reabre() from public;
