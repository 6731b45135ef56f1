-- Makes effects uncertain that the ledger does not know, and returns their number: for the seed with the record
-- p_registro, or with null after a restore.
create or replace function ESQUEMA.efeito_duvida_anota(p_registro bigint, p_chaves text[], p_eventos text[], p_tipos text[]) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    n bigint;
begin
    if p_registro is null then
        perform ESQUEMA.efeito_em_duvida();
    else
        perform ESQUEMA.semeadura_consta(p_registro);
    end if;
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
    select u.chave, u.evento, u.tipo, 'incerto', coalesce('semeadura/' || p_registro, 'recuperacao'),
        case when p_registro is null then 'restaurado' else 'sem-registro' end, clock_timestamp()
    from unnest(p_chaves, p_eventos, p_tipos) u(chave, evento, tipo) order by 1
    on conflict (chave) do nothing;
    get diagnostics n = row_count;
    return n;
end
$$;
revoke execute on function ESQUEMA.efeito_duvida_anota(bigint, text[], text[], text[]) from public;
