-- Puts the next p_quantos events after one in doubt, as far as the ledger knows no effect of theirs, and returns the
-- last one.
create or replace function ESQUEMA.efeito_duvida_pagina(p_motivo text, p_execucao text, p_desde timestamptz, p_depois bigint, p_ate timestamptz,
        p_tipos text[], p_efeitos text[], p_quantos int, out ultimo timestamptz, out posicao bigint, out marcados bigint)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
#variable_conflict use_column
begin
    with lote as materialized (
        select e.posicao, e.id, e.tipo, e.ocorrido_em from ESQUEMA.evento_arquivado e
        where (e.ocorrido_em, e.posicao) > (p_desde, p_depois) and e.ocorrido_em < p_ate
        order by e.ocorrido_em, e.posicao limit p_quantos
    ), novos as (
        insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
        select l.id || ':' || t.efeito, l.id, t.efeito, 'incerto', p_execucao, p_motivo, clock_timestamp()
        from lote l join unnest(p_tipos, p_efeitos) t(tipo, efeito) on t.tipo = l.tipo
        where octet_length(l.id) between 1 and 512 order by 1
        on conflict (chave) do nothing
        returning 1
    )
    select l.ocorrido_em, l.posicao, (select count(*) from novos) into ultimo, posicao, marcados
    from lote l order by l.ocorrido_em desc, l.posicao desc limit 1;
end
$$;
revoke execute on function ESQUEMA.efeito_duvida_pagina(text, text, timestamptz, bigint, timestamptz, text[], text[], int) from public;
