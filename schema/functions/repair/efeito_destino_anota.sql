-- Notes where the effects of some kinds go, and returns those kinds whose destination a repair file has used too.
create or replace function ESQUEMA.efeito_destino_anota(p_tipos text[], p_destinos text[]) returns setof text
    language sql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
    insert into ESQUEMA.efeito_destino (tipo_efeito, destino)
    select * from unnest(p_tipos, p_destinos) order by 1, 2 on conflict do nothing;
    select distinct tipo_efeito from ESQUEMA.efeito_destino d
    where tipo_efeito = any(p_tipos) and ESQUEMA.reparo_usou(d.destino);
$$;
revoke execute on function ESQUEMA.efeito_destino_anota(text[], text[]) from public;
