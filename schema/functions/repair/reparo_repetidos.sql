-- Finds those of some unsent steps of a repair file that may have happened for the same id under another name, which the
-- ledger cannot connect with their own. A plan, an approval and a resend all ask this. igual is false where the two
-- steps share only their URL.
create or replace function ESQUEMA.reparo_repetidos(p_nome text, p_posicoes bigint[], p_tipos text[])
    returns table (posicao bigint, tipo text, anterior text, igual boolean)
    language sql stable set search_path = pg_catalog, pg_temp set jit = off as $$
    with gemeo as materialized (
        select meu.tipo, outro.tipo as anterior, dono.nome, mesma.igual
        from ESQUEMA.reparo este, jsonb_each(este.passos) meu(tipo, fatos),
            ESQUEMA.reparo dono, jsonb_each(dono.passos) outro(tipo, fatos),
            lateral (select outro.fatos -> 'Signatures' ? coalesce(meu.fatos ->> 'Signature', meu.fatos -> 'Signatures' ->> -1)
                as igual) mesma
        where este.nome = p_nome and outro.tipo <> meu.tipo and meu.tipo = any(p_tipos)
            and not meu.fatos @> '{"IsUndo": true}' and not outro.fatos @> '{"IsUndo": true}'
            and (mesma.igual or (dono.nome <> p_nome and outro.fatos -> 'Addresses' ? (meu.fatos ->> 'Address')))
    ), aprovado as materialized (
        -- What another repair's apply has yet to send counts as sent, because nothing else stands between the two.
        select unnest(lista.posicoes) as posicao, lista.tipo_efeito
        from ESQUEMA.reprocessamento r join ESQUEMA.reprocessamento_efeito lista on lista.execucao_id = r.simulacao_id
        where r.modo = 'aplicar' and r.estado in ('enfileirado', 'executando', 'pausado') and lista.destino = 'applied'
            and (r.manipulador, lista.tipo_efeito) in (select nome, anterior from gemeo where nome <> p_nome))
    select distinct pedido.posicao, gemeo.tipo, gemeo.anterior, gemeo.igual
    -- Most repairs have no twin, and the planner would read each of their rows before it noticed.
    from gemeo join (
        select * from unnest(p_posicoes, p_tipos) where exists (select from gemeo) offset 0) pedido(posicao, tipo) on pedido.tipo = gemeo.tipo
    cross join lateral (select pedido_id from ESQUEMA.evento_arquivado e where e.posicao = pedido.posicao offset 0) meu
    cross join lateral (
        -- Odd versions are the row or group itself, and even ones its undo.
        select * from ESQUEMA.evento_arquivado e
        where e.pedido_id = gemeo.nome || substr(meu.pedido_id, length(p_nome) + 1) and e.versao % 2 = 1
            and (gemeo.nome <> p_nome or e.posicao = pedido.posicao) offset 0) outro
    left join lateral (
        select * from ESQUEMA.efeito_aplicado f where f.chave = outro.id || ':' || gemeo.anterior offset 0) efeito on true
    where case when efeito.chave is not null
            then efeito.desfecho in ('aplicado', 'confirmado') or efeito.estado = 'incerto'
                or (efeito.estado = 'reservado' and (not efeito.livre or efeito.pode_ter_saido))
            -- After a restore, the ledger gets the effect only when its own repair runs again.
            else gemeo.nome <> p_nome and outro.payload <> '{}' and exists (
                select from ESQUEMA.efeito_duvida d
                where d.motivo = 'restaurado' and gemeo.anterior = any(d.efeitos)
                    and ESQUEMA.efeito_duvida_cobre(d, outro.ocorrido_em, outro.posicao, outro.pedido_id))
            end
        and not ESQUEMA.reparo_desfeito(outro.id, gemeo.anterior)
        or (efeito.desfecho is null and (outro.posicao, gemeo.anterior) in (select * from aprovado))
$$;
