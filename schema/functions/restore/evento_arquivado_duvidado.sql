-- An event of a range in doubt that comes into the archive later is in doubt as well, for the reason of that range.
create or replace function ESQUEMA.evento_arquivado_duvidado() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.evento_arquivado'::regclass then
        raise exception 'this function serves evento_arquivado alone' using errcode = 'insufficient_privilege';
    end if;
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
    select n.id || ':' || t.efeito, n.id, t.efeito, 'incerto', d.execucao_id, d.motivo, clock_timestamp()
    from novos n
    join ESQUEMA.efeito_duvida d on n.ocorrido_em >= d.desde and n.ocorrido_em < d.ate
    cross join unnest(d.tipos, d.efeitos) t(tipo, efeito)
    where t.tipo = n.tipo and octet_length(n.id) between 1 and 512 order by 1, d.id
    on conflict (chave) do nothing;
    return null;
end
$$;
revoke execute on function ESQUEMA.evento_arquivado_duvidado() from public;
