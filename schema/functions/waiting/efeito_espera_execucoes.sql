-- The runs with waiting effects that may still leave. It costs one index look-up a run.
create or replace function ESQUEMA.efeito_espera_execucoes() returns setof text
    language sql stable rows 5 set search_path = pg_catalog, pg_temp as $$
    with recursive x(id) as (
        select min(execucao_id) from ESQUEMA.efeito_espera
        union all
        select (select min(execucao_id) from ESQUEMA.efeito_espera where execucao_id > x.id) from x where id is not null)
    select id from x
    where id is not null and (select ESQUEMA.reprocessamento_situacao(r) in ('retirado', 'reparado')
        from ESQUEMA.reprocessamento r where r.id = x.id) is not true
$$;
