-- Tells which of some events are still needed, and by what: an effect that waits, is refused or is not finished, one
-- that is owed, one of the replays p_poupados, or a live consumer that is not there yet.
create or replace function ESQUEMA.expurgo_retidos(p_ids text[], p_poupados text[])
    returns table (posicao bigint, motivo text, por text)
    language plpgsql stable set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    esperam text[] := array(select ESQUEMA.efeito_espera_execucoes());
begin
    return query
    with e as materialized (
        select a.posicao, a.id, a.pedido_id, a.ocorrido_em, a.historico from ESQUEMA.evento_arquivado a where a.id = any(p_ids))
    select e.posicao, 'efeito', a.chave from e join ESQUEMA.efeito_aplicado a on a.evento_id = e.id and a.estado = 'reservado'
    union all
    select e.posicao, 'efeito', a.chave from e join ESQUEMA.efeito_aplicado a on a.evento_id = e.id and a.estado = 'incerto'
    union all
    select e.posicao, 'efeito', a.chave
    from e join ESQUEMA.efeito_aplicado a on a.evento_id = e.id and a.desfecho = 'recusado' and a.motivo is null
    union all
    select e.posicao, 'efeito', w.chave
    from e join ESQUEMA.efeito_espera w on w.posicao = e.posicao and w.execucao_id = any(esperam)
    where (select a.desfecho from ESQUEMA.efeito_aplicado a where a.chave = w.chave) is distinct from 'descartado'
    union all
    select e.posicao, 'devido', d.chave from e join ESQUEMA.efeito_dividas() d using (posicao) where d.causa <> 'excluido'
    union all
    select e.posicao, 'replay', r.id from e join ESQUEMA.reprocessamento r on r.id = any(p_poupados)
        and coalesce(r.faixa, int8range(r.posicao_de, r.posicao_ate, '[]')) @> e.posicao
        and e.ocorrido_em >= coalesce(r.janela_de, '-infinity') and e.ocorrido_em < coalesce(r.janela_ate, 'infinity')
    union all
    select e.posicao, 'ao-vivo', c.execucao_id from e join ESQUEMA.reprocessamento_checkpoint c
        on split_part(c.execucao_id, '/', 1) = 'ao-vivo' and c.ultima_posicao < e.posicao and e.historico is not true;
end
$$;
revoke execute on function ESQUEMA.expurgo_retidos(text[], text[]) from public;
