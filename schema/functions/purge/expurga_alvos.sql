-- The first step of an erasure: records its orders and events, so that their data is not archived again, and removes
-- the payloads. It returns each archived event: without a motivo, or once for each thing that still needs it. The
-- types p_dobrados are folded, so one such event that is needed keeps all of its order.
create or replace function ESQUEMA.expurga_alvos(p_antes timestamptz, p_registro bigint, p_dobrados text[], p_pedidos text[],
        p_ids text[])
    returns table (evento text, pedido text, dobrado boolean, com_dados boolean, motivo text, por text)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    poupados text[];
    ids text[];
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    if p_registro is not null then
        -- Neither an appender nor a replay that begins now gets past the erasure with the data.
        perform pg_advisory_xact_lock($nome$ESQUEMA.evento_arquivado$nome$::regclass::oid::int, 1);
        lock table ESQUEMA.reprocessamento in share mode;
        -- A name that nothing has may be misspelt, and another person's.
        insert into ESQUEMA.expurgo_alvo as a (resumo, ate)
        select sha256(convert_to('p' || p, 'UTF8')), p_antes from unnest(p_pedidos) p
        where exists (select from ESQUEMA.evento_arquivado e where e.pedido_id = p)
           or exists (select from ESQUEMA.fonte_mensagem m where m.pedido_id = p)
        union
        select sha256(convert_to('e' || i, 'UTF8')), 'infinity' from unnest(p_ids) i
        where exists (select from ESQUEMA.evento_arquivado e where e.id = i)
           or exists (select from ESQUEMA.fonte_mensagem m where m.evento_id = i)
        on conflict (resumo) do update set ate = greatest(a.ate, excluded.ate);
    end if;
    -- A finished check needs no payload, and its lists are cleaned. A replay that failed keeps results for its resume.
    poupados := ESQUEMA.expurgo_poupa();
    poupados := array(
        select r.id from ESQUEMA.reprocessamento r
        where r.id = any(poupados) and (r.modo = 'aplicar' or r.terminado_em is null)
           or r.estado not in ('concluido', 'cancelado') and (
                (select true from ESQUEMA.reprocessamento_projetado p where p.execucao_id = r.id limit 1)
                or (select true from ESQUEMA.reprocessamento_dobrado d where d.execucao_id = r.id limit 1)));
    ids := array(
        select e.id from ESQUEMA.evento_arquivado e where e.pedido_id = any(p_pedidos) or e.id = any(p_ids)
        union
        select o.id from ESQUEMA.evento_arquivado e join ESQUEMA.evento_arquivado o using (pedido_id)
        where e.id = any(p_ids) and e.tipo = any(p_dobrados));
    return query
    with eventos as materialized (
        select e.posicao, e.id, e.pedido_id, e.tipo = any(p_dobrados) as dobrado,
            e.pedido_id = any(p_pedidos) or e.id = any(p_ids) as alvo, e.payload <> ESQUEMA.expurgo_marca() as cheio
        from ESQUEMA.evento_arquivado e where e.id = any(ids)
    ), retidos as materialized (
        select distinct e.posicao, r.motivo, r.por
        from ESQUEMA.expurgo_retidos(ids, poupados) r join eventos n using (posicao)
        join eventos e on e.posicao = n.posicao or e.pedido_id = n.pedido_id and e.dobrado and n.dobrado
        where (e.cheio or r.motivo = 'efeito') and r.motivo <> 'devido' -- an erasure closes a debt
    ), apagados as (
        update ESQUEMA.evento_arquivado a
        set payload = ESQUEMA.expurgo_marca(), original = case when a.original is not null then ESQUEMA.expurgo_marca() end,
            metadados_origem = ESQUEMA.expurgo_metadados(a.metadados_origem->>'ce_source')
        where p_registro is not null
          and a.posicao = any(array(select e.posicao from eventos e where e.alvo except select r.posicao from retidos r))
    )
    select e.id, e.pedido_id, e.dobrado, e.cheio, r.motivo, r.por
    from eventos e left join retidos r using (posicao) where e.alvo order by e.posicao, r.motivo, r.por;
end
$$;
revoke execute on function ESQUEMA.expurga_alvos(timestamptz, bigint, text[], text[], text[]) from public;
