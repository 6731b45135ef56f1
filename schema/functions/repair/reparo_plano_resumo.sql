-- The digest of what a person agrees to in a plan of a repair file: its scope and file, the functions that its
-- statements call, the steps that it would send, and the rows for which somebody has asked for a redo.
create or replace function ESQUEMA.reparo_plano_resumo(p_plano ESQUEMA.reprocessamento) returns text language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select encode(sha256(ESQUEMA.reprocessamento_resumo(p_plano) || convert_to(jsonb_build_array(
        (select mostrado.funcoes from ESQUEMA.reparo_plano mostrado where mostrado.simulacao_id = p_plano.id),
        array(select sha256(convert_to(concat(lista.tipo_efeito, lista.posicoes, lista.conteudos), 'UTF8'))
            from ESQUEMA.reprocessamento_efeito lista
            where lista.execucao_id = p_plano.id and lista.destino = 'applied' order by 1),
        array(select linha.posicao from ESQUEMA.reparo_linha linha
            where linha.posicao between p_plano.posicao_de and p_plano.posicao_ate and linha.refaz order by 1)
    )::text, 'UTF8')), 'hex')
$$;
