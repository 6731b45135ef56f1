-- Recording a success parses shorter conditions, and a cancellation closes no refusal.

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/ledger/efeito_aplicado_retomada.sql
create or replace function ESQUEMA.efeito_aplicado_retomada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    -- Other clients change one of these. The trigger's condition would be parsed for each statement, so it is short.
    if (new.dono, new.tentativas, new.tentativa_em, new.pode_ter_saido, new.livre)
        is distinct from (old.dono, old.tentativas, old.tentativa_em, old.pode_ter_saido, old.livre) then
        return new;
    end if;
    if not old.livre and old.reservada_ate > clock_timestamp() then
        return null;
    end if;
    if old.pode_ter_saido and (old.ao_falhar in ('manter', 'consultar') or old.deduplica_ate < clock_timestamp()) then
        return null;
    end if;
    new.dono := null;
    new.tentativas := old.tentativas + 1;
    new.tentativa_em := clock_timestamp();
    new.reservada_ate := null;
    new.pode_ter_saido := true;
    new.livre := false;
    new.reenvio := false; -- a person's permission is for one send
    return new;
end
$$;

-- Source: functions/withdraw/ao_vivo_esquece.sql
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
    if not found then
        return;
    end if;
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

-- Source: functions/withdraw/efeito_retira.sql
create or replace function ESQUEMA.efeito_retira(p_execucao text, p_chaves text[], p_motivos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp
    set plan_cache_mode = force_custom_plan set jit = off as $$
declare
    chaves text[];
    motivos text[];
    destinos text[];
begin
    -- After a restore the ledger cannot tell what has left: the recovery settles these rows.
    if not exists (select from ESQUEMA.efeito_continuidade c, ESQUEMA.efeito_servidor() s
            where (c.sistema, c.linha) = (s.sistema, s.linha)) then
        return;
    end if;
    with alvo as materialized (
        select u.chave, u.motivo, coalesce(f.execucao_id, p_execucao) as execucao, case
            when f.chave is null then case when not exists (select from ESQUEMA.efeito_aplicado where chave = u.chave)
                and (select (o.tipo, o.detalhe) = ('retirada', u.motivo) from ESQUEMA.efeito_ocorrencia o
                    where o.chave = u.chave order by o.id desc limit 1) is not true then 'ausente' end
            when f.desfecho = 'recusado' then case when f.motivo is null then 'recusado' end
            when f.estado <> 'reservado' or not (f.livre or v.vencida) then null
            when not f.pode_ter_saido then case when f.reaberto then 'reaberto' else 'apagado' end
            -- A team's own consumer may be about to retry its effect, by rules that Reprise does not know.
            when f.reenvio or v.vencida or f.execucao_id <> 'ao-vivo' or exists (
                select from ESQUEMA.efeito_espera_execucoes() x(id), ESQUEMA.evento_arquivado e, ESQUEMA.efeito_espera w
                where e.id = f.evento_id and (w.execucao_id, w.posicao, w.chave) = (x.id, e.posicao, f.chave))
                then 'incerto' end as destino
        from (select distinct on (chave) * from unnest(p_chaves, p_motivos) n(chave, motivo) order by chave) u
            -- Who holds the lock is reserving it, or deciding about it.
            left join lateral (select * from ESQUEMA.efeito_aplicado where chave = u.chave for update skip locked) f on true,
            lateral (select coalesce(f.reservada_ate, f.atualizado_em + interval '5 minutes') < clock_timestamp() as vencida) v
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao, 'retirada', motivo from alvo where destino is not null
    )
    select array_agg(chave), array_agg(motivo), array_agg(destino) into chaves, motivos, destinos
    from alvo where destino <> 'ausente';
    if chaves is null then
        return;
    end if;

    delete from ESQUEMA.efeito_aplicado
    where chave = any(array(select c from unnest(chaves, destinos) u(c, d) where d = 'apagado'));
    update ESQUEMA.efeito_aplicado f
    set estado = 'incerto', motivo = u.m, dono = null, livre = false, reenvio = false, atualizado_em = clock_timestamp(),
        quarentena_ate = coalesce(f.quarentena_ate, coalesce(f.tentativa_em, f.atualizado_em) + interval '5 minutes')
    from unnest(chaves, motivos, destinos) u(c, m, d) where u.d = 'incerto' and f.chave = u.c and f.chave = any(chaves);
    update ESQUEMA.efeito_aplicado f
    set estado = 'concluido', desfecho = 'recusado', livre = false, reenvio = false, pode_ter_saido = true, tentativas = 1,
        reservada_ate = null, quarentena_ate = null, atualizado_em = clock_timestamp(),
        resultado = (select o.resposta from ESQUEMA.efeito_ocorrencia o
            where o.chave = f.chave and o.tipo = 'recusado' order by o.id desc limit 1)
    where chave = any(array(select c from unnest(chaves, destinos) u(c, d) where d = 'reaberto'));
    update ESQUEMA.efeito_aplicado set motivo = 'retirado'
    where chave = any(array(select c from unnest(chaves, motivos, destinos) u(c, m, d)
        where d in ('reaberto', 'recusado') and m <> 'retirado-cancelado'));
end
$$;
revoke execute on function ESQUEMA.efeito_retira(text, text[], text[]) from public;

reset check_function_bodies;
-- End of the copies.

-- With the function above, these conditions mean what they did.
create or replace trigger efeito_aplicado_retomada before update on efeito_aplicado for each row
    when (old.estado = 'reservado' and new.estado = 'reservado'
          and new.atualizado_em - old.atualizado_em > interval '5 minutes') -- what the consumer takes for stale
    execute function efeito_aplicado_retomada();
create or replace trigger efeito_aplicado_tentado before update of primeira_tentativa_em on efeito_aplicado for each row
    when (old.primeira_tentativa_em is not null and new.primeira_tentativa_em is null)
    execute function efeito_aplicado_lembrado();
