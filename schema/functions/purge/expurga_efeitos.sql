-- Purges one page of the contents and answers of finished effects, with the payloads of their events. An event
-- among the failures of a live consumer or an open apply keeps its payload: another of its effects is still to be sent.
-- A correction quotes what was told, so the effects in the scope of a spared replay that has found some keep theirs.
--
-- An effect for which nothing is left to do gets a mark, and later purges do not read it: 'inteiro' if its event's
-- payload is gone too, or 'tipo:' with the event's type if p_manter keeps that. Pages follow the time of the last
-- change. A hash of the key divides the many effects that a seed may give one time.
create or replace function ESQUEMA.expurga_efeitos(p_antes timestamptz, p_registro bigint, p_manter text[],
    p_depois text[], p_quantos integer, out ultimo text[], out linhas jsonb)
language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan
    set enable_seqscan = off set enable_bitmapscan = off set jit = off set datestyle = 'ISO' as $$
declare
    marca jsonb := ESQUEMA.expurgo_marca();
    prontos text[] := array['inteiro'] || array(select 'tipo:' || tipo from unnest(p_manter) tipo);
    depois_em timestamptz := coalesce(p_depois[1]::timestamptz, '-infinity');
    depois_hash bigint := coalesce(p_depois[2]::bigint, -2147483649);
    chaves text[];
    ids text[];
    marcas jsonb; -- by event
    efeitos bigint;
    ocorrencias bigint;
    eventos bigint;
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
    select array[max(pagina.em)::text, (array_agg(pagina.hash order by pagina.em desc, pagina.hash desc))[1]::text],
        array_agg(pagina.chave), array_agg(distinct pagina.evento_id)
    into ultimo, chaves, ids
    from (
        select efeito.* from ESQUEMA.efeito_grupos() grupo, lateral (
            select a.chave, a.evento_id, a.atualizado_em as em, hashtext(a.chave) as hash from ESQUEMA.efeito_aplicado a
            where starts_with(a.estado, 'concluido') and (a.tipo_efeito, a.expurgo) = (grupo.tipo_efeito, grupo.expurgo)
              and (a.atualizado_em, hashtext(a.chave)) > (depois_em, depois_hash) and a.atualizado_em < p_antes
              and (a.desfecho = 'recusado' and a.motivo is null) is not true -- a refused one is still owed
            order by em, hash fetch first (p_quantos) rows with ties) efeito
        where grupo.expurgo <> all(prontos)
          -- The later steps of a repair file, and its undo, need the receipts of all its rows.
          and not exists (select from ESQUEMA.reparo r where r.passos ? grupo.tipo_efeito and (r.repousa_desde < p_antes) is not true)
        order by em, hash fetch first (p_quantos) rows with ties) pagina;
    if chaves is null then
        -- An empty first page is still a page, so that callers list these tables with a count of 0.
        ultimo := case when p_depois is null then array['infinity', '0'] end;
        linhas := '{"efeito_aplicado": 0, "efeito_ocorrencia": 0, "evento_arquivado": 0}';
        return;
    end if;
    if corrigem <> '{}' then
        chaves := array(
            select a.chave from ESQUEMA.efeito_aplicado a where a.chave = any(chaves) and a.evento_id not in (
                select e.id from ESQUEMA.expurgo_retidos(ids, corrigem) retido
                join ESQUEMA.evento_arquivado e on e.posicao = retido.posicao where retido.motivo = 'replay'));
    end if;
    if p_registro is null and p_depois is not null then
        -- A count removes nothing, so an event with an effect on an earlier page would count twice.
        ids := array(
            select unnest(ids)
            except
            select a.evento_id from unnest(ESQUEMA.expurgo_chaves(ids)) possivel(chave),
                lateral (select * from ESQUEMA.efeito_aplicado where chave = possivel.chave offset 0) a
            where a.estado = 'concluido' and a.expurgo <> all(prontos)
              and (a.atualizado_em, hashtext(a.chave)) <= (depois_em, depois_hash)
              and (a.desfecho = 'recusado' and a.motivo is null) is not true);
    end if;
    ids := array(select e.id from ESQUEMA.evento_arquivado e where e.id = any(ids) and not exists (
        select from ESQUEMA.reprocessamento_falha f
        where f.execucao_id = any(abertas) and f.posicao = e.posicao and f.encerrada_em is null));
    eventos := ESQUEMA.expurga_payloads(p_antes, p_registro, p_manter, ids);
    select count(*) into efeitos from ESQUEMA.efeito_aplicado a
    where a.chave = any(chaves) and (a.conteudo <> marca or a.resultado <> marca or a.contexto is not null);
    if p_registro is null then
        select count(*) into ocorrencias from ESQUEMA.efeito_ocorrencia o
        where o.chave = any(chaves) and o.tipo <> 'decisao-recusada' and (o.detalhe <> '' or o.resposta <> marca);
    else
        select jsonb_object_agg(e.id, case
                when e.payload = marca and (e.original <> marca) is not true then 'inteiro'
                when e.tipo = any(p_manter) then 'tipo:' || e.tipo end)
        into marcas from ESQUEMA.evento_arquivado e where e.id = any(ids);
        update ESQUEMA.efeito_aplicado a
        set conteudo = case when a.conteudo is not null then marca end, resultado = case when a.resultado is not null then marca end,
            contexto = null, expurgo = coalesce(marcas->>a.evento_id, '')
        where a.chave = any(chaves) and a.estado = 'concluido'
          and (a.conteudo <> marca or a.resultado <> marca or a.contexto is not null or a.expurgo <> marcas->>a.evento_id);
        update ESQUEMA.efeito_ocorrencia o
        set detalhe = '', resposta = case when o.resposta is not null then marca end
        where o.chave = any(chaves) and o.tipo <> 'decisao-recusada' and (o.detalhe <> '' or o.resposta <> marca);
        get diagnostics ocorrencias = row_count;
    end if;
    linhas := jsonb_build_object('efeito_aplicado', efeitos, 'efeito_ocorrencia', ocorrencias, 'evento_arquivado', eventos);
end
$$;
revoke execute on function ESQUEMA.expurga_efeitos(timestamptz, bigint, text[], text[], int) from public;
