-- The approved effects that no run is going to send, and that wait for a person or a newer plan. The list, the status,
-- a repair, a decision and a purge all ask this. With p_chave it looks at that effect alone.
create or replace function ESQUEMA.efeito_dividas(p_chave text default null) returns setof ESQUEMA.efeito_devido
    language plpgsql stable rows 20 set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan
    set jit = off as $$
declare
    esperam text[] := array(select ESQUEMA.efeito_espera_execucoes());
begin
    return query
    select d.* from ESQUEMA.efeito_devedores() r, lateral (
        select * from ESQUEMA.efeito_devido d
        where d.execucao_id = r.id and (p_chave is null or d.chave = p_chave)
            and (d.causa in ('sumiu', 'excluido') or not r.em_curso) and ESQUEMA.efeito_devido_aberto(d)
        offset 0) d
    where not exists (select from ESQUEMA.efeito_espera w
        where w.execucao_id = any(esperam) and (w.posicao, w.chave) = (d.posicao, d.chave) offset 0);
    -- These did not arrive, and their contents are outdated: see efeito_falta.
    return query
    select f.execucao_id, f.chave, e.posicao, f.tipo_efeito, ''::text, f.motivo, f.atualizado_em
    from ESQUEMA.efeito_aplicado f, lateral (select * from ESQUEMA.evento_arquivado where id = f.evento_id offset 0) e
    where f.estado = 'reservado' and f.livre and f.motivo = 'desatualizado' and (p_chave is null or f.chave = p_chave);
end
$$;
