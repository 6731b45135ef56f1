-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/debt/efeito_devido_aberto.sql
create or replace function ESQUEMA.efeito_devido_aberto(d ESQUEMA.efeito_devido) returns boolean language plpgsql stable
    set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
declare
    politica jsonb;
    evento text := substring(d.chave from '^(.*):');
    anterior text := d.tipo_efeito;
begin
    -- A refusal that was withdrawn shows in no other list.
    if exists (select from ESQUEMA.efeito_aplicado f
            where f.chave = d.chave and (f.desfecho = 'recusado' and f.motivo = 'retirado') is not true) then
        return false;
    end if;
    if exists (select from ESQUEMA.evento_arquivado e
            where e.posicao = d.posicao and e.payload = ESQUEMA.expurgo_marca() and e.metadados_origem ? 'apagado') then
        return false;
    end if;
    -- A person who discards an effect also gives up those that come after it. No run withdraws the follower of an
    -- effect that was owed itself, so the chain is followed here.
    select r.politica into politica from ESQUEMA.reprocessamento r where r.id = d.execucao_id;
    for passo in 1..100 loop
        anterior := politica -> anterior ->> 'After';
        exit when anterior is null;
        if exists (select from ESQUEMA.efeito_aplicado f where f.desfecho = 'descartado'
                and f.chave in (evento || ':' || anterior, ESQUEMA.efeito_chave(evento, anterior, d.parte))) then
            return false;
        end if;
    end loop;
    return (select (o.tipo, o.detalhe) = ('retirada', 'retirado-sem-anterior') from ESQUEMA.efeito_ocorrencia o
        where o.chave = d.chave order by o.id desc limit 1) is not true;
end
$$;

-- Source: functions/ledger/efeito_aplicado_apagada.sql
create or replace function ESQUEMA.efeito_aplicado_apagada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if old.livre and not old.pode_ter_saido and not old.reenvio and current_user = (
            select pg_get_userbyid(proowner) from pg_proc
            where oid = 'ESQUEMA.efeito_retira(text,text[],text[])'::regprocedure) then
        if (select o.tipo from ESQUEMA.efeito_ocorrencia o where o.chave = old.chave order by o.id desc limit 1) = 'retirada' then
            return old;
        end if;
    end if;
    if old.dono is null and old.estado = 'reservado' then
        update ESQUEMA.efeito_aplicado
        set livre = true, atualizado_em = least(atualizado_em, clock_timestamp() - interval '6 minutes')
        where chave = old.chave;
    end if;
    return null;
end
$$;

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

reset check_function_bodies;
-- End of the copies.
