-- Records a failed attempt. It may be repeated.
create or replace function ESQUEMA.efeito_falha(
    p_chave text, p_dono uuid, p_falha text, p_motivo text default null, p_detalhe text default null,
    p_resposta text default null, p_espera_ms bigint default null, p_prazo_ms bigint default null,
    p_tentativas int default null, out situacao text, out motivo text)
    language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    e ESQUEMA.efeito_aplicado := ESQUEMA.efeito_travado(p_chave, p_dono);
    agora timestamptz := clock_timestamp();
    quarentena interval := coalesce(date_part('epoch', e.quarentena_ate - e.tentativa_em), 300) * interval '1 s';
    causa text := left(coalesce(nullif(p_motivo, ''), 'erro-desconhecido'), 128); -- 512 bytes at most
    texto text := concat_ws(': ', causa, left(nullif(p_detalhe, ''), 4096));
    recibo jsonb := ESQUEMA.efeito_resposta(p_resposta);
begin
    if (p_falha in ('nao-enviado', 'recusado', 'falha-ambigua')) is not true then
        raise invalid_parameter_value using message = 'a failure is nao-enviado, recusado or falha-ambigua';
    end if;
    if current_setting('synchronous_commit') = 'off' then
        set local synchronous_commit = on;
    end if;
    if p_falha = 'recusado' then
        recibo := jsonb_build_object('motivo', causa)
            || case when recibo is null then '{}' else jsonb_build_object('resposta', recibo) end;
    end if;
    if e.dono is distinct from p_dono::text or e.estado <> 'reservado' then
        if not exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = p_chave and o.dono = p_dono::text
                and (o.tipo = p_falha or p_falha = 'recusado' and starts_with(o.detalhe, 'recusa-apos-duvida'))) then
            situacao := 'resposta-tardia';
            insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe, resposta)
            values (p_chave, e.execucao_id, p_dono, situacao, p_falha || ': ' || texto, recibo);
            return;
        end if;
    else
        -- The refusal of one request says nothing about an earlier one.
        if p_falha = 'recusado' and (e.anterior_viva or e.tentativas > 1 and not e.reenvio) then
            p_falha := 'falha-ambigua';
            causa := 'recusa-apos-duvida';
            texto := causa || ': ' || texto;
            recibo := recibo -> 'resposta';
        end if;
        if p_falha = 'nao-enviado' then
            update ESQUEMA.efeito_aplicado a
            set dono = null, livre = true, tentativas = e.tentativas - 1, pode_ter_saido = e.tentativas > 1,
                atualizado_em = agora
            where a.chave = p_chave returning * into strict e;
        elsif p_falha = 'recusado' then
            update ESQUEMA.efeito_aplicado a
            set estado = 'concluido', desfecho = 'recusado', resultado = recibo, reenvio = false, reservada_ate = null,
                quarentena_ate = null, deduplicador = null, atualizado_em = agora
            where a.chave = p_chave returning * into strict e;
        else
            e.motivo := case
                when e.ao_falhar <> 'liberar' or causa = 'recusa-apos-duvida' then causa
                when coalesce(p_tentativas, 5) <= e.tentativas then 'tentativas-esgotadas'
                when e.deduplica_ate < agora + (coalesce(p_prazo_ms, 10000) + 10000) * interval '1 ms'
                    then 'janela-encerrada' end;
            update ESQUEMA.efeito_aplicado a
            set estado = case when e.motivo is null then 'reservado' else 'incerto' end, livre = e.motivo is null,
                motivo = e.motivo, quarentena_ate = agora + quarentena,
                consultar_em = case when e.ao_falhar = 'consultar' then agora + interval '1 minute' end,
                espera = least((e.deduplica_ate - agora) / 2, case when causa = 'anterior-em-curso'
                    then quarentena + interval '10 s' else coalesce(p_espera_ms, 0) * interval '1 ms' end),
                dono = null, reenvio = false, atualizado_em = agora
            where a.chave = p_chave returning * into strict e;
        end if;
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe, resposta)
        values (p_chave, e.execucao_id, p_dono, p_falha, texto, recibo);
    end if;
    situacao := case when e.estado = 'incerto' then 'incerto' when e.desfecho = 'recusado' then 'recusado'
        else 'em-andamento' end;
    motivo := coalesce(e.motivo, case when p_falha = 'nao-enviado' then p_falha else causa end);
end
$$;
