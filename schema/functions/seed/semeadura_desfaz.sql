-- Takes back what a repair file has recorded from exports since its last apply. The ledger forgets the steps that it
-- knew only from them, and those that they had settled are uncertain again. What a reviewer has decided stays. The
-- result counts the steps. It is null if there is no such export, or if a step has left since and may have built on one.
create or replace function ESQUEMA.semeadura_desfaz(p_reparo text, p_origem text) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp set jit = off as $$
declare
    dele ESQUEMA.reparo;
    registros bigint[];
    registro bigint;
    desde timestamptz;
    chaves text[];
    ultima_tentativa timestamptz;
    esquecidos bigint;
    reabertos bigint;
begin
    select * into dele from ESQUEMA.reparo where nome = p_reparo for update;
    -- An approval needs a lock on its simulation, so none can come between this look and the commit.
    perform from ESQUEMA.reprocessamento r where r.manipulador = p_reparo for update;
    perform ESQUEMA.efeito_revisao_espera();
    registros := ESQUEMA.semeadura_retiraveis(p_reparo);
    select min(r.criado_em) into desde from ESQUEMA.efeito_revisao r where r.id = any(registros);
    select array_agg(efeito.chave) filter (where efeito.atualizado_em >= desde), max(efeito.tentativa_em)
    into chaves, ultima_tentativa
    from ESQUEMA.evento_arquivado evento, jsonb_object_keys(dele.passos) tipo(nome), lateral (
        select * from ESQUEMA.efeito_aplicado where chave = evento.id || ':' || tipo.nome offset 0) efeito
    where evento.posicao between dele.primeira and dele.primeira + 999999999;
    if desde is null or ultima_tentativa > desde then
        return null;
    end if;
    foreach registro in array registros loop
        perform ESQUEMA.efeito_revisao_acrescenta('semeadura', 'retirar-semeadura', coalesce(p_origem, ''), p_reparo, false, '',
            registro::text, desde);
    end loop;
    delete from ESQUEMA.efeito_aplicado e
    where e.chave = any(chaves) and e.execucao_id = any(array(select 'semeadura/' || unnest(registros)))
        and (e.estado = 'incerto' or e.desfecho = 'aplicado');
    get diagnostics esquecidos = row_count;
    update ESQUEMA.efeito_aplicado e
    set estado = 'incerto', desfecho = null, resultado = null, motivo = 'exportacao-retirada',
        quarentena_ate = clock_timestamp(), atualizado_em = clock_timestamp()
    where e.chave = any(chaves) and e.desfecho = 'aplicado' and exists (
        select from ESQUEMA.efeito_ocorrencia o, unnest(registros) retirado(id)
        where o.chave = e.chave and o.tipo = 'semeadura' and o.detalhe = 'it went out: record ' || retirado.id);
    get diagnostics reabertos = row_count;
    -- The plans that were shown lack those steps, so they are outdated. The rows need no export unless an earlier one stands.
    update ESQUEMA.reparo r set
        listas = (select jsonb_object_agg(lista.key,
                lista.value || jsonb_build_object('ChangedAt', clock_timestamp(), 'GrownAt', clock_timestamp()))
            from jsonb_each(r.listas) lista),
        passos = case when exists (select from ESQUEMA.efeito_revisao anterior
                where anterior.chave = 'semeadura' and anterior.decisao = 'semear'
                    and anterior.nota in (p_reparo || '.rows', p_reparo || '.groups')
                    and not ESQUEMA.semeadura_retirada('semeadura/' || anterior.id)) then r.passos
            else (select jsonb_object_agg(passo.key, passo.value - 'MatchedAt') from jsonb_each(r.passos) passo) end
    where r.nome = p_reparo;
    return esquecidos + reabertos;
end
$$;
revoke execute on function ESQUEMA.semeadura_desfaz(text, text) from public;
