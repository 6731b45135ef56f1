-- How many effects wait behind an unsettled one.
create or replace function ESQUEMA.efeito_espera_atras(p_chave text) returns bigint
    language plpgsql stable set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
begin
    if not exists (select from ESQUEMA.efeito_espera) then
        return 0;
    end if;
    return (select count(distinct w.chave)
    from ESQUEMA.efeito_espera_execucoes() x(id),
        (select * from ESQUEMA.efeito_aplicado where chave = p_chave offset 0) f,
        lateral (select * from ESQUEMA.evento_arquivado where id = f.evento_id offset 0) a,
        lateral (select posicao from ESQUEMA.evento_arquivado
            where pedido_id = a.pedido_id and versao >= a.versao and x.id is not null offset 0) e,
        lateral (select * from ESQUEMA.efeito_espera where execucao_id = x.id and posicao = e.posicao offset 0) w
    where (f.estado <> 'concluido' or f.desfecho = 'recusado') and f.tipo_efeito = any(w.segue)
      and (e.posicao = a.posicao) = (w.atras_posicao = w.posicao));
end
$$;
