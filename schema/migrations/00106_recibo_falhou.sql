-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/review/efeito_falha_listada.sql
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

-- Source: functions/review/efeito_falhou_depois.sql
create or replace function ESQUEMA.efeito_falhou_depois(p_chave text, p_motivo text) returns boolean
    language sql stable strict set search_path = pg_catalog, pg_temp as $$
    select p_motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido', 'recibo-falhou')
        or p_motivo = 'restaurado'
            and exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = p_chave and o.tipo = 'falhou-depois')
$$;

-- Source: functions/review/efeito_recibo.sql
create or replace function ESQUEMA.efeito_recibo(p_chave text, p_recibo jsonb, p_nota text, p_origem text)
returns setof ESQUEMA.efeito_revisao
language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    vista timestamptz;
begin
    if coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' or coalesce(p_recibo, 'null') in ('null', '""') then
        raise exception 'a receipt needs a value and a note' using errcode = 'invalid_parameter_value';
    end if;
    perform ESQUEMA.efeito_revisao_espera();
    update ESQUEMA.efeito_aplicado e
    set resultado = jsonb_build_object('recibo_informado', p_recibo, 'revisor', session_user) || case
        when exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = e.chave and o.tipo = 'falhou-depois'
            and o.resposta->'resposta' = e.resultado and o.resposta->>'recibo' <> p_recibo #>> '{}'
            and strpos(e.resultado::text, o.resposta->>'recibo') > 0) then '{}'
        when e.resultado->'recibo_informado' is not null then e.resultado - 'recibo_informado' - 'revisor'
        when e.resultado <> ESQUEMA.expurgo_marca() then jsonb_build_object('resposta', e.resultado)
        else '{}' end
    where e.chave = p_chave and e.estado = 'concluido' and coalesce(e.desfecho, 'aplicado') in ('aplicado', 'confirmado')
    returning e.atualizado_em into vista;
    if found then
        return next ESQUEMA.efeito_revisao_acrescenta(p_chave, 'informar-recibo', coalesce(p_origem, ''), p_nota, false,
            'concluido', encode(sha256(convert_to(p_recibo::text, 'UTF8')), 'hex'), vista);
    end if;
end
$$;
revoke execute on function ESQUEMA.efeito_recibo(text, jsonb, text, text) from public;

-- Source: functions/seed/semeadura_reabre.sql
create or replace function ESQUEMA.semeadura_reabre(p_registro bigint, p_falhas json, p_corretoras jsonb) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
declare
    falha record;
    linha ESQUEMA.efeito_aplicado;
    parte text;
    corrigido boolean;
    reabertos bigint := 0;
begin
    perform ESQUEMA.semeadura_consta(p_registro);
    for falha in select * from json_to_recordset(p_falhas)
            f(chave text, vista timestamptz, certa boolean, saida timestamptz, linha text, recibo text) order by chave loop
        select * into linha from ESQUEMA.efeito_aplicado e
        where e.chave = falha.chave and e.atualizado_em = falha.vista
            and (e.estado = 'concluido' and coalesce(e.desfecho, 'aplicado') in ('aplicado', 'confirmado')
                or not falha.certa and (e.motivo = 'falhou-depois' or e.estado = 'reservado' and e.livre and e.reenvio and e.reaberto))
            and e.conteudo is distinct from ESQUEMA.expurgo_marca()
        for update;
        continue when not found;
        -- A resend may have a mended content or address. A correction has built on the content, which must stay.
        -- The part of a correction is that of its effect, with a number behind it.
        parte := substr(linha.chave, length(linha.evento_id || ':' || linha.tipo_efeito) + 2);
        corrigido := exists (select from ESQUEMA.efeito_aplicado c
            where c.evento_id = linha.evento_id and c.chave <> c.evento_id || ':' || c.tipo_efeito
                and p_corretoras ->> c.tipo_efeito = coalesce(p_corretoras ->> linha.tipo_efeito, linha.tipo_efeito)
                and regexp_replace(substr(c.chave, length(c.evento_id || ':' || c.tipo_efeito) + 2), '[.]?[0-9]+$', '') = case
                    when p_corretoras ->> linha.tipo_efeito is null then parte
                    when c.criado_em > linha.criado_em then regexp_replace(parte, '[.]?[0-9]+$', '') end);
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe, resposta)
        values (linha.chave, linha.execucao_id, 'falhou-depois', concat(falha.linha, ', record ', p_registro),
            jsonb_build_object('saida', falha.saida, 'resposta', linha.resultado, 'recibo', falha.recibo));
        update ESQUEMA.efeito_aplicado e
        set estado = 'incerto', desfecho = null,
            motivo = case when corrigido then 'falhou-corrigido' when falha.certa then 'falhou-depois' else 'pode-ter-falhado' end,
            pode_ter_saido = corrigido, tentativas = case when corrigido then e.tentativas else 0 end,
            reaberto = true, dono = null, livre = false, reenvio = false, consultar_em = null,
            -- An earlier call may still act only if it overlapped the last one, or if a decision was forced.
            quarentena_ate = greatest(clock_timestamp(), case when e.anterior_viva or e.desfecho is distinct from 'aplicado'
                then e.quarentena_ate end),
            atualizado_em = clock_timestamp()
        where e.chave = linha.chave;
        reabertos := reabertos + 1;
    end loop;
    return reabertos;
end
$$;
revoke execute on function ESQUEMA.semeadura_reabre(bigint, json, jsonb) from public;

reset check_function_bodies;
-- End of the copies.

-- Whoever may decide may note the failures of a list, without a new run of reprise roles.
do $$
declare
    papel text;
begin
    for papel in
        select quote_ident(pg_get_userbyid(a.grantee))
        from pg_proc p, aclexplode(p.proacl) a
        where p.oid = 'ESQUEMA.efeito_consulta(text[], text[])'::regprocedure and a.grantee not in (0, p.proowner)
    loop
        execute format('grant execute on function ESQUEMA.efeito_falha_listada(text[], text[]) to %s', papel);
    end loop;
end
$$;
