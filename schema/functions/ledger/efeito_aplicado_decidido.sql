-- A row is settled by a person, or sent once more, only as a decision about its very version says, and only by the
-- function that makes decisions: its owner has no other way, and others cannot act in its owner's name.
create or replace function ESQUEMA.efeito_aplicado_decidido() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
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
