-- A policy in which some kinds of effect are no longer sent. All else stays as it is stored.
create or replace function ESQUEMA.reprocessamento_suprime(p_politica jsonb, p_tipos text[]) returns jsonb language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select coalesce(p_politica || jsonb_object_agg(tipo, (p_politica -> tipo) || '{"Mode": "suprimir"}'), p_politica)
    from unnest(p_tipos) tipo where p_politica -> tipo ->> 'Mode' = 'aplicar'
$$;
