-- The digest of what a person approves: which events, under which rules and limits, and with which configuration. A
-- replay without a stored configuration, or one that leaves no key out, has the digest of the rest, so that its
-- approval holds.
create or replace function ESQUEMA.reprocessamento_resumo(r ESQUEMA.reprocessamento) returns bytea language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select sha256(convert_to((jsonb_build_array(r.manipulador, extract(epoch from r.janela_de), extract(epoch from r.janela_ate),
        r.posicao_de, r.posicao_ate, r.tipos, r.pedidos, r.politica, r.limites)
        || case when r.significado is null then '[]' else jsonb_build_array(r.significado) end
        || case when r.pedidos_excluidos is null then '[]' else jsonb_build_array(r.pedidos_excluidos) end)::text, 'UTF8'))
$$;
