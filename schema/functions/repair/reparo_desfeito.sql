-- Whether the undo of a repair file has taken back the effect of this kind for an event. The event of an undo has the
-- same key, and the next version.
create or replace function ESQUEMA.reparo_desfeito(p_evento text, p_tipo text) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
    select exists (
        select from ESQUEMA.evento_arquivado feito
        join ESQUEMA.evento_arquivado volta on (volta.pedido_id, volta.versao) = (feito.pedido_id, feito.versao + 1)
        join ESQUEMA.efeito_aplicado f on f.chave = volta.id || ':' || p_tipo || '.undo'
        where feito.id = p_evento and feito.posicao < 0 and f.desfecho in ('aplicado', 'confirmado'))
$$;
