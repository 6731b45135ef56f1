-- Logs and ignores the late failure of a consumer without tokens, where somebody else owns the reservation by now or
-- has finished the effect. A late success is welcome, because it says what went out. The consumer needs no right to the
-- log. A refused effect may be resent by a reviewer, or put in doubt after a restore.
create or replace function ESQUEMA.efeito_aplicado_tardia() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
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
    if new.estado = 'incerto' and old.desfecho = 'aplicado' and new.motivo = 'exportacao-retirada' then
        return new;
    end if;
    insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe)
    values (old.chave, old.execucao_id, old.dono, 'resposta-tardia',
            format('%s asked for by a former owner, ignored: the effect is %s', new.estado, old.estado));
    return null;
end
$$;
revoke execute on function ESQUEMA.efeito_aplicado_tardia() from public;
