-- Finds the values that most effects of a kind share, such as a template or a sender, and that therefore name nobody.
-- It goes by the newest effects in the ledger, and by some wanted ones with the keys of their events. It counts keys,
-- because one key may well have all its effects sent to one address.
create or replace function ESQUEMA.efeito_destino_amostra(p_tipo text, p_pedidos text[], p_conteudos text[]) returns void
    language sql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
    with amostra(pedido, conteudo) as (
        select pedido, conteudo::jsonb from unnest(p_pedidos, p_conteudos) desejado(pedido, conteudo)
        union all
        select evento.pedido_id, efeito.conteudo
        from (select evento_id, conteudo from ESQUEMA.efeito_aplicado
                where starts_with(estado, 'concluido') and tipo_efeito = p_tipo and expurgo = ''
                order by atualizado_em desc limit 200) efeito,
            lateral (select pedido_id from ESQUEMA.evento_arquivado where id = efeito.evento_id offset 0) evento
        where efeito.conteudo is not null)
    update ESQUEMA.efeito_destino set comuns = array(
        select v.valor from amostra, ESQUEMA.reparo_valores(amostra.conteudo) v group by v.valor, v.palavra
        having count(distinct pedido) >= 3
            and count(distinct pedido) * case when v.palavra then 5 else 2 end > (select count(distinct pedido) from amostra))
    where tipo_efeito = p_tipo
$$;
revoke execute on function ESQUEMA.efeito_destino_amostra(text, text[], text[]) from public;
