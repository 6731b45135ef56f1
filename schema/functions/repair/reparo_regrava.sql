-- Gives events of a repair file the values of a newer plan. It refuses while an apply of the repair is at work, and for
-- an event that has begun or was erased. No other event of the archive is ever changed in this way.
create or replace function ESQUEMA.reparo_regrava(p_nome text, p_posicoes bigint[], p_payloads text[], p_instantes timestamptz[])
    returns void language plpgsql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
declare
    dele ESQUEMA.reparo;
    faixa_dele int8range;
    tipos text[];
    regravados bigint;
begin
    select * into strict dele from ESQUEMA.reparo where nome = p_nome;
    faixa_dele := int8range(dele.primeira, dele.primeira + 1000000000);
    tipos := array(select jsonb_object_keys(dele.passos));
    -- An approval needs a lock on its simulation, so none can come between this look and the commit.
    perform from ESQUEMA.reprocessamento r where r.manipulador = p_nome and r.posicao_de <@ faixa_dele for update;
    if exists (select from ESQUEMA.reprocessamento r where r.manipulador = p_nome and r.posicao_de <@ faixa_dele
            and r.modo = 'aplicar' and r.estado in ('enfileirado', 'executando', 'pausado')) then
        raise exception 'an apply of repair % is at work', quote_literal(p_nome) using errcode = 'object_in_use';
    end if;
    update ESQUEMA.evento_arquivado e set payload = novo.payload::jsonb, ocorrido_em = novo.instante
    from unnest(p_posicoes, p_payloads, p_instantes) novo(posicao, payload, instante)
    where e.posicao = novo.posicao and e.posicao = any(p_posicoes) and novo.posicao <@ faixa_dele
        and (e.metadados_origem ? 'apagado') is not true
        and not exists (select from unnest(tipos) tipo,
            lateral (select ESQUEMA.reparo_iniciou(f.execucao_id, f.estado, f.desfecho, f.livre, f.pode_ter_saido) as iniciou
                from ESQUEMA.efeito_aplicado f
                where f.chave = e.id || ':' || tipo offset 0) efeito
            where efeito.iniciou);
    get diagnostics regravados = row_count;
    if regravados <> cardinality(p_posicoes) then
        raise exception 'a row of repair % has begun, and keeps its values', quote_literal(p_nome)
            using errcode = 'object_in_use';
    end if;
end
$$;
revoke execute on function ESQUEMA.reparo_regrava(text, bigint[], text[], timestamptz[]) from public;
