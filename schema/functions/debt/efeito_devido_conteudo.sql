-- The content with which an owed effect was approved; null if the list of its simulation is gone.
create or replace function ESQUEMA.efeito_devido_conteudo(d ESQUEMA.efeito_devido) returns text language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select l.conteudos[i]
    from ESQUEMA.reprocessamento r join ESQUEMA.reprocessamento_efeito l on l.execucao_id = r.simulacao_id,
        unnest(array_positions(l.posicoes, d.posicao)) i
    where r.id = d.execucao_id and l.tipo_efeito = d.tipo_efeito and l.destino = 'applied'
        and l.posicoes[1] <= d.posicao and l.posicoes[cardinality(l.posicoes)] >= d.posicao
        and coalesce(l.partes[i], '') = d.parte
    limit 1
$$;
