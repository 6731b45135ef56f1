-- Returns the name of the database's environment, and fails unless it is the expected one.
create or replace function ESQUEMA.efeito_ambiente(p_ambiente text) returns text
    language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
    aqui text;
begin
    select a.nome into aqui from ESQUEMA.ambiente a;
    if aqui is distinct from nullif(p_ambiente, '') then
        raise exception 'the environment of the database is %, and the consumer expects %',
            coalesce(quote_literal(aqui), 'unnamed'), coalesce(quote_literal(nullif(p_ambiente, '')), 'no name')
            using errcode = 'RP010', hint = 'correct the database URL, or the environment that the consumer names';
    end if;
    return aqui;
end
$$;
