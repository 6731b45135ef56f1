-- Makes a new correction or retraction uncertain instead of reserved, if a restore put its event in doubt: it may have
-- left before the restore.
create or replace function ESQUEMA.efeito_correcao_duvidada() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.efeito_aplicado'::regclass then
        raise exception 'this function serves efeito_aplicado alone' using errcode = 'insufficient_privilege';
    end if;
    if not exists (select from ESQUEMA.efeito_duvida) then
        return new;
    end if;
    -- What is in doubt are the kinds that events want; the replay says which of them this one corrects.
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
    select new.chave, new.evento_id, new.tipo_efeito, 'incerto', 'recuperacao', 'restaurado', clock_timestamp()
    from ESQUEMA.evento_arquivado e
    where e.id = new.evento_id and exists (
        select from ESQUEMA.reprocessamento r
            cross join jsonb_each(r.politica) p(efeito, regra)
            join ESQUEMA.efeito_duvida d on e.ocorrido_em >= d.desde and e.ocorrido_em < d.ate
            cross join unnest(d.tipos, d.efeitos) t(tipo, efeito)
        where r.id = new.execucao_id and new.tipo_efeito in (p.regra ->> 'Correction', p.regra ->> 'Retraction')
          and t.tipo = e.tipo and t.efeito = p.efeito
          and d.motivo = 'restaurado') -- before there was a ledger there were no corrections
    on conflict (chave) do nothing; -- what the ledger knows is reserved, or not, as ever
    if found then
        return null;
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.efeito_correcao_duvidada() from public;
