-- Stores a page of the values that an accepted change keeps. p_linhas are whole rows, of which only the accepted columns
-- are taken. After the last page nobody can add to them, and it returns false.
create or replace function ESQUEMA.excecao_guarda(p_numero bigint, p_chaves text[], p_versoes bigint[], p_linhas jsonb[], p_ultima boolean)
    returns boolean language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    aceitas jsonb;
    outras text[];
begin
    select coalesce(membros->'', '[]') into aceitas from ESQUEMA.excecao
    where numero = p_numero and guardada_em is null for no key update;
    if not found then
        return false;
    end if;
    outras := array(select coluna from jsonb_object_keys(p_linhas[1]) coluna where not aceitas ?| array[coluna, '*']);
    insert into ESQUEMA.excecao_valor (chave, excecao, versao, valores)
    select chave, p_numero, versao, linha - outras from unnest(p_chaves, p_versoes, p_linhas) u(chave, versao, linha);
    if p_ultima then
        update ESQUEMA.excecao set guardada_em = clock_timestamp() where numero = p_numero;
    end if;
    return true;
end
$$;
revoke execute on function ESQUEMA.excecao_guarda(bigint, text[], bigint[], jsonb[], boolean) from public;
