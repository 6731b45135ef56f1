-- Events whose effect is not known to the ledger, and may have been sent: they wait for a person. It takes the next
-- p_quantos after an event, and returns the last one.
create or replace function ESQUEMA.efeito_duvida_marca(p_desde timestamptz, p_depois bigint, p_ate timestamptz, p_tipos text[],
        p_efeitos text[], p_quantos int, out ultimo timestamptz, out posicao bigint, out marcados bigint)
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.efeito_em_duvida();
    select p.* into ultimo, posicao, marcados
    from ESQUEMA.efeito_duvida_pagina('restaurado', 'recuperacao', p_desde, p_depois, p_ate, p_tipos, p_efeitos, p_quantos) p;
end
$$;
revoke execute on function ESQUEMA.efeito_duvida_marca(timestamptz, bigint, timestamptz, text[], text[], int) from public;
