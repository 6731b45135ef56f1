-- Notes the hosts of some destinations, which p_maquinas has by destination. If a kind of effect now shares its host with
-- a repair's requests, it finds the values that most effects of that kind have, because those name nobody.
create or replace function ESQUEMA.destino_maquina_anota(p_maquinas jsonb) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
begin
    insert into ESQUEMA.destino_maquina (destino, maquina)
    select key, value from jsonb_each_text(p_maquinas) order by 1 on conflict do nothing;
    perform ESQUEMA.efeito_destino_amostra(d.tipo_efeito, '{}', '{}')
    from ESQUEMA.efeito_destino d join ESQUEMA.destino_maquina proprio using (destino)
    where d.comuns is null and exists (
        select from ESQUEMA.destino_maquina outro
        where outro.maquina = proprio.maquina and outro.destino <> proprio.destino
            and exists (select from ESQUEMA.reparo_valor v where v.destino = outro.destino offset 0));
end
$$;
revoke execute on function ESQUEMA.destino_maquina_anota(jsonb) from public;
