-- Whether a repair file has sent a request to a destination. Among few destinations the planner expects an early hit,
-- and would scan all addresses for a destination that has none.
create or replace function ESQUEMA.reparo_usou(p_destino text) returns boolean
    language plpgsql stable set search_path = pg_catalog, pg_temp set enable_seqscan = off set enable_bitmapscan = off
    set jit = off set plan_cache_mode = force_generic_plan as $$
begin
    return exists (select from ESQUEMA.reparo_valor where destino = p_destino);
end
$$;
