-- Purges one page of the reasons why events could not be processed, because those quote payloads.
create or replace function ESQUEMA.expurga_falhas(p_antes timestamptz, p_registro bigint, p_manter text[], p_depois text[], p_quantos int,
        out ultimo text[], out linhas jsonb)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    marca text := ESQUEMA.expurgo_marca()->>'expurgado';
    execucoes text[];
    posicoes bigint[];
    n bigint;
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array_agg(l.execucao_id order by l.execucao_id, l.posicao), array_agg(l.posicao order by l.execucao_id, l.posicao)
    into execucoes, posicoes
    from (select f.execucao_id, f.posicao from ESQUEMA.reprocessamento_falha f
          where (f.execucao_id, f.posicao) > (coalesce(p_depois[1], ''), coalesce(p_depois[2]::bigint, -1))
          order by f.execucao_id, f.posicao limit p_quantos) l;
    if posicoes is null then
        return;
    end if;
    ultimo := array[execucoes[cardinality(execucoes)], posicoes[cardinality(posicoes)]::text];
    select array_agg(u.execucao_id), array_agg(u.posicao), count(*) into execucoes, posicoes, n
    from unnest(execucoes, posicoes) u(execucao_id, posicao)
    join ESQUEMA.reprocessamento_falha f using (execucao_id, posicao)
    where f.criado_em < p_antes and f.motivo <> marca
      and not exists (select from ESQUEMA.reprocessamento r
          where r.id = f.execucao_id and r.estado in ('enfileirado', 'executando', 'pausado'));
    if p_registro is not null then
        update ESQUEMA.reprocessamento_falha f set motivo = marca, motivo_msg = null
        from unnest(execucoes, posicoes) u(execucao_id, posicao) where f.execucao_id = u.execucao_id and f.posicao = u.posicao;
    end if;
    linhas := jsonb_build_object('reprocessamento_falha', n);
end
$$;
revoke execute on function ESQUEMA.expurga_falhas(timestamptz, bigint, text[], text[], int) from public;
