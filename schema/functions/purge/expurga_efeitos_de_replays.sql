-- A purge takes what replays that ended would have sent, all of it, unless they are spared.
create or replace function ESQUEMA.expurga_efeitos_de_replays(p_antes timestamptz, p_registro bigint, p_manter text[], p_depois text[],
        p_quantos int, out ultimo text[], out linhas jsonb)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    execucoes text[];
    n bigint;
    -- The list of a simulation has the contents of its apply's debts.
    poupados text[] := ESQUEMA.expurgo_poupa() || array(
        select r.simulacao_id from ESQUEMA.efeito_devedores() x join ESQUEMA.reprocessamento r using (id)
        where r.simulacao_id is not null and exists (select from ESQUEMA.efeito_devido d
            where d.execucao_id = r.id and d.causa <> 'excluido' and ESQUEMA.efeito_devido_aberto(d)));
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array[max(l.id)], array_agg(l.id) filter (where l.terminado_em < p_antes and l.id <> all(poupados))
    into ultimo, execucoes
    from (select r.id, r.terminado_em from ESQUEMA.reprocessamento r
          where r.id > coalesce(p_depois[1], '') order by r.id limit p_quantos) l;
    if ultimo[1] is null then
        ultimo := null;
        return;
    end if;
    if p_registro is null then
        select count(*) into n from ESQUEMA.reprocessamento_efeito e where e.execucao_id = any(execucoes);
    else
        delete from ESQUEMA.reprocessamento_efeito e where e.execucao_id = any(execucoes);
        get diagnostics n = row_count;
        update ESQUEMA.reprocessamento r set sem_lista = false where r.id = any(execucoes) and r.sem_lista;
    end if;
    linhas := jsonb_build_object('reprocessamento_efeito', n);
end
$$;
revoke execute on function ESQUEMA.expurga_efeitos_de_replays(timestamptz, bigint, text[], text[], int) from public;
