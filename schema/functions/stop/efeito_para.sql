-- Stops all sending, or with p_nomes that of one kind under all its names, the first name first. It returns false if
-- that stop is in force already.
create or replace function ESQUEMA.efeito_para(p_nomes text[], p_nota text, p_origem text) returns boolean
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    tipo text := coalesce(p_nomes[1], '');
begin
    insert into ESQUEMA.efeito_parada (tipo_efeito, nomes, por, nota)
    values (tipo, coalesce(p_nomes, '{}'), session_user, coalesce(p_nota, ''))
    on conflict (tipo_efeito) do nothing;
    if not found then
        return false;
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(coalesce(p_nomes[1], '*'), 'parar', coalesce(p_origem, ''), coalesce(p_nota, ''),
        false, '', null, clock_timestamp());
    return true;
end
$$;
revoke execute on function ESQUEMA.efeito_para(text[], text, text) from public;
