-- Makes the effects uncertain that the open applies were approved to send, and returns their number. No handler lists
-- the corrections among them, nor what only the code of that time wanted. With p_unicas no other apply can have used
-- their keys in the lost time, so each correction has the approved content if it has left. Any other effect may have
-- been sent by a consumer, with another content.
create or replace function ESQUEMA.efeito_duvida_aprovados(p_unicas boolean) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    n bigint;
begin
    perform ESQUEMA.efeito_em_duvida();
    insert into ESQUEMA.efeito_aplicado
        (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate, conteudo, conteudo_hash)
    select chave, evento, tipo, 'incerto', 'recuperacao', 'restaurado', clock_timestamp(),
        conteudo::jsonb, sha256(convert_to(conteudo, 'UTF8'))
    from (
        select ESQUEMA.efeito_chave(e.id, l.tipo_efeito, coalesce(u.parte, '')) as chave, e.id as evento, l.tipo_efeito as tipo,
            case when p_unicas and min(u.conteudo) = max(u.conteudo) and bool_and(exists (
                select from jsonb_each(r.politica) k(tipo, regra)
                where l.tipo_efeito in (k.regra ->> 'Correction', k.regra ->> 'Retraction')))
            then nullif(min(u.conteudo), '') end as conteudo
        from ESQUEMA.reprocessamento r
        join ESQUEMA.reprocessamento_efeito l on l.execucao_id = r.simulacao_id and l.destino = 'applied'
        cross join unnest(l.posicoes, l.partes, l.conteudos) u(posicao, parte, conteudo)
        cross join lateral (select * from ESQUEMA.evento_arquivado a where a.posicao = u.posicao offset 0) e
        where r.modo = 'aplicar' and r.estado <> 'concluido' and ESQUEMA.reprocessamento_duvidoso(r)
            and r.politica -> l.tipo_efeito ->> 'Mode' = 'aplicar' and (e.pedido_id = any(r.pedidos_excluidos)) is not true
            and e.payload <> ESQUEMA.expurgo_marca() and u.conteudo is distinct from ESQUEMA.expurgo_marca()::text
        group by 1, 2, 3) aprovado
    order by 1 on conflict (chave) do nothing;
    get diagnostics n = row_count;
    return n;
end
$$;
revoke execute on function ESQUEMA.efeito_duvida_aprovados(boolean) from public;
