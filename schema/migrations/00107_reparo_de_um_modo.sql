-- A statement notes a hash of each value that it replaces, if the query may go on finding its row.
alter table ESQUEMA.reparo_transacao add column antes jsonb;

-- Each request that has not begun for any row sends hashed keys from now on. After a restore the ledger cannot tell that
-- of a repair which has had an apply.
with marcado as (
    select reparo.nome, jsonb_object_agg(passo.tipo, passo.dados || jsonb_build_object('KeyMark',
        left(encode(sha256(convert_to(continuidade.marca || ' ' || current_database(), 'UTF8')), 'hex'), 32))) as passos
    from ESQUEMA.reparo, jsonb_each(reparo.passos) passo(tipo, dados), ESQUEMA.efeito_continuidade continuidade
    where not passo.dados ? 'KeyMark' and not passo.dados @> '{"IsStatement": true}'
        and not exists (
            select from ESQUEMA.evento_arquivado evento, lateral (
                select execucao_id from ESQUEMA.efeito_aplicado where chave = evento.id || ':' || passo.tipo offset 0) efeito
            where evento.posicao between reparo.primeira and reparo.primeira + 999999999
                and not starts_with(efeito.execucao_id, 'semeadura/'))
        and not exists (
            select from ESQUEMA.reprocessamento aplicacao
            where aplicacao.manipulador = reparo.nome and aplicacao.modo = 'aplicar'
                and ((continuidade.sistema, continuidade.linha) <> (select * from ESQUEMA.efeito_servidor()) or exists (
                    select from ESQUEMA.efeito_revisao where decisao = 'recuperar' and criado_em > aplicacao.criado_em)))
    group by reparo.nome)
update ESQUEMA.reparo set passos = reparo.passos || marcado.passos from marcado where marcado.nome = reparo.nome;

drop function ESQUEMA.reparo_acordos(text);

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/repair/reparo_acordos.sql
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

-- Source: functions/repair/reparo_concorda.sql
create or replace function ESQUEMA.reparo_concorda(p_plano text, p_canario bigint, p_origem text, p_aceitos text[])
    returns void language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    plano ESQUEMA.reprocessamento;
begin
    select * into plano from ESQUEMA.reprocessamento r
    where r.id = p_plano and r.modo = 'simular' and r.estado in ('concluido', 'parcial') and r.posicao_ate < 0;
    if not found or (p_canario >= 0) is not true then
        raise exception '% is no finished plan of a repair file, or its canary is no number of rows', quote_literal(p_plano)
            using errcode = 'invalid_parameter_value';
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(plano.id, 'concordar', coalesce(p_origem, ''), ESQUEMA.reparo_plano_resumo(plano),
        false, plano.estado, array_to_string(p_canario::text || p_aceitos, ' '), plano.criado_em);
end
$$;
revoke execute on function ESQUEMA.reparo_concorda(text, bigint, text, text[]) from public;

reset check_function_bodies;
-- End of the copies.

-- Whoever could agree to a plan still can.
do $$
declare
    papel text;
begin
    for papel in
        select quote_ident(pg_get_userbyid(a.grantee))
        from pg_proc p, aclexplode(p.proacl) a
        where p.oid = 'ESQUEMA.reparo_concorda(text, bigint, text)'::regprocedure and a.grantee not in (0, p.proowner)
    loop
        execute format('grant execute on function ESQUEMA.reparo_concorda(text, bigint, text, text[]) to %s', papel);
    end loop;
end
$$;
drop function ESQUEMA.reparo_concorda(text, bigint, text);
