-- Puts on record that two roles' agreements cover an apply of a repair file, or refuses it (RP001). If either role has
-- asked for a canary, a larger apply has to follow one of the same file in which some step was done, and none is refused
-- or uncertain.
create or replace function ESQUEMA.reparo_libera(r ESQUEMA.reprocessamento, p_origem text) returns void language plpgsql
    set search_path = pg_catalog, pg_temp set jit = off as $$
declare
    revisores text[];
    menor_canario bigint;
    linhas bigint;
begin
    select array_agg(acordo.revisor order by acordo.revisor), min(acordo.canario) filter (where acordo.canario > 0)
    into revisores, menor_canario from ESQUEMA.reparo_acordos(r.simulacao_id) acordo;
    if (cardinality(revisores) >= 2) is not true then
        raise exception 'two people have not agreed to the plan of %', quote_literal(r.id)
            using errcode = 'RP001', hint = 'each of two roles runs reprise repair, and says yes';
    end if;
    select count(distinct passo.posicao) into linhas
    from ESQUEMA.reprocessamento_efeito lista, unnest(lista.posicoes) passo(posicao)
    where lista.execucao_id = r.simulacao_id and lista.destino = 'applied' and passo.posicao <> all(array(
        select evento.posicao from ESQUEMA.evento_arquivado evento where evento.pedido_id = any(r.pedidos_excluidos)));
    if linhas > menor_canario and not exists (
        select from ESQUEMA.reprocessamento canario, lateral (
            select bool_or(efeito.desfecho in ('aplicado', 'confirmado')) as enviou,
                bool_or(efeito.estado = 'incerto' or efeito.desfecho = 'recusado') as falhou
            from ESQUEMA.evento_arquivado evento, jsonb_object_keys(canario.politica) tipo(nome), lateral (
                select * from ESQUEMA.efeito_aplicado where chave = evento.id || ':' || tipo.nome offset 0) efeito
            where evento.pedido_id = any(canario.pedidos) and evento.posicao between canario.posicao_de and canario.posicao_ate
        ) passos
        where canario.manipulador = r.manipulador and canario.modo = 'aplicar' and canario.terminado_em is not null
            and (canario.tipos, canario.significado) = (r.tipos, r.significado) and passos.enviou and passos.falhou is not true)
    then
        raise exception 'one of the two people has asked for a canary before %, and none has gone well', quote_literal(r.id)
            using errcode = 'RP001', hint = 'reprise repair sends the canary first, unless both agree with --canary 0';
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(r.id, 'liberar-reparo', p_origem,
        encode(ESQUEMA.reprocessamento_resumo(jsonb_populate_record(r, '{"limites": {}}')), 'hex'), false, r.estado,
        to_jsonb(revisores)::text, r.criado_em);
end
$$;
revoke execute on function ESQUEMA.reparo_libera(ESQUEMA.reprocessamento, text) from public;
