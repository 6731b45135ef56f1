-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/restore/efeito_recupera.sql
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

-- Source: functions/review/efeito_consulta.sql
create or replace function ESQUEMA.efeito_consulta(p_chaves text[], p_tipos text[]) returns bigint
    language sql security definer set search_path = pg_catalog, pg_temp as $$
    with pedidas as (
        update ESQUEMA.efeito_aplicado e set consultar_em = clock_timestamp()
        where e.chave = any(p_chaves) and e.estado = 'incerto'
            -- The provider knows the key of a message that has failed later, so its answer would settle nothing.
            and ESQUEMA.efeito_falhou_depois(e.chave, e.motivo) is not true
          and (e.ao_falhar = 'consultar' or e.ao_falhar is null and e.tipo_efeito = any(p_tipos))
        returning e.chave, e.execucao_id
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao_id, 'consulta-pedida', session_user from pedidas
    )
    select count(*) from pedidas
$$;
revoke execute on function ESQUEMA.efeito_consulta(text[], text[]) from public;

-- Source: functions/review/efeito_falhou_depois.sql
create or replace function ESQUEMA.efeito_falhou_depois(p_chave text, p_motivo text) returns boolean
    language sql stable strict set search_path = pg_catalog, pg_temp as $$
    select p_motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido')
        or p_motivo = 'restaurado'
            and exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = p_chave and o.tipo = 'falhou-depois')
$$;

-- Source: functions/seed/semeadura_grava.sql
create or replace function ESQUEMA.semeadura_grava(p_registro bigint, p_chaves text[], p_eventos text[], p_tipos text[], p_conteudos text[],
        p_saidas timestamptz[], out novos bigint, out resolvidos bigint, out iguais bigint, out outros bigint, out pendentes bigint,
        out arquivados bigint, out divergem text[])
    language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
begin
    if p_registro is not null then
        perform ESQUEMA.semeadura_consta(p_registro);
    end if;
    with lote as materialized (
        select n.*, e.estado,
            -- An older export still shows a message as sent that a newer one has shown as failed.
            ESQUEMA.efeito_falhou_depois(e.chave, e.motivo) is not true and
            coalesce(e.estado = 'incerto' and coalesce(e.quarentena_ate, e.atualizado_em + interval '5 minutes') <= clock_timestamp() or e.estado = 'reservado' and e.livre and not e.reenvio, false) as aberto,
            e.estado = 'concluido' and coalesce(e.desfecho, 'aplicado') in ('aplicado', 'confirmado')
                and coalesce(nullif(e.conteudo, ESQUEMA.expurgo_marca()) = n.conteudo::jsonb, e.conteudo_hash = sha256(convert_to(n.conteudo, 'UTF8')), true) as igual,
            exists (select from ESQUEMA.evento_arquivado a where a.id = n.evento_id) as arquivado,
            -- An export does not bring back what was erased.
            case when n.conteudo is not null and exists (select from ESQUEMA.evento_arquivado a
                    where a.id = n.evento_id and a.payload = ESQUEMA.expurgo_marca() and a.metadados_origem ? 'apagado')
                then ESQUEMA.expurgo_marca() else n.conteudo::jsonb end as guardado
        from unnest(p_chaves, p_eventos, p_tipos, p_conteudos, p_saidas) n(chave, evento_id, tipo_efeito, conteudo, saida)
            left join lateral (select * from ESQUEMA.efeito_aplicado where chave = n.chave limit 1) e on true
    ), gravado as (
        insert into ESQUEMA.efeito_aplicado as e (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho, conteudo, conteudo_hash,
            criado_em, primeira_tentativa_em)
        select chave, evento_id, tipo_efeito, 'concluido', 'semeadura/' || p_registro, 'aplicado', guardado,
            sha256(convert_to(conteudo, 'UTF8')), coalesce(saida, clock_timestamp()), saida
        from lote where p_registro is not null and (estado is null or aberto) order by chave
        on conflict (chave) do update set
            estado = 'concluido', desfecho = 'aplicado', motivo = null, livre = false, dono = null,
            conteudo = coalesce(excluded.conteudo, e.conteudo), conteudo_hash = coalesce(excluded.conteudo_hash, e.conteudo_hash),
            reservada_ate = null, quarentena_ate = null, consultar_em = null, deduplicador = null, atualizado_em = clock_timestamp()
        where e.estado = 'incerto' and coalesce(e.quarentena_ate, e.atualizado_em + interval '5 minutes') <= clock_timestamp() or e.estado = 'reservado' and e.livre and not e.reenvio
        returning e.chave, e.execucao_id, e.xmax = 0 as novo -- an updated row has an xmax
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao_id, 'semeadura', 'it went out: record ' || p_registro from gravado where not novo
    )
    select case when p_registro is null then count(*) filter (where estado is null) else (select count(*) from gravado where novo) end,
        case when p_registro is null then count(*) filter (where aberto) else (select count(*) from gravado where not novo) end,
        count(*) filter (where igual), count(*) filter (where estado = 'concluido' and not igual), count(*),
        count(*) filter (where arquivado),
        (array_agg(chave order by chave) filter (where estado = 'concluido' and not igual or estado <> 'concluido' and not aberto))[1:20]
    into novos, resolvidos, iguais, outros, pendentes, arquivados, divergem from lote;
    pendentes := pendentes - novos - resolvidos - iguais - outros;
end
$$;
revoke execute on function ESQUEMA.semeadura_grava(bigint, text[], text[], text[], text[], timestamptz[]) from public;

reset check_function_bodies;
-- End of the copies.
