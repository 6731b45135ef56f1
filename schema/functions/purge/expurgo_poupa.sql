-- The replays whose events and lists a purge leaves alone: those that have not ended, applies that still owe effects
-- with the simulations that bind them, and checks and changes of code that are still being compared.
create or replace function ESQUEMA.expurgo_poupa() returns text[] language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select array(
        select id from ESQUEMA.reprocessamento where estado in ('enfileirado', 'executando', 'pausado')
        union
        select x.id from ESQUEMA.reprocessamento r, unnest(array[r.id, r.simulacao_id]) x(id)
        where r.modo = 'aplicar' and r.estado not in ('concluido', 'cancelado') and x.id is not null
          and ESQUEMA.reprocessamento_deve(r)
        union
        select execucao_id from ESQUEMA.verificacao where vigiada
        union
        select execucao_id from ESQUEMA.mudanca
        where substituida_em is null and estado = 'aberta' and execucao_id is not null)
$$;
