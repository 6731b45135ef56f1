-- Accepting a change of code, acknowledging its finding, or trusting its code is a decision of the role that connects.
-- More members may be accepted later, but none is taken back. Each acceptance becomes a row of excecao.
create or replace function ESQUEMA.mudanca_decide() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    aceita boolean;
    acrescidos jsonb;
    so_confia boolean;
    aceitavel boolean;
    decidivel boolean;
begin
    if tg_relid <> 'ESQUEMA.mudanca'::regclass then
        raise exception 'this function serves mudanca alone' using errcode = 'insufficient_privilege';
    end if;
    if tg_op = 'INSERT' then
        raise exception 'a new change of code has no decision' using errcode = 'insufficient_privilege';
    end if;
    aceita := (new.aceito, new.aceito_ate, new.aceita_em) is distinct from (old.aceito, old.aceito_ate, old.aceita_em);
    acrescidos := (
        select jsonb_object_agg(tipo, nomes) from (
            select tipo, jsonb_agg(nome) as nomes from jsonb_each(new.aceito) m(tipo, lista), jsonb_array_elements_text(lista) nome
            where (old.aceito->tipo ? nome) is not true group by tipo) m);
    if new.manipulador <> old.manipulador
            or aceita and old.aceito is not null and (acrescidos is null or not new.aceito @> old.aceito) then
        raise exception 'what was accepted of change % does not change', old.numero using errcode = 'insufficient_privilege';
    end if;
    so_confia := old.duvidosa and new.confiada and not old.confiada;
    -- A deploy that is harmless to the compared days may have changed a column, in which older rows then differ.
    aceitavel := old.estado = 'aberta' or (old.estado = 'igual' and old.restante->'Members'->0 is not null)
        -- A finding that was put off is undecided while its code is in doubt.
        or (old.estado = 'reconhecida' and old.duvidosa);
    decidivel := case when aceita then aceitavel else old.estado in ('aberta', 'falhou', 'comparando') or so_confia end;
    if not decidivel or old.substituida_em is not null then
        raise exception 'change % has no open finding', old.numero using errcode = 'check_violation';
    end if;
    new.decidida_por := session_user;
    new.decidida_em := clock_timestamp();
    if aceita then
        new.aceita_em := new.decidida_em;
        new.aceito_ate := (select coalesce(max(posicao), 0) from ESQUEMA.evento_arquivado);
        insert into ESQUEMA.excecao (manipulador, mudanca, membros, ate, alcancado, nota, decidida_em, vigente_em)
        values (old.manipulador, old.numero, coalesce(acrescidos, '{}'), new.aceito_ate,
            (select ultima_posicao from ESQUEMA.reprocessamento_checkpoint
                where execucao_id = case old.manipulador when 'comissao' then 'ao-vivo' else 'ao-vivo/' || old.manipulador end),
            new.nota, new.aceita_em, new.aceita_em);
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta('change-' || old.numero, 'reconhecer',
        coalesce(current_setting('reprise.origem', true), ''), new.nota, false, old.estado,
        jsonb_strip_nulls(jsonb_build_object('handler', old.manipulador, 'found', old.restante - '{Examples,Hours}'::text[],
            'accepted', case when aceita then new.aceito end, 'up_to', case when aceita then new.aceito_ate end,
            'trusted', case when new.confiada then true end))::text,
        old.vista_em);
    return new;
end
$$;
revoke execute on function ESQUEMA.mudanca_decide() from public;
