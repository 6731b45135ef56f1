-- Puts on record who says what went out, before it is written. The record's number names it: execucao_id is
-- semeadura/NUMBER.
create or replace function ESQUEMA.semeadura_registra(p_nota text, p_fontes text, p_origem text) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    if coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' then
        raise exception 'a note must say why' using errcode = 'invalid_parameter_value';
    end if;
    return (select r.id from ESQUEMA.efeito_revisao_acrescenta('semeadura', 'semear', coalesce(p_origem, ''), p_nota, false, '',
        p_fontes, clock_timestamp()) r);
end
$$;
revoke execute on function ESQUEMA.semeadura_registra(text, text, text) from public;
