-- An acknowledgement is a decision of the role that connects.
create or replace function ESQUEMA.verificacao_reconhece() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if tg_relid <> 'ESQUEMA.verificacao'::regclass then
        raise exception 'this function serves verificacao alone' using errcode = 'insufficient_privilege';
    end if;
    if old.estado <> 'aberta' then
        raise exception '% has no open finding', quote_literal(old.execucao_id) using errcode = 'check_violation';
    end if;
    new.reconhecida_por := session_user;
    new.fechada_em := clock_timestamp();
    perform ESQUEMA.efeito_revisao_acrescenta(old.execucao_id, 'reconhecer',
        coalesce(current_setting('reprise.origem', true), ''), new.nota, false, old.estado, old.restante::text,
        old.revista_em);
    return new;
end
$$;
revoke execute on function ESQUEMA.verificacao_reconhece() from public;
