-- Accepting a change of code, or acknowledging its finding, is a decision of the role that connects. What was accepted
-- stays as it is, because replays leave those results alone.
create or replace function ESQUEMA.mudanca_decide() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    aceita boolean;
begin
    if tg_relid <> 'ESQUEMA.mudanca'::regclass then
        raise exception 'this function serves mudanca alone' using errcode = 'insufficient_privilege';
    end if;
    if tg_op = 'INSERT' then
        raise exception 'a new change of code has no decision' using errcode = 'insufficient_privilege';
    end if;
    aceita := (new.aceito, new.aceito_ate, new.aceita_em) is distinct from (old.aceito, old.aceito_ate, old.aceita_em);
    if new.manipulador <> old.manipulador or aceita and old.aceito is not null then
        raise exception 'what was accepted of change % does not change', old.numero using errcode = 'insufficient_privilege';
    end if;
    if old.estado not in ('aberta', 'falhou', 'comparando') or aceita and old.estado <> 'aberta'
            or old.substituida_em is not null then
        raise exception 'change % has no open finding', old.numero using errcode = 'check_violation';
    end if;
    new.decidida_por := session_user;
    new.decidida_em := clock_timestamp();
    if aceita then
        new.aceita_em := new.decidida_em;
        new.aceito_ate := (select coalesce(max(posicao), 0) from ESQUEMA.evento_arquivado);
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta('change-' || old.numero, 'reconhecer',
        coalesce(current_setting('reprise.origem', true), ''), new.nota, false, old.estado,
        jsonb_strip_nulls(jsonb_build_object('handler', old.manipulador, 'found', old.restante - '{Examples,Hours}'::text[],
            'accepted', case when aceita then new.aceito end, 'up_to', case when aceita then new.aceito_ate end))::text,
        old.vista_em);
    return new;
end
$$;
revoke execute on function ESQUEMA.mudanca_decide() from public;
