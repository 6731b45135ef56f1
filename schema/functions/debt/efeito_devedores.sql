-- The applies that have recorded debts, have ended, and were not reverted. em_curso says that an apply still has events
-- to read or effects that wait. It costs one index look-up an apply.
create or replace function ESQUEMA.efeito_devedores() returns table (id text, em_curso boolean)
    language sql stable rows 5 set search_path = pg_catalog, pg_temp as $$
    with recursive x(id) as (
        select min(execucao_id) from ESQUEMA.efeito_devido
        union all
        select (select min(execucao_id) from ESQUEMA.efeito_devido where execucao_id > x.id) from x where id is not null)
    select ended.* from x, lateral (
        select r.id, ESQUEMA.reprocessamento_deve(r) from ESQUEMA.reprocessamento r
        where r.id = x.id and r.terminado_em is not null and (r.revertido_em >= r.terminado_em) is not true
        offset 0) ended
$$;
