-- Returns the places of those among some effects of a kind that a repair's step resembles, each with the key of such a
-- step. That step has gone to the effect's destination since the event, or with p_outro_caminho to another path of that
-- host. Its content has an address or an id of the effect. The key of the event is one of those. Words count only in a
-- content that has nothing better, and so does the event's id. Steps that were settled before p_desde are left out.
create or replace function ESQUEMA.reparo_parecidos(p_tipo text, p_eventos text[], p_conteudos jsonb[],
        p_outro_caminho boolean, p_desde timestamptz default '-infinity') returns table (lugar int, passo text)
    language plpgsql stable set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off
    set plan_cache_mode = force_generic_plan as $$
begin
    return query with alvo as materialized (
        select caminho.destino, coalesce(d.comuns, '{}') as comuns
        from ESQUEMA.efeito_destino d, lateral (
            select d.destino where not p_outro_caminho
            union all
            select outro.destino from ESQUEMA.destino_maquina proprio join ESQUEMA.destino_maquina outro using (maquina)
            where p_outro_caminho and proprio.destino = d.destino and outro.destino <> d.destino) caminho
        where d.tipo_efeito = p_tipo and ESQUEMA.reparo_usou(caminho.destino))
    select distinct on (efeito.numero) efeito.numero::int, parecido.chave
    from alvo, unnest(p_eventos, p_conteudos) with ordinality efeito(evento, conteudo, numero),
    lateral (select pedido_id, ocorrido_em from ESQUEMA.evento_arquivado where id = efeito.evento offset 0) e,
    lateral (
        select coalesce(array_agg(valor) filter (where not palavra), array_agg(valor) filter (where palavra)
                || array(select valor from ESQUEMA.reparo_valores(to_jsonb(efeito.evento))))
            || array(select valor from ESQUEMA.reparo_valores(to_jsonb(e.pedido_id))) as valores,
            -- The row of "order-18" has the id 18, but so do rows of other tables. Two addresses tell them apart.
            array(select valor
                from ESQUEMA.reparo_valores(to_jsonb(substring(e.pedido_id from '[^-_/:]+$')))) as finais
        from ESQUEMA.reparo_valores(efeito.conteudo) where valor <> all(alvo.comuns) offset 0) marcas,
    lateral (
        select v.chave from unnest(valores || finais) marca, lateral (
            select chave from ESQUEMA.reparo_valor
            where destino = alvo.destino and valor = marca and planejado_em >= e.ocorrido_em offset 0) v,
            lateral (select * from ESQUEMA.efeito_aplicado where chave = v.chave offset 0) f
        where (marca = any(valores) or (f.conteudo::text ~ '@' and efeito.conteudo::text ~ '@') is not true)
            and f.atualizado_em >= p_desde and (f.desfecho in ('aplicado', 'confirmado') or f.estado = 'incerto'
                or (f.estado = 'reservado' and (not f.livre or f.pode_ter_saido)))
        limit 1) parecido
    order by efeito.numero, parecido.chave;
end
$$;
