-- Removes the payloads of events, unless they are still needed. Metadata goes with the payload, except the source of a
-- CloudEvent, which is part of its identity. Like every step of a purge, it only counts if p_registro is null.
create or replace function ESQUEMA.expurga_payloads(p_antes timestamptz, p_registro bigint, p_manter text[], p_ids text[]) returns bigint
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    livres bigint[];
    ids text[];
begin
    select array_agg(e.posicao), array_agg(e.id) into livres, ids from ESQUEMA.evento_arquivado e
    where e.id = any(p_ids) and e.ocorrido_em < p_antes and e.tipo <> all(p_manter)
      and (e.payload <> ESQUEMA.expurgo_marca() or e.original <> ESQUEMA.expurgo_marca())
      -- The rows of a repair file age from its last work on, because its groups and its undo need all of them.
      and not exists (select from ESQUEMA.reparo r
          where e.posicao between r.primeira and r.primeira + 999999999 and (r.repousa_desde < p_antes) is not true);
    livres := array(select unnest(livres) except select posicao from ESQUEMA.expurgo_retidos(ids, ESQUEMA.expurgo_poupa()));
    if p_registro is not null then
        update ESQUEMA.evento_arquivado e
        set payload = ESQUEMA.expurgo_marca(), original = case when e.original is not null then ESQUEMA.expurgo_marca() end,
            metadados_origem = nullif(jsonb_strip_nulls(jsonb_build_object('ce_source', e.metadados_origem->'ce_source')), '{}')
        where e.posicao = any(livres);
        -- Nothing can be compared with the values that people decided for these events any more.
        delete from ESQUEMA.excecao_valor v using ESQUEMA.evento_arquivado e
        where e.posicao = any(livres) and (v.chave, v.versao) = (e.pedido_id, e.versao);
        -- A runner renews the digests of their days.
        update ESQUEMA.mudanca_dia d set lidos = -1
        from (select min(ocorrido_em) as de, max(ocorrido_em) as ate from ESQUEMA.evento_arquivado where posicao = any(livres)) e
        where d.lidos >= 0 and d.fim > e.de and d.dia <= e.ate;
    end if;
    return cardinality(livres);
end
$$;
revoke execute on function ESQUEMA.expurga_payloads(timestamptz, bigint, text[], text[]) from public;
