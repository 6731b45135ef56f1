-- Why a replay has to stay; null if it may be removed.
create or replace function ESQUEMA.reprocessamento_retido(r ESQUEMA.reprocessamento) returns text language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select case
        when r.modo <> 'simular' then 'apply'
        when r.estado in ('enfileirado', 'executando', 'pausado') then 'unfinished'
        when exists (select from ESQUEMA.reprocessamento a where a.simulacao_id = r.id) then 'approved'
        when exists (select from ESQUEMA.mudanca m
            where m.execucao_id = r.id and m.substituida_em is null and m.estado = 'aberta') then 'finding'
        else (select case when v.estado = 'aberta' then 'finding' else 'lag' end from ESQUEMA.verificacao v
            where v.execucao_id = r.id and v.removida_em is null and v.vigiada)
    end
$$;
