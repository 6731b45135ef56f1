-- An approval, and limits that are changed later, are in the chain of decisions, with what exactly was approved. Under
-- the rule an apply whose approval does not suffice is refused when it is queued.
create or replace function ESQUEMA.reprocessamento_registra() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    origem text := coalesce(current_setting('reprise.origem', true), '');
begin
    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then
        raise exception 'this function serves reprocessamento alone' using errcode = 'insufficient_privilege';
    end if;
    if tg_op = 'UPDATE' then
        perform ESQUEMA.efeito_revisao_acrescenta(new.id, 'limitar', origem, new.limites::text, false, old.estado, old.limites::text,
            old.atualizado_em);
        return null;
    end if;
    if new.simulacao_id is not null then
        perform ESQUEMA.efeito_revisao_acrescenta(new.id, 'aprovar', origem, encode(ESQUEMA.reprocessamento_resumo(new), 'hex'), false,
            new.estado, new.simulacao_id, new.criado_em);
    end if;
    if ESQUEMA.reparo_a_dois(new) then
        perform ESQUEMA.reparo_libera(new, origem);
    end if;
    if not ESQUEMA.reprocessamento_liberado(new) then
        raise exception 'the apply % is not approved by a second person', quote_literal(new.id)
            using errcode = 'RP001', hint = 'queue a simulation, and let another role approve it';
    end if;
    return null;
end
$$;
revoke execute on function ESQUEMA.reprocessamento_registra() from public;
