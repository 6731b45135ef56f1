-- Whether an apply may have gone on in the time that a restore has lost. One that was stopped after the last sign of a
-- runner may have been stopped on the restored database only.
create or replace function ESQUEMA.reprocessamento_duvidoso(r ESQUEMA.reprocessamento) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select ESQUEMA.reprocessamento_deve(r) or r.modo = 'aplicar' and r.estado in ('cancelado', 'parcial', 'falhou')
        and ESQUEMA.reprocessamento_situacao(r) = 'retirado'
        and greatest(r.terminado_em, r.revertido_em) > (select vista_em from ESQUEMA.efeito_continuidade)
$$;
