-- A person said what is in doubt: the effects of events from p_desde on, or, if that is null, nothing. From here on
-- effects are sent again.
create or replace function ESQUEMA.efeito_recupera(p_desde timestamptz, p_nota text, p_origem text)
    returns void language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    antes ESQUEMA.efeito_continuidade;
    agora record;
begin
    if coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' then
        raise exception 'a note must say why' using errcode = 'invalid_parameter_value';
    end if;
    perform ESQUEMA.efeito_revisao_espera();
    select * into antes from ESQUEMA.efeito_continuidade for update;
    perform ESQUEMA.efeito_em_duvida();
    select * into agora from ESQUEMA.efeito_servidor();
    if p_desde is not null then
        -- What was given back, or abandoned, may have been sent since by others.
        update ESQUEMA.efeito_aplicado
        set estado = 'incerto', motivo = 'restaurado', dono = null, livre = false, reenvio = false,
            pode_ter_saido = true, tentativas = greatest(tentativas, 1),
            -- What had not left was computed anew for each try.
            conteudo = case when pode_ter_saido then conteudo end, conteudo_hash = case when pode_ter_saido then conteudo_hash end,
            contexto = case when pode_ter_saido then contexto end,
            quarentena_ate = greatest(reservada_ate, clock_timestamp()), atualizado_em = clock_timestamp()
        where estado = 'reservado' and (livre or coalesce(reservada_ate, atualizado_em + interval '5 minutes') < clock_timestamp());
        -- So may what was refused, by a resend that is lost, and then with any content.
        update ESQUEMA.efeito_aplicado
        set estado = 'incerto', desfecho = null, motivo = 'restaurado', dono = null, conteudo = null, conteudo_hash = null,
            contexto = null, resultado = null, reaberto = true, quarentena_ate = clock_timestamp(), atualizado_em = clock_timestamp()
        where desfecho = 'recusado' and conteudo is distinct from ESQUEMA.expurgo_marca();
        -- So may what waited for review, by a resend that is lost. Its former reason would invite that resend again. If
        -- nothing of it stood at the provider, the resend was free to have another content.
        update ESQUEMA.efeito_aplicado
        set motivo = 'restaurado', atualizado_em = clock_timestamp(), pode_ter_saido = true, tentativas = greatest(tentativas, 1),
            conteudo = case when pode_ter_saido or conteudo = ESQUEMA.expurgo_marca() then conteudo end,
            conteudo_hash = case when pode_ter_saido then conteudo_hash end,
            contexto = case when pode_ter_saido then contexto end,
            resultado = case when pode_ter_saido then resultado end
        where estado = 'incerto' and (motivo is distinct from 'restaurado'
            -- A first person's request for a decision must not outlast the restore. Other rows with this reason stay
            -- untouched, because there may be millions.
            or exists (select from ESQUEMA.efeito_revisao r
                where r.chave = efeito_aplicado.chave and r.versao_vista = efeito_aplicado.atualizado_em));
        -- So may what waited in a queue, however old its event is.
        insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
        select w.chave, substring(w.chave from '^(.*):'), w.tipo_efeito, 'incerto', 'recuperacao', 'restaurado', clock_timestamp()
        from ESQUEMA.efeito_espera w
        where w.execucao_id <> all(array(select r.id from ESQUEMA.reprocessamento r
            where r.modo = 'aplicar' and not ESQUEMA.reprocessamento_duvidoso(r)))
        order by 1 on conflict (chave) do nothing;
        -- So may what was owed, by a resend or a newer plan that is lost.
        insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
        select d.chave, substring(d.chave from '^(.*):'), d.tipo_efeito, 'incerto', d.execucao_id, 'restaurado', clock_timestamp()
        from ESQUEMA.efeito_dividas() d
        order by d.chave, d.desde desc on conflict (chave) do nothing;
    end if;
    update ESQUEMA.efeito_continuidade
    set sistema = agora.sistema, linha = agora.linha, vez = vez + 1, vista_em = clock_timestamp();
    perform ESQUEMA.efeito_revisao_acrescenta(format('servidor %s/%s', agora.sistema, agora.linha),
        case when p_desde is null then 'nada-perdido' else 'recuperar' end, coalesce(p_origem, ''), p_nota, false,
        format('servidor %s/%s', antes.sistema, antes.linha), null, coalesce(p_desde, antes.vista_em));
end
$$;
revoke execute on function ESQUEMA.efeito_recupera(timestamptz, text, text) from public;
