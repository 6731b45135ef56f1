-- What is known, or in doubt, is never forgotten, whoever brought it about. The one exception is a row that only an
-- export has made, if a person has taken that export back.
create or replace function ESQUEMA.efeito_aplicado_lembrado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if tg_op = 'DELETE' and starts_with(old.execucao_id, 'semeadura/') and current_user = (
            select pg_get_userbyid(proowner) from pg_proc where oid = 'ESQUEMA.semeadura_desfaz(text,text)'::regprocedure) then
        if ESQUEMA.semeadura_retirada(old.execucao_id) then
            return old;
        end if;
    end if;
    raise exception 'the row of % is never deleted: the effect is %', quote_literal(old.chave), old.estado
        using errcode = 'insufficient_privilege';
end
$$;
