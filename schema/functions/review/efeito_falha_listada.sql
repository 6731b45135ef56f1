-- Notes the receipts under which a provider's list shows a failure that may be of an open effect, and returns how many
-- are new. A provider that remembers the key answers the next request with such a receipt, which is then no success.
-- A withdrawn effect is left alone, because its last occurrence says why it is not owed.
create or replace function ESQUEMA.efeito_falha_listada(p_chaves text[], p_recibos text[]) returns bigint
    language sql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
    with anotadas as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe, resposta)
        select e.chave, e.execucao_id, 'falha-listada', session_user, jsonb_build_object('recibo', listada.recibo)
        from (select distinct * from unnest(p_chaves, p_recibos) par(chave, recibo) order by chave, recibo) listada
            join ESQUEMA.efeito_aplicado e using (chave)
        where listada.recibo <> '' and (e.estado = 'incerto' or e.estado = 'reservado' and e.livre)
            and starts_with(e.motivo, 'retirado') is not true
            and e.conteudo is distinct from ESQUEMA.expurgo_marca()
            and not exists (select from ESQUEMA.efeito_ocorrencia o
                where o.chave = e.chave and o.tipo in ('falha-listada', 'falhou-depois')
                    and o.resposta ->> 'recibo' = listada.recibo)
        returning chave
    )
    select count(*) from anotadas
$$;
revoke execute on function ESQUEMA.efeito_falha_listada(text[], text[]) from public;
