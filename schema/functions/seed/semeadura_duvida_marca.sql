-- Puts one page of a seed's unknown window in doubt, and returns its last event.
create or replace function ESQUEMA.semeadura_duvida_marca(p_registro bigint, p_desde timestamptz, p_depois bigint, p_ate timestamptz,
        p_tipos text[], p_efeitos text[], p_quantos int, out ultimo timestamptz, out posicao bigint, out marcados bigint)
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.semeadura_consta(p_registro);
    select p.* into ultimo, posicao, marcados
    from ESQUEMA.efeito_duvida_pagina('sem-registro', 'semeadura/' || p_registro, p_desde, p_depois, p_ate, p_tipos, p_efeitos,
        p_quantos) p;
end
$$;
revoke execute on function ESQUEMA.semeadura_duvida_marca(bigint, timestamptz, bigint, timestamptz, text[], text[], int) from public;
