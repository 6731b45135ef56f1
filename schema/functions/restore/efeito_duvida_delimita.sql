-- Puts those events of a period in doubt that have one of the positions and keys; null: any.
create or replace function ESQUEMA.efeito_duvida_delimita(p_desde timestamptz, p_ate timestamptz, p_tipos text[], p_efeitos text[],
        p_posicoes int8multirange, p_pedidos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.efeito_em_duvida();
    insert into ESQUEMA.efeito_duvida (desde, ate, tipos, efeitos, posicoes, pedidos)
    values (p_desde, p_ate, p_tipos, p_efeitos, p_posicoes, p_pedidos);
end
$$;
revoke execute on function ESQUEMA.efeito_duvida_delimita(timestamptz, timestamptz, text[], text[], int8multirange, text[]) from public;
