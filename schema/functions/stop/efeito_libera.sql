-- Lifts the stop of a kind, or with '' the stop of all. It returns false if there is no such stop.
create or replace function ESQUEMA.efeito_libera(p_tipo text, p_nota text, p_origem text) returns boolean
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    inicio timestamptz;
begin
    if coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' then
        raise exception 'a note must say why' using errcode = 'invalid_parameter_value';
    end if;
    delete from ESQUEMA.efeito_parada where tipo_efeito = p_tipo returning desde into inicio;
    if not found then
        return false;
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(coalesce(nullif(p_tipo, ''), '*'), 'suspender-parada', coalesce(p_origem, ''), p_nota,
        false, '', null, inicio);
    return true;
end
$$;
revoke execute on function ESQUEMA.efeito_libera(text, text, text) from public;
