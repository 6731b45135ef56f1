-- Refuses a seed that the connected role has not put on record.
create or replace function ESQUEMA.semeadura_consta(p_registro bigint) returns void language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if not exists (select from ESQUEMA.efeito_revisao r
            where r.id = p_registro and r.decisao = 'semear' and r.revisor = session_user) then
        raise exception 'who says what went out must be on record first: semeadura_registra' using errcode = 'insufficient_privilege';
    end if;
end
$$;
revoke execute on function ESQUEMA.semeadura_consta(bigint) from public;
