-- A consumer without tokens that retakes a stale reservation becomes its owner, so the former owner's token must not
-- match any more. It retakes nothing before the lease ends, and nothing that may have left under a policy that forbids
-- a retry.
create or replace function ESQUEMA.efeito_aplicado_retomada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if not old.livre and old.reservada_ate > clock_timestamp() then
        return null;
    end if;
    if old.pode_ter_saido and (old.ao_falhar in ('manter', 'consultar') or old.deduplica_ate < clock_timestamp()) then
        return null;
    end if;
    new.dono := null;
    new.tentativas := old.tentativas + 1;
    new.tentativa_em := clock_timestamp();
    new.reservada_ate := null;
    new.pode_ter_saido := true;
    new.livre := false;
    new.reenvio := false; -- a person's permission is for one send
    return new;
end
$$;
