-- Removes the payloads of events, unless one is still needed: by an effect that waits, is refused or is not finished, a replay that
-- is spared, or a live consumer that is not there yet. Metadata goes with the payload, except the source of a
-- CloudEvent, which is part of its identity. Like every step of a purge, it only counts if p_registro is null.
create or replace function ESQUEMA.expurga_payloads(p_antes timestamptz, p_registro bigint, p_manter text[], p_ids text[]) returns bigint
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    livres bigint[];
    esperam text[] := array(select ESQUEMA.efeito_espera_execucoes());
    poupados text[] := ESQUEMA.expurgo_poupa();
begin
    select array_agg(e.posicao) into livres from ESQUEMA.evento_arquivado e
    where e.id = any(p_ids) and e.ocorrido_em < p_antes and e.tipo <> all(p_manter)
      and (e.payload <> ESQUEMA.expurgo_marca() or e.original <> ESQUEMA.expurgo_marca())
      and not exists (select from ESQUEMA.efeito_aplicado a where a.evento_id = e.id and a.estado = 'reservado')
      and not exists (select from ESQUEMA.efeito_aplicado a where a.evento_id = e.id and a.estado = 'incerto')
      and not exists (select from ESQUEMA.efeito_aplicado a where a.evento_id = e.id and a.desfecho = 'recusado' and a.motivo is null)
      and not exists (select from ESQUEMA.reprocessamento r
          where r.id = any(poupados)
            and coalesce(r.faixa, int8range(r.posicao_de, r.posicao_ate, '[]')) @> e.posicao
            and e.ocorrido_em >= coalesce(r.janela_de, '-infinity') and e.ocorrido_em < coalesce(r.janela_ate, 'infinity'))
      and not exists (select from ESQUEMA.efeito_espera w where w.posicao = e.posicao and w.execucao_id = any(esperam))
      and (e.historico is true or not exists (select from ESQUEMA.reprocessamento_checkpoint c
          where (c.execucao_id = 'ao-vivo' or c.execucao_id like 'ao-vivo/%') and c.ultima_posicao < e.posicao));
    if p_registro is not null then
        update ESQUEMA.evento_arquivado e
        set payload = ESQUEMA.expurgo_marca(), original = case when e.original is not null then ESQUEMA.expurgo_marca() end,
            metadados_origem = nullif(jsonb_strip_nulls(jsonb_build_object('ce_source', e.metadados_origem->'ce_source')), '{}')
        where e.posicao = any(livres);
    end if;
    return coalesce(cardinality(livres), 0);
end
$$;
revoke execute on function ESQUEMA.expurga_payloads(timestamptz, bigint, text[], text[]) from public;
