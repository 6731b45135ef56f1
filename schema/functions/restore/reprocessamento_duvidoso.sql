-- Whether an apply may have gone on in the time that a restore has lost: it owed effects, or had failures that a resume
-- tries again. One that was stopped after the last sign of a runner may have been stopped on the restored database only.
create or replace function ESQUEMA.reprocessamento_duvidoso(r ESQUEMA.reprocessamento) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select r.modo = 'aplicar' and r.estado <> 'concluido' and case ESQUEMA.reprocessamento_situacao(r)
        when 'retirado' then greatest(r.terminado_em, r.revertido_em) > (select vista_em from ESQUEMA.efeito_continuidade)
        when 'reparado' then false
        else ESQUEMA.reprocessamento_deve(r) or exists (select from ESQUEMA.reprocessamento_falha f where f.execucao_id = r.id) end
$$;
