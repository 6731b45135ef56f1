-- Notes the addresses and ids of some steps that are about to go to a destination. p_planejado is when their apply was
-- queued: a later event is not one that the repair makes up for.
create or replace function ESQUEMA.reparo_anota_chamadas(p_destino text, p_planejado timestamptz, p_chaves text[],
        p_conteudos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
begin
    perform ESQUEMA.efeito_destino_amostra(tipo_efeito, '{}', '{}')
    from ESQUEMA.efeito_destino where destino = p_destino and comuns is null;
    insert into ESQUEMA.reparo_valor (destino, valor, planejado_em, chave)
    select p_destino, v.valor, p_planejado, passo.chave
    from unnest(p_chaves, p_conteudos) passo(chave, conteudo), ESQUEMA.reparo_valores(passo.conteudo::jsonb) v
    order by 2, 4
    on conflict do nothing;
end
$$;
revoke execute on function ESQUEMA.reparo_anota_chamadas(text, timestamptz, text[], text[]) from public;
