-- Purges one page of the contents and answers of finished effects, with the payloads of their events. An event
-- among the failures of a live consumer or an open apply keeps its payload: another of its effects is still to be sent.
-- A correction quotes what was told, so the effects in the scope of a spared replay that has found some keep theirs.
create or replace function ESQUEMA.expurga_efeitos(p_antes timestamptz, p_registro bigint, p_manter text[],
    p_depois text[], p_quantos integer, out ultimo text[], out linhas jsonb)
language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    marca jsonb := ESQUEMA.expurgo_marca();
    chaves text[];
    ids text[];
    efeitos bigint;
    ocorrencias bigint;
    corrigem text[] := array(
        select id from unnest(ESQUEMA.expurgo_poupa()) id
        where exists (select from ESQUEMA.reprocessamento_divergencia d where d.execucao_id = id and d.correcao is not null));
    abertas text[] := array(
        select execucao_id from ESQUEMA.reprocessamento_checkpoint where split_part(execucao_id, '/', 1) = 'ao-vivo'
        union all
        select id from ESQUEMA.reprocessamento r
        where modo = 'aplicar' and estado not in ('concluido', 'cancelado') and ESQUEMA.reprocessamento_situacao(r) = 'aberto');
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array[max(l.chave)], array_agg(l.chave) filter (where l.velho), array_agg(distinct l.evento_id) filter (where l.velho)
    into ultimo, chaves, ids
    from (select a.chave, a.evento_id, a.estado = 'concluido' and a.atualizado_em < p_antes
              and (a.desfecho = 'recusado' and a.motivo is null) is not true as velho -- a refused one is still owed
          from ESQUEMA.efeito_aplicado a
          where a.chave > coalesce(p_depois[1], '') order by a.chave limit p_quantos) l;
    if ultimo[1] is null then
        ultimo := null;
        return;
    end if;
    if corrigem <> '{}' then
        chaves := array(
            select a.chave from ESQUEMA.efeito_aplicado a where a.chave = any(chaves) and a.evento_id not in (
                select e.id from ESQUEMA.expurgo_retidos(ids, corrigem) retido
                join ESQUEMA.evento_arquivado e on e.posicao = retido.posicao where retido.motivo = 'replay'));
    end if;
    if p_registro is null then
        select count(*) into efeitos from ESQUEMA.efeito_aplicado a
        where a.chave = any(chaves) and (a.conteudo <> marca or a.resultado <> marca or a.contexto is not null);
        select count(*) into ocorrencias from ESQUEMA.efeito_ocorrencia o
        where o.chave = any(chaves) and o.tipo <> 'decisao-recusada' and (o.detalhe <> '' or o.resposta <> marca);
    else
        update ESQUEMA.efeito_aplicado a
        set conteudo = case when a.conteudo is not null then marca end, resultado = case when a.resultado is not null then marca end,
            contexto = null
        where a.chave = any(chaves) and a.estado = 'concluido' and (a.conteudo <> marca or a.resultado <> marca or a.contexto is not null);
        get diagnostics efeitos = row_count;
        update ESQUEMA.efeito_ocorrencia o
        set detalhe = '', resposta = case when o.resposta is not null then marca end
        where o.chave = any(chaves) and o.tipo <> 'decisao-recusada' and (o.detalhe <> '' or o.resposta <> marca);
        get diagnostics ocorrencias = row_count;
    end if;
    ids := array(select e.id from ESQUEMA.evento_arquivado e where e.id = any(ids) and not exists (
        select from ESQUEMA.reprocessamento_falha f
        where f.execucao_id = any(abertas) and f.posicao = e.posicao and f.encerrada_em is null));
    linhas := jsonb_build_object('efeito_aplicado', efeitos, 'efeito_ocorrencia', ocorrencias,
        'evento_arquivado', ESQUEMA.expurga_payloads(p_antes, p_registro, p_manter, ids));
end
$$;
revoke execute on function ESQUEMA.expurga_efeitos(timestamptz, bigint, text[], text[], int) from public;
