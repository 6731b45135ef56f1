-- What is known, or in doubt, is never forgotten, whoever brought it about.
create or replace function ESQUEMA.efeito_aplicado_lembrado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    raise exception 'the row of % is never deleted: the effect is %', quote_literal(old.chave), old.estado
        using errcode = 'insufficient_privilege';
end
$$;
