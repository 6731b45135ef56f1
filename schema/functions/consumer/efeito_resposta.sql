-- A provider's answer, storable whatever it is: its format must not lose a known outcome.
create or replace function ESQUEMA.efeito_resposta(p_texto text) returns jsonb
    language plpgsql immutable set search_path = pg_catalog, pg_temp as $$
begin
    return nullif(p_texto, '')::jsonb;
exception when data_exception or program_limit_exceeded then
    return jsonb_build_object('ilegivel', left(p_texto, 4096), 'erro', sqlerrm);
end
$$;
