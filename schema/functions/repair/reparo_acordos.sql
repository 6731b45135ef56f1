-- Lists, for each role, its newest agreement that covers a simulation of a repair file. An agreed plan covers a
-- simulation of the same file that has no further step and no other content, such as that of its canary. A plan of all
-- rows also covers their groups, until a row or a group gets other values, or something is undone. aceitos has the
-- names of the doubts that the role has accepted.
create or replace function ESQUEMA.reparo_acordos(p_simulacao text)
    returns table (revisor text, canario bigint, aceitos text[])
    language sql stable set search_path = pg_catalog, pg_temp set jit = off as $$
    with cobrem as materialized (
        select plano.id, ESQUEMA.reparo_plano_resumo(plano) as resumo
        from ESQUEMA.reprocessamento simulacao
            join ESQUEMA.reparo dele on dele.nome = simulacao.manipulador
            join ESQUEMA.reprocessamento plano on plano.manipulador = simulacao.manipulador
        where simulacao.id = p_simulacao and not simulacao.sem_lista and case
            when plano.modo <> 'simular' or not exists (
                select from ESQUEMA.efeito_revisao r where r.chave = plano.id and r.decisao = 'concordar') then false
            when (plano.significado, plano.politica) is distinct from (simulacao.significado, simulacao.politica) then false
            when (select funcoes from ESQUEMA.reparo_plano where simulacao_id = plano.id)
                is distinct from (select funcoes from ESQUEMA.reparo_plano where simulacao_id = simulacao.id) then false
            when plano.tipos = simulacao.tipos then not exists (
                select lista.tipo_efeito, passo.posicao, passo.conteudo
                from ESQUEMA.reprocessamento_efeito lista, unnest(lista.posicoes, lista.conteudos) passo(posicao, conteudo)
                where lista.execucao_id = simulacao.id and lista.destino = 'applied'
                except
                select lista.tipo_efeito, passo.posicao, passo.conteudo
                from ESQUEMA.reprocessamento_efeito lista, unnest(lista.posicoes, lista.conteudos) passo(posicao, conteudo)
                where lista.execucao_id = plano.id and lista.destino = 'applied')
            else plano.tipos = array[dele.nome || '.rows'] and simulacao.tipos = array[dele.nome || '.groups']
                and coalesce(plano.pedidos, '{}') = '{}'
                and plano.criado_em > greatest((dele.listas #>> '{rows,GrownAt}')::timestamptz,
                    (dele.listas #>> '{rows,MendedAt}')::timestamptz, (dele.listas #>> '{groups,MendedAt}')::timestamptz)
                and not exists (select from ESQUEMA.reprocessamento desfaz
                    where desfaz.manipulador = dele.nome and desfaz.modo = 'aplicar' and desfaz.criado_em > plano.criado_em
                        and desfaz.tipos && array[dele.nome || '.undo', dele.nome || '.undo-groups'])
            end)
    select distinct on (acordo.revisor) acordo.revisor, split_part(acordo.motivo_antes, ' ', 1)::bigint,
        (string_to_array(acordo.motivo_antes, ' '))[2:]
    from cobrem join ESQUEMA.efeito_revisao acordo on acordo.chave = cobrem.id
    where acordo.decisao = 'concordar' and acordo.nota = cobrem.resumo
    order by acordo.revisor, acordo.id desc
$$;
