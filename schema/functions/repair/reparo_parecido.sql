-- Returns the key of a repair's step that resembles an effect, or null. Such a step has gone to the effect's destination
-- since the event, or with p_outro_caminho to another path of that host. Its content has an address or an id of the
-- effect. The key of the event is one of those. Words count only in a content that has nothing better, and so does the
-- event's id.
create or replace function ESQUEMA.reparo_parecido(p_evento text, p_tipo text, p_conteudo jsonb, p_outro_caminho boolean)
    returns text
    language plpgsql stable set search_path = pg_catalog, pg_temp set jit = off set enable_seqscan = off as $$
declare
    alvo record;
    valores bigint[];
    palavras bigint[];
    finais bigint[];
    passo text;
begin
    for alvo in
        select caminho.destino, coalesce(d.comuns, '{}') as comuns, e.pedido_id, e.ocorrido_em
        from ESQUEMA.efeito_destino d join ESQUEMA.evento_arquivado e on e.id = p_evento, lateral (
            select d.destino where not p_outro_caminho
            union all
            select outro.destino from ESQUEMA.destino_maquina proprio join ESQUEMA.destino_maquina outro using (maquina)
            where p_outro_caminho and proprio.destino = d.destino and outro.destino <> d.destino) caminho
        where d.tipo_efeito = p_tipo
            and exists (select from ESQUEMA.reparo_valor v where v.destino = caminho.destino offset 0)
    loop
        select array_agg(valor) filter (where not palavra), array_agg(valor) filter (where palavra) into valores, palavras
        from ESQUEMA.reparo_valores(p_conteudo) where valor <> all(alvo.comuns);
        valores := coalesce(valores, palavras || array(select valor from ESQUEMA.reparo_valores(to_jsonb(p_evento))))
            || array(select valor from ESQUEMA.reparo_valores(to_jsonb(alvo.pedido_id)));
        -- The row of "order-18" has the id 18, but so do rows of other tables. Two addresses tell them apart.
        finais := array(select valor from ESQUEMA.reparo_valores(to_jsonb(substring(alvo.pedido_id from '[^-_/:]+$'))));
        select v.chave into passo
        from ESQUEMA.reparo_valor v, lateral (select * from ESQUEMA.efeito_aplicado where chave = v.chave offset 0) f
        where v.destino = alvo.destino and v.valor = any(valores || finais) and v.planejado_em >= alvo.ocorrido_em
            and (v.valor = any(valores) or (f.conteudo::text ~ '@' and p_conteudo::text ~ '@') is not true)
            and (f.desfecho in ('aplicado', 'confirmado') or f.estado = 'incerto'
                or (f.estado = 'reservado' and (not f.livre or f.pode_ter_saido)))
        limit 1;
        exit when found;
    end loop;
    return passo;
end
$$;
