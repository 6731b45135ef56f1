-- Puts a period of events in doubt: those that come into the archive later too.
create or replace function ESQUEMA.efeito_duvida_abre(p_desde timestamptz, p_ate timestamptz, p_tipos text[], p_efeitos text[]) returns void
    language sql security definer set search_path = pg_catalog, pg_temp as $$
    select ESQUEMA.efeito_duvida_delimita(p_desde, p_ate, p_tipos, p_efeitos, null, null)
$$;
revoke execute on function ESQUEMA.efeito_duvida_abre(timestamptz, timestamptz, text[], text[]) from public;
