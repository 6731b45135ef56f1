-- How many effects wait behind an unsettled one.
create or replace function ESQUEMA.efeito_espera_atras(p_chave text) returns bigint
    language sql stable set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
    select count(distinct w.chave)
    from ESQUEMA.efeito_espera_execucoes() x(id), ESQUEMA.efeito_aplicado f
        join ESQUEMA.evento_arquivado a on a.id = f.evento_id,
        lateral (select posicao from ESQUEMA.evento_arquivado
            where pedido_id = a.pedido_id and versao >= a.versao and x.id is not null offset 0) e,
        lateral (select * from ESQUEMA.efeito_espera where execucao_id = x.id and posicao = e.posicao offset 0) w
    where f.chave = p_chave and (f.estado <> 'concluido' or f.desfecho = 'recusado') and f.tipo_efeito = any(w.segue)
      and (e.posicao = a.posicao) = (w.atras_posicao = w.posicao)
$$;
