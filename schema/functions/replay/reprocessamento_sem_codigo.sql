-- A replay's configuration without the code of its handler. What the handler takes and writes is no part of its code.
create or replace function ESQUEMA.reprocessamento_sem_codigo(significado jsonb) returns jsonb language sql immutable strict
    set search_path = pg_catalog, pg_temp as $$
    select significado - array(select k from jsonb_object_keys(significado) k
        where k ~ '^(handlers|commission)\.' and k !~ '\.(events|effects|state|ordered)$')
$$;
