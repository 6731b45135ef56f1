-- Lists the groups of efeito_aplicado_concluido_idx: each kind of the finished effects, with each of its marks of a
-- purge. It skips through the index, so a group costs one look-up however many effects it has.
create or replace function ESQUEMA.efeito_grupos() returns table (tipo_efeito text, expurgo text)
    language plpgsql stable rows 5
    set search_path = pg_catalog, pg_temp set enable_seqscan = off set enable_sort = off set jit = off as $$
#variable_conflict use_variable
begin
    select a.tipo_efeito, a.expurgo into tipo_efeito, expurgo from ESQUEMA.efeito_aplicado a
    where starts_with(a.estado, 'concluido') order by a.tipo_efeito, a.expurgo limit 1;
    while found loop
        return next;
        select a.tipo_efeito, a.expurgo into tipo_efeito, expurgo from ESQUEMA.efeito_aplicado a
        where starts_with(a.estado, 'concluido') and (a.tipo_efeito, a.expurgo) > (tipo_efeito, expurgo)
        order by a.tipo_efeito, a.expurgo limit 1;
    end loop;
end
$$;
