-- A consumer without tokens says when it is in doubt, not how long a call could still be alive: another one's, or an
-- earlier attempt's.
create or replace function ESQUEMA.efeito_aplicado_duvidado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if old.estado = 'reservado' and new.motivo is null then
        new.quarentena_ate := greatest(old.quarentena_ate, clock_timestamp() + interval '5 minutes');
    end if;
    return new;
end
$$;
