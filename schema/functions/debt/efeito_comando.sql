-- The statement that a configuration runs for a kind of effect, as the configuration of a replay stores it; null if the
-- kind has no statement.
create or replace function ESQUEMA.efeito_comando(p_significado jsonb, p_tipo text) returns text language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select nullif(p_significado ->> ('providers.' || (p_significado ->> ('effects.' || p_tipo || '.provider')) || '.statement'), '')
$$;
