-- Recording a plain reservation or success parses shorter conditions. Every rule means what it did.

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/ledger/efeito_aplicado_decidido.sql
create or replace function ESQUEMA.efeito_aplicado_decidido() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
declare
    verbo text := case new.desfecho when 'confirmado' then 'confirmar' when 'descartado' then 'descartar' else 'reenviar' end;
begin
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

-- Source: functions/ledger/efeito_aplicado_duvidado.sql
create or replace function ESQUEMA.efeito_aplicado_duvidado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if old.estado = 'reservado' and new.motivo is null then
        new.quarentena_ate := greatest(old.quarentena_ate, clock_timestamp() + interval '5 minutes');
    end if;
    return new;
end
$$;

-- Source: functions/ledger/efeito_aplicado_limitado.sql
create or replace function ESQUEMA.efeito_aplicado_limitado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if tg_op = 'INSERT' and (octet_length(new.chave) > 1025 or octet_length(new.tipo_efeito) > 512
            or octet_length(new.execucao_id) > 512 or octet_length(new.motivo) > 512) is not true then
        return new;
    end if;
    raise exception 'chave takes 1025 bytes at most, tipo_efeito, execucao_id and motivo 512 each: %...', quote_literal(left(new.chave, 60))
        using errcode = 'program_limit_exceeded';
end
$$;

-- Source: functions/ledger/efeito_aplicado_retomada.sql
create or replace function ESQUEMA.efeito_aplicado_retomada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    -- Such a consumer takes a reservation for stale after five minutes.
    if (old.estado = 'reservado' and new.atualizado_em - old.atualizado_em > interval '5 minutes') is not true then
        return new;
    end if;
    -- Other clients change one of these.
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
    if old.quarentena_ate is not null then -- that of the earlier attempt would let a person decide beside this one
        new.quarentena_ate := greatest(old.quarentena_ate, new.tentativa_em + interval '5 minutes');
    end if;
    new.pode_ter_saido := true;
    new.livre := false;
    new.reenvio := false; -- a person's permission is for one send
    return new;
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
    insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe)
    values (old.chave, old.execucao_id, old.dono, 'resposta-tardia',
            format('%s asked for by a former owner, ignored: the effect is %s', new.estado, old.estado));
    return null;
end
$$;
revoke execute on function ESQUEMA.efeito_aplicado_tardia() from public;

reset check_function_bodies;
-- End of the copies.

-- PostgreSQL parses a trigger's condition anew for each statement, and a group commit has few rows. So each condition
-- only turns the two plain transitions away, and the trigger's function tests the rest of its rule.
create or replace trigger efeito_aplicado_decidido before update on ESQUEMA.efeito_aplicado for each row
    when (new.desfecho <> 'aplicado' or new.reenvio or old.estado = 'incerto')
    execute function ESQUEMA.efeito_aplicado_decidido();
create or replace trigger efeito_aplicado_desfeito before update on ESQUEMA.efeito_aplicado for each row
    when (new.estado <> 'concluido') execute function ESQUEMA.efeito_aplicado_desfeito();
create or replace trigger efeito_aplicado_duvidado before update on ESQUEMA.efeito_aplicado for each row
    when (new.estado = 'incerto') execute function ESQUEMA.efeito_aplicado_duvidado();
create or replace trigger efeito_aplicado_retomada before update on ESQUEMA.efeito_aplicado for each row
    when (new.estado = 'reservado') execute function ESQUEMA.efeito_aplicado_retomada();
create or replace trigger efeito_aplicado_tardia before update on ESQUEMA.efeito_aplicado for each row
    when (new.estado <> 'concluido') execute function ESQUEMA.efeito_aplicado_tardia();
create or replace trigger efeito_aplicado_limitado before insert on ESQUEMA.efeito_aplicado for each row
    when (octet_length(concat(new.chave, new.tipo_efeito, new.execucao_id, new.motivo)) > 512)
    execute function ESQUEMA.efeito_aplicado_limitado();
