-- Widens the time that a seed covers for a kind, so that it includes the events between two instants.
create or replace function ESQUEMA.semeadura_cobre(p_registro bigint, p_tipo text, p_de timestamptz, p_ate timestamptz)
    returns void language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.semeadura_consta(p_registro);
    insert into ESQUEMA.efeito_cobertura as coberto (tipo_efeito, periodo, semeadura)
    select p_tipo, tstzrange(p_de, p_ate, '[]'), p_registro where p_de <= p_ate
    on conflict (tipo_efeito, semeadura) do update set periodo = range_merge(coberto.periodo, excluded.periodo);
end
$$;
revoke execute on function ESQUEMA.semeadura_cobre(bigint, text, timestamptz, timestamptz) from public;
