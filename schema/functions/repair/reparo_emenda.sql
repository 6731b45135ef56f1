-- Stores the payload of an event of a repair file whose values a reviewer has changed. That outdates the plans of its
-- list, so the next one is shown before anything leaves.
create or replace function ESQUEMA.reparo_emenda(p_posicao bigint, p_tipo text, p_payload jsonb) returns void
    language sql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
    update ESQUEMA.evento_arquivado e set payload = p_payload where e.posicao = p_posicao;
    update ESQUEMA.reparo r set listas = jsonb_set(r.listas, array[split_part(p_tipo, '.', 2)],
        r.listas -> split_part(p_tipo, '.', 2)
            || jsonb_build_object('ChangedAt', clock_timestamp(), 'MendedAt', clock_timestamp()))
    where p_posicao between r.primeira and r.primeira + 999999999;
$$;
revoke execute on function ESQUEMA.reparo_emenda(bigint, text, jsonb) from public;
