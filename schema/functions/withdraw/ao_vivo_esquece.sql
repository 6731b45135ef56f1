-- Removes the checkpoint of a live consumer, and withdraws the effects that wait for it.
create or replace function ESQUEMA.ao_vivo_esquece(p_execucao text, p_origem text) returns void language plpgsql
    security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    ultima bigint;
    chaves text[];
    -- current_user is the owner here.
    papel name := coalesce(nullif(current_setting('role'), 'none'), session_user);
begin
    delete from ESQUEMA.reprocessamento_checkpoint
    where execucao_id = p_execucao and split_part(p_execucao, '/', 1) = 'ao-vivo' returning ultima_posicao into ultima;
    -- A consumer without a checkpoint is known by its last trace. It is watched again once it leaves another.
    with rastro as (
        update ESQUEMA.ao_vivo_rastro set calado = false, esquecido = true
        where execucao_id = p_execucao and posicao is not null and not esquecido returning posicao)
    select coalesce(ultima, (select posicao from rastro)) into ultima;
    if ultima is null then
        return;
    end if;
    -- The traces that it has left up to now must not bring it back.
    insert into ESQUEMA.ao_vivo_rastro (execucao_id, visto_em, ocorrido_em, posicao, esquecido)
    values (p_execucao, clock_timestamp(), clock_timestamp(), ultima, true)
    on conflict (execucao_id) do update set (ocorrido_em, posicao, esquecido) = (excluded.ocorrido_em, ultima, true);
    if exists (select from ESQUEMA.efeito_espera where execucao_id = p_execucao)
        and not has_any_column_privilege(papel, 'ESQUEMA.efeito_aplicado'::text, 'insert')
        and not has_function_privilege(papel,
            'ESQUEMA.efeito_decide(text, text, text, timestamptz, boolean, text, interval)', 'execute') then
        raise exception 'permission denied for table efeito_espera: effects wait for %, and role % may not give them up',
            quote_literal(p_execucao), papel using errcode = 'insufficient_privilege';
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(p_execucao, 'esquecer', coalesce(p_origem, ''), '', false, '', ultima::text,
        clock_timestamp());
    chaves := array(
        select chave from ESQUEMA.efeito_espera w where execucao_id = p_execucao and (
            select f.estado = 'reservado' and f.execucao_id = 'ao-vivo' from ESQUEMA.efeito_aplicado f
            where f.chave = w.chave) is not false);
    perform ESQUEMA.efeito_retira('ao-vivo', chaves, array_fill('retirado-cancelado'::text, array[cardinality(chaves)]));
    delete from ESQUEMA.efeito_espera where execucao_id = p_execucao;
    delete from ESQUEMA.ao_vivo_lacuna where execucao_id = p_execucao;
    delete from ESQUEMA.ao_vivo where execucao_id = p_execucao;
    delete from ESQUEMA.reprocessamento_particao where execucao_id = p_execucao;
end
$$;
revoke execute on function ESQUEMA.ao_vivo_esquece(text, text) from public;
