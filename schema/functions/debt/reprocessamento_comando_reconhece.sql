-- To acknowledge effects that ran under another statement is a decision of the role that connects, and it is final.
create or replace function ESQUEMA.reprocessamento_comando_reconhece() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if tg_relid <> 'ESQUEMA.reprocessamento_comando'::regclass then
        raise exception 'this function serves reprocessamento_comando alone' using errcode = 'insufficient_privilege';
    end if;
    if tg_op = 'UPDATE' and old.nota is not null then
        raise exception '% was acknowledged already', quote_literal(old.execucao_id) using errcode = 'check_violation';
    end if;
    new.reconhecido_por := null;
    if new.nota is not null then
        new.reconhecido_por := session_user;
        perform ESQUEMA.efeito_revisao_acrescenta(new.execucao_id, 'reconhecer',
            coalesce(current_setting('reprise.origem', true), ''), new.nota, false, 'outro-comando', new.efeitos::text,
            new.desde);
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.reprocessamento_comando_reconhece() from public;
