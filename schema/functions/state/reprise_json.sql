-- Is to_jsonb under the formats of Reprise's connections. A write of state runs under the settings of its role, for the
-- sake of the team's triggers and defaults, but the images that it stores and compares must have one form.
create or replace function ESQUEMA.reprise_json(p_valor anyelement) returns jsonb language plpgsql stable strict
    set timezone = 'UTC' set datestyle = 'ISO, MDY' set intervalstyle = 'postgres' set extra_float_digits = 1
    set bytea_output = 'hex' set search_path = pg_catalog, pg_temp as $$
begin
    return pg_catalog.to_jsonb(p_valor);
end
$$;
grant execute on function ESQUEMA.reprise_json(anyelement) to public;
