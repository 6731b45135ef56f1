-- The text of a content that is hashed, as canonical.JSON makes it.
create or replace function ESQUEMA.efeito_canonico(p_valor jsonb, p_nivel int default 0) returns text
    language plpgsql immutable set search_path = pg_catalog, pg_temp as $$
declare
    texto text;
begin
    if jsonb_typeof(p_valor) not in ('object', 'array') or p_valor in ('{}', '[]') then
        texto := p_valor::text;
    elsif p_nivel >= 512 then
        raise invalid_parameter_value using message = 'the content is nested more than 512 deep';
    elsif jsonb_typeof(p_valor) = 'object' then
        select '{' || string_agg(to_json(k)::text || ':' || case when jsonb_typeof(v) in ('object', 'array')
            then ESQUEMA.efeito_canonico(v, p_nivel + 1) else v::text end, ',' order by k collate "C") || '}'
        into texto from jsonb_each(p_valor) c(k, v);
    else
        select '[' || string_agg(ESQUEMA.efeito_canonico(v, p_nivel + 1), ',' order by n) || ']'
        into texto from jsonb_array_elements(p_valor) with ordinality c(v, n);
    end if;
    return replace(replace(texto, chr(8232), E'\\u2028'), chr(8233), E'\\u2029');
end
$$;
