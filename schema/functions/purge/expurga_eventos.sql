-- Purges one page of payloads, also of events of which no effect is known.
create or replace function ESQUEMA.expurga_eventos(p_antes timestamptz, p_registro bigint, p_manter text[], p_depois text[], p_quantos int,
        out ultimo text[], out linhas jsonb)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    ids text[];
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array_agg(l.id order by l.ocorrido_em, l.posicao) into ids
    from (select e.id, e.ocorrido_em, e.posicao from ESQUEMA.evento_arquivado e
          where (e.ocorrido_em, e.posicao) > (coalesce(p_depois[1]::timestamptz, '-infinity'), coalesce(p_depois[2]::bigint, -1))
            and e.ocorrido_em < p_antes
          order by e.ocorrido_em, e.posicao limit p_quantos) l;
    if ids is null then
        return;
    end if;
    select array[e.ocorrido_em::text, e.posicao::text] into ultimo
    from ESQUEMA.evento_arquivado e where e.id = ids[cardinality(ids)] order by e.posicao desc limit 1;
    linhas := jsonb_build_object('evento_arquivado', ESQUEMA.expurga_payloads(p_antes, p_registro, p_manter, ids));
end
$$;
revoke execute on function ESQUEMA.expurga_eventos(timestamptz, bigint, text[], text[], int) from public;
