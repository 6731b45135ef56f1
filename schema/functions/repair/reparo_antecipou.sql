-- Returns the key of a repair's step that may have done what an effect is to do, or null. The ledger puts such an effect
-- into review.
create or replace function ESQUEMA.reparo_antecipou(p_evento text, p_tipo text, p_conteudo jsonb) returns text
    language sql stable set search_path = pg_catalog, pg_temp as $$
    select passo from ESQUEMA.reparo_parecidos(p_tipo, array[p_evento], array[p_conteudo], false)
$$;
