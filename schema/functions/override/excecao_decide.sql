-- Approves an override that waits for a second person, or lifts one. It returns 'feito', or why nothing was done.
create or replace function ESQUEMA.excecao_decide(p_numero bigint, p_aprova boolean, p_nota text, p_origem text)
    returns text language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    vista ESQUEMA.excecao;
begin
    select * into vista from ESQUEMA.excecao where numero = p_numero and mudanca is null for no key update;
    if not found then
        return 'desconhecida';
    elsif vista.suspensa_em is not null then
        return 'suspensa';
    elsif not p_aprova then
        update ESQUEMA.excecao set suspensa_por = session_user, suspensa_em = clock_timestamp() where numero = p_numero;
    elsif vista.vigente_em is not null then
        return 'vigente';
    elsif vista.decidida_por = session_user then
        return 'mesma-pessoa';
    else
        update ESQUEMA.excecao set aprovada_por = session_user, vigente_em = clock_timestamp() where numero = p_numero;
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta('override-' || p_numero, case when p_aprova then 'fixar' else 'soltar' end,
        p_origem, coalesce(nullif(p_nota, ''), vista.nota), false, '', null, vista.decidida_em);
    return 'feito';
end
$$;
revoke execute on function ESQUEMA.excecao_decide(bigint, boolean, text, text) from public;
