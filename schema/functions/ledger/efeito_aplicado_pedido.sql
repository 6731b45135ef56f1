-- Stores the order of an effect that becomes uncertain, by which the review queue sorts. Many effects may become
-- uncertain at once, so the look-up is planned once, for an archive of any size.
create or replace function ESQUEMA.efeito_aplicado_pedido() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp
    set plan_cache_mode = force_generic_plan
    set enable_seqscan = off set jit = off as $$
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.efeito_aplicado'::regclass then
        raise exception 'this function serves efeito_aplicado alone' using errcode = 'insufficient_privilege';
    end if;
    new.pedido := coalesce((select left(a.pedido_id, 256) from ESQUEMA.evento_arquivado a where a.id = new.evento_id), '');
    return new;
end
$$;
revoke execute on function ESQUEMA.efeito_aplicado_pedido() from public;
