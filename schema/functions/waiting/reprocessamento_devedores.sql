-- The applies of a handler that may still send: the positions that they have not read, their scope, and whether they
-- move. A live consumer needs this much, and cannot read replays.
create or replace function ESQUEMA.reprocessamento_devedores(p_manipulador text[]) returns table (id text, por_ler int8multirange,
        janela tstzrange, tipos text[], pedidos text[], anda boolean)
    language sql stable rows 3 security definer set search_path = pg_catalog, pg_temp as $$
    select r.id, p.por_ler, tstzrange(r.janela_de, r.janela_ate), nullif(r.tipos, '{}'), nullif(r.pedidos, '{}'),
        r.estado = 'executando' and p.em > now() - interval '1 minute'
    from ESQUEMA.reprocessamento r, lateral (
        select range_agg(int8range(ultima_posicao, posicao_ate, '(]')) filter (where ultima_posicao < posicao_ate) as por_ler,
            max(atualizado_em) as em
        from ESQUEMA.reprocessamento_particao where execucao_id = r.id) p
    where r.manipulador = any(p_manipulador) and r.modo = 'aplicar'
      and r.estado in ('executando', 'pausado', 'parcial', 'falhou') and r.politica @? '$.*.Mode ? (@ == "aplicar")'
      and case when p.por_ler is not null or (select true from ESQUEMA.efeito_espera where execucao_id = r.id limit 1)
          then ESQUEMA.reprocessamento_deve(r) end
$$;
revoke execute on function ESQUEMA.reprocessamento_devedores(text[]) from public;
