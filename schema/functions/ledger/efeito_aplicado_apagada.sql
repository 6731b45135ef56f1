-- A consumer that runs the original statements gives a reservation back by deleting it. It may delete its own rows, but
-- not one that Reprise owns. A row that Reprise once attempted is kept: it is given back, and made old enough for the
-- consumer to retake it at once, as it could a deleted one.
create or replace function ESQUEMA.efeito_aplicado_apagada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if old.dono is null and old.estado = 'reservado' then
        update ESQUEMA.efeito_aplicado
        set livre = true, atualizado_em = least(atualizado_em, clock_timestamp() - interval '6 minutes')
        where chave = old.chave;
    end if;
    return null;
end
$$;
