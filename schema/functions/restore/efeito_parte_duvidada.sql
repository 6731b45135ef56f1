-- Makes a new effect with a part uncertain instead of reserved, if its event lies in a range in doubt. Parts are not
-- known when the range is marked.
create or replace function ESQUEMA.efeito_parte_duvidada() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.efeito_aplicado'::regclass then
        raise exception 'this function serves efeito_aplicado alone' using errcode = 'insufficient_privilege';
    end if;
    if not exists (select from ESQUEMA.efeito_duvida) then
        return new;
    end if;
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
    select new.chave, new.evento_id, new.tipo_efeito, 'incerto', d.execucao_id, d.motivo, clock_timestamp()
    from ESQUEMA.evento_arquivado e
    join ESQUEMA.efeito_duvida d on e.ocorrido_em >= d.desde and e.ocorrido_em < d.ate
    cross join unnest(d.tipos, d.efeitos) t(tipo, efeito)
    where e.id = new.evento_id and t.tipo = e.tipo and t.efeito = new.tipo_efeito
    order by d.id limit 1
    on conflict (chave) do nothing; -- what the ledger knows is reserved, or not, as ever
    if found then
        return null;
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.efeito_parte_duvidada() from public;
