-- Returns the key of a repair's step that may have done what an effect is to do, or null. Such a step has gone to the
-- same destination since the event, and its content has an address or an id of the effect. The key of the event is one
-- of those. A content that has none is also compared by the event's id, and by the end of its key.
create or replace function ESQUEMA.reparo_antecipou(p_evento text, p_tipo text, p_conteudo jsonb) returns text
    language plpgsql stable set search_path = pg_catalog, pg_temp set jit = off set enable_seqscan = off as $$
declare
    alvo record;
    valores bigint[];
    passo text;
begin
    for alvo in
        select d.destino, coalesce(d.comuns, '{}') as comuns, e.pedido_id, e.ocorrido_em
        from ESQUEMA.efeito_destino d, ESQUEMA.evento_arquivado e
        where d.tipo_efeito = p_tipo and e.id = p_evento
            and exists (select from ESQUEMA.reparo_valor v where v.destino = d.destino offset 0)
    loop
        valores := array(select valor from ESQUEMA.reparo_valores(p_conteudo) where valor <> all(alvo.comuns));
        valores := valores || array(select valor from ESQUEMA.reparo_valores(case when valores = '{}'
            then jsonb_build_array(alvo.pedido_id, p_evento, substring(alvo.pedido_id from '[^-_/:]+$'))
            else to_jsonb(alvo.pedido_id) end));
        select v.chave into passo
        from ESQUEMA.reparo_valor v, lateral (select * from ESQUEMA.efeito_aplicado where chave = v.chave offset 0) f
        where v.destino = alvo.destino and v.valor = any(valores) and v.planejado_em >= alvo.ocorrido_em
            and (f.desfecho in ('aplicado', 'confirmado') or f.estado = 'incerto'
                or (f.estado = 'reservado' and (not f.livre or f.pode_ter_saido)))
        limit 1;
        exit when found;
    end loop;
    return passo;
end
$$;
