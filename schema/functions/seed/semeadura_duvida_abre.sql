-- What no source covers is in doubt: the effects of a range of events, also of those that come into the archive later.
create or replace function ESQUEMA.semeadura_duvida_abre(p_registro bigint, p_desde timestamptz, p_ate timestamptz, p_tipos text[],
        p_efeitos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.semeadura_consta(p_registro);
    insert into ESQUEMA.efeito_duvida (desde, ate, tipos, efeitos, motivo, execucao_id)
    values (p_desde, p_ate, p_tipos, p_efeitos, 'sem-registro', 'semeadura/' || p_registro);
end
$$;
revoke execute on function ESQUEMA.semeadura_duvida_abre(bigint, timestamptz, timestamptz, text[], text[]) from public;
