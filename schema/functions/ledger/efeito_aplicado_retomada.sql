-- A consumer without tokens that retakes a stale reservation becomes its owner, so the former owner's token must not
-- match any more. It retakes nothing before the lease ends, and nothing that may have left under a policy that forbids
-- a retry.
create or replace function ESQUEMA.efeito_aplicado_retomada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    -- Such a consumer takes a reservation for stale after five minutes.
    if (old.estado = 'reservado' and new.atualizado_em - old.atualizado_em > interval '5 minutes') is not true then
        return new;
    end if;
    -- Other clients change one of these.
    if (new.dono, new.tentativas, new.tentativa_em, new.pode_ter_saido, new.livre)
        is distinct from (old.dono, old.tentativas, old.tentativa_em, old.pode_ter_saido, old.livre) then
        return new;
    end if;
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
    if old.quarentena_ate is not null then -- that of the earlier attempt would let a person decide beside this one
        new.quarentena_ate := greatest(old.quarentena_ate, new.tentativa_em + interval '5 minutes');
    end if;
    new.pode_ter_saido := true;
    new.livre := false;
    new.motivo := null;
    new.reenvio := false; -- a person's permission is for one send
    return new;
end
$$;
