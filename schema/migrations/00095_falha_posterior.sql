-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/ledger/efeito_aplicado_decidido.sql
create or replace function ESQUEMA.efeito_aplicado_decidido() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
declare
    verbo text := case new.desfecho when 'confirmado' then 'confirmar' when 'descartado' then 'descartar' else 'reenviar' end;
begin
    -- A late success only says that the provider accepted what an export has shown as failed since.
    if tg_op = 'UPDATE' and old.motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido')
            and new.estado = 'concluido' and coalesce(new.desfecho, 'aplicado') = 'aplicado' then
        return null;
    end if;
    if tg_op = 'UPDATE' and (new.desfecho in ('confirmado', 'descartado') and new.desfecho is distinct from old.desfecho
            or new.reenvio and not old.reenvio
            or old.estado = 'incerto' and new.estado = 'reservado') is not true then
        return new;
    end if;
    if tg_op = 'UPDATE'
       and current_user = (select pg_get_userbyid(proowner) from pg_proc
                           where oid = 'ESQUEMA.efeito_decide(text,text,text,timestamptz,boolean,text,interval)'::regprocedure)
       and exists (select from ESQUEMA.efeito_revisao r
                   where r.chave = new.chave and r.versao_vista = old.atualizado_em and r.decisao = verbo) then
        return new;
    end if;
    raise exception 'what is uncertain is settled, or sent once more, by efeito_decide alone (%)', quote_literal(new.chave)
        using errcode = 'insufficient_privilege';
end
$$;

-- Source: functions/ledger/efeito_aplicado_desfeito.sql
create or replace function ESQUEMA.efeito_aplicado_desfeito() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if old.estado = 'concluido' and new.motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido') then
        if exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = old.chave and o.tipo = 'falhou-depois')
           and current_user = (select pg_get_userbyid(proowner) from pg_proc
                               where oid = 'ESQUEMA.semeadura_reabre(bigint,json,jsonb)'::regprocedure) then
            return new;
        end if;
        raise exception 'what is done is called failed by semeadura_reabre alone (%)', quote_literal(old.chave)
            using errcode = 'insufficient_privilege';
    end if;
    if (old.estado = 'concluido' and old.desfecho in ('confirmado', 'descartado') and new.motivo is not null) is not true then
        return new;
    end if;
    if current_user = (select pg_get_userbyid(proowner) from pg_proc
                       where oid = 'ESQUEMA.efeito_desfaz(bigint,text,text)'::regprocedure)
       and exists (select from ESQUEMA.efeito_revisao r
                   where r.chave = old.chave and r.versao_vista = old.atualizado_em and r.decisao = 'desfazer') then
        return new;
    end if;
    raise exception 'what a person settled is taken back by efeito_desfaz alone (%)', quote_literal(old.chave)
        using errcode = 'insufficient_privilege';
end
$$;

-- Source: functions/ledger/efeito_aplicado_tardia.sql
create or replace function ESQUEMA.efeito_aplicado_tardia() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from to_regclass('ESQUEMA.efeito_aplicado') then
        raise exception 'this function serves % alone', 'ESQUEMA.efeito_aplicado' using errcode = 'insufficient_privilege';
    end if;
    if not (old.estado = 'concluido' and (new.motivo is null or (old.desfecho in ('confirmado', 'descartado')) is not true)
            or old.dono is not null and new.estado = 'incerto' and new.motivo is null) then
        return new;
    end if;
    if old.desfecho = 'recusado' and (new.reenvio and not old.reenvio or new.estado = 'incerto' and new.motivo = 'restaurado') then
        return new;
    end if;
    -- The trigger efeito_aplicado_desfeito has checked who says so.
    if new.estado = 'incerto' and new.motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido') then
        return new;
    end if;
    insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe)
    values (old.chave, old.execucao_id, old.dono, 'resposta-tardia',
            format('%s asked for by a former owner, ignored: the effect is %s', new.estado, old.estado));
    return null;
end
$$;
revoke execute on function ESQUEMA.efeito_aplicado_tardia() from public;

-- Source: functions/review/efeito_consulta.sql
create or replace function ESQUEMA.efeito_consulta(p_chaves text[], p_tipos text[]) returns bigint
    language sql security definer set search_path = pg_catalog, pg_temp as $$
    with pedidas as (
        update ESQUEMA.efeito_aplicado e set consultar_em = clock_timestamp()
        where e.chave = any(p_chaves) and e.estado = 'incerto'
            -- The provider knows the key of a message that has failed later, so its answer would settle nothing.
            and (motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido')) is not true
          and (e.ao_falhar = 'consultar' or e.ao_falhar is null and e.tipo_efeito = any(p_tipos))
        returning e.chave, e.execucao_id
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao_id, 'consulta-pedida', session_user from pedidas
    )
    select count(*) from pedidas
$$;
revoke execute on function ESQUEMA.efeito_consulta(text[], text[]) from public;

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
            (e.motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido')) is not true and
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
    for falha in select * from json_to_recordset(p_falhas) f(chave text, vista timestamptz, certa boolean, saida timestamptz, linha text)
            order by chave loop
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
            jsonb_build_object('saida', falha.saida, 'resposta', linha.resultado));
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

-- Whoever may seed may report a later failure, without a new run of reprise roles.
do $$
declare
    papel text;
begin
    for papel in
        select quote_ident(pg_get_userbyid(a.grantee))
        from pg_proc p, aclexplode(p.proacl) a
        where p.oid = 'ESQUEMA.semeadura_grava(bigint, text[], text[], text[], text[], timestamptz[])'::regprocedure
            and a.grantee not in (0, p.proowner)
    loop
        execute format('grant execute on function ESQUEMA.semeadura_reabre(bigint, json, jsonb) to %s', papel);
    end loop;
end
$$;
