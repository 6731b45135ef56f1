-- Purges one page of what replays say was sent with another value.
create or replace function ESQUEMA.expurga_divergencias(p_antes timestamptz, p_registro bigint, p_manter text[], p_depois text[], p_quantos int,
        out ultimo text[], out linhas jsonb)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    marca jsonb := ESQUEMA.expurgo_marca();
    execucoes text[];
    chaves text[];
    n bigint;
    poupados text[] := ESQUEMA.expurgo_poupa();
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array_agg(l.execucao_id order by l.execucao_id, l.chave), array_agg(l.chave order by l.execucao_id, l.chave)
    into execucoes, chaves
    from (select d.execucao_id, d.chave from ESQUEMA.reprocessamento_divergencia d
          where (d.execucao_id, d.chave) > (coalesce(p_depois[1], ''), coalesce(p_depois[2], ''))
          order by d.execucao_id, d.chave limit p_quantos) l;
    if chaves is null then
        return;
    end if;
    ultimo := array[execucoes[cardinality(execucoes)], chaves[cardinality(chaves)]];
    select array_agg(u.execucao_id), array_agg(u.chave), count(*) into execucoes, chaves, n
    from unnest(execucoes, chaves) u(execucao_id, chave)
    join ESQUEMA.reprocessamento_divergencia d using (execucao_id, chave)
    join ESQUEMA.efeito_aplicado a using (chave)
    where a.estado = 'concluido' and a.atualizado_em < p_antes and (d.enviado <> marca or d.enviaria <> marca)
      and d.execucao_id <> all(poupados);
    if p_registro is not null then
        update ESQUEMA.reprocessamento_divergencia d
        set enviado = case when d.enviado is not null then marca end, enviaria = case when d.enviaria is not null then marca end
        from unnest(execucoes, chaves) u(execucao_id, chave) where d.execucao_id = u.execucao_id and d.chave = u.chave;
    end if;
    linhas := jsonb_build_object('reprocessamento_divergencia', n);
end
$$;
revoke execute on function ESQUEMA.expurga_divergencias(timestamptz, bigint, text[], text[], int) from public;
