-- Refuses a purge of the future, and one that removes data without its record in the chain of decisions.
create or replace function ESQUEMA.expurgo_consta(p_registro bigint, p_antes timestamptz) returns void language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if p_antes is null or p_antes > clock_timestamp() then
        raise exception 'a purge is of what is past' using errcode = 'invalid_parameter_value';
    elsif p_registro is not null and not exists (select from ESQUEMA.efeito_revisao r
            where r.id = p_registro and r.decisao = 'expurgar' and r.versao_vista = p_antes) then
        raise exception 'a purge must be on record first: expurgo_registra' using errcode = 'insufficient_privilege';
    end if;
end
$$;
revoke execute on function ESQUEMA.expurgo_consta(bigint, timestamptz) from public;
