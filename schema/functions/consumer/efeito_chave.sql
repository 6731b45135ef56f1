-- The key of an effect, as ledger.PartKey makes it.
create or replace function ESQUEMA.efeito_chave(p_evento text, p_tipo text, p_parte text default '') returns text
    language plpgsql immutable set search_path = pg_catalog, pg_temp as $$
declare
    nome text := p_tipo;
begin
    if p_parte <> '' then
        select p_tipo || '~' || string_agg(case when c ~ '[A-Za-z0-9._~-]' then c when c = ' ' then '+'
            else regexp_replace(upper(encode(convert_to(c, 'UTF8'), 'hex')), '..', E'%\\&', 'g') end, '' order by n)
        into nome from unnest(string_to_array(p_parte, null)) with ordinality l(c, n);
    end if;
    if (octet_length(p_evento) between 1 and 512) is not true then
        raise invalid_parameter_value using message = 'the id of an event takes 1 to 512 bytes';
    elsif (p_tipo ~ '^[a-z0-9][a-z0-9._-]*$') is not true then
        raise invalid_parameter_value using message = format('kind of effect %L: use lower-case letters, digits, '
            '".", "_" and "-", starting with a letter or a digit', left(p_tipo, 60));
    elsif octet_length(nome) > 512 then
        raise invalid_parameter_value using message = 'kind and escaped part of an effect take 512 bytes at most';
    end if;
    return p_evento || ':' || nome;
end
$$;
