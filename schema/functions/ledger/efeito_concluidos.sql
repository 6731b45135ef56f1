-- Returns the finished effects that were last changed at or after an instant, without reading the older ones.
create or replace function ESQUEMA.efeito_concluidos(p_desde timestamptz)
    returns table (chave text, execucao_id text, desfecho text, reenvio boolean)
    language sql stable set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
    select efeito.* from ESQUEMA.efeito_grupos() grupo, lateral (
        select a.chave, a.execucao_id, a.desfecho, a.reenvio from ESQUEMA.efeito_aplicado a
        where starts_with(a.estado, 'concluido') and (a.tipo_efeito, a.expurgo) = (grupo.tipo_efeito, grupo.expurgo)
          and a.atualizado_em >= p_desde
        offset 0) efeito
$$;
