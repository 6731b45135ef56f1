-- What an apply is to its effects. Order, the sweep, status, a recovery and a purge all ask this.
--   aberto      it runs, or has ended early and may go on
--   pausado     its effects are held
--   retirado    it was cancelled or reverted
--   reparado    it ended early, and a later apply that sends all its kinds has gone through its whole scope; or it
--               lacks only some events, and such applies or the ledger have settled each of them
--   concluido
create or replace function ESQUEMA.reprocessamento_situacao(r ESQUEMA.reprocessamento) returns text language plpgsql stable
    set search_path = pg_catalog, pg_temp as $$
declare
    posteriores ESQUEMA.reprocessamento[];
begin
    if r.estado = 'cancelado' or r.revertido_em >= r.terminado_em then
        return 'retirado';
    elsif r.estado in ('concluido', 'pausado') then
        return r.estado;
    elsif r.terminado_em is null then
        return 'aberto';
    end if;
    posteriores := array(
        select n from ESQUEMA.reprocessamento n
        where n.terminado_em > r.terminado_em and n.planejado_em >= r.terminado_em
          and n.modo = 'aplicar' and n.manipulador = r.manipulador
          and n.estado in ('concluido', 'parcial') and (n.revertido_em >= n.terminado_em) is not true
          and (n.faixa && r.faixa or isempty(n.faixa) or isempty(r.faixa)) is not false
          and not exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = n.id and not p.concluida)
          and not exists (select from jsonb_each(nullif(r.politica, 'null')) k(tipo, regra)
              where k.regra ->> 'Mode' = 'aplicar' and n.politica -> k.tipo ->> 'Mode' is distinct from 'aplicar'));
    if exists (
        select from unnest(posteriores) n
        where tstzrange(n.janela_de, n.janela_ate) @> tstzrange(r.janela_de, r.janela_ate)
          and (n.posicao_de is null
              or int8range(n.posicao_de, n.posicao_ate, '[]') @> coalesce(r.faixa, int8range(r.posicao_de, r.posicao_ate, '[]')))
          and (n.tipos = '{}' or r.tipos <> '{}' and n.tipos @> r.tipos)
          and (n.pedidos = '{}' or r.pedidos <> '{}' and n.pedidos @> r.pedidos)
          and coalesce(r.pedidos_excluidos, '{}') @> coalesce(n.pedidos_excluidos, '{}')) then
        return 'reparado';
    end if;
    if r.estado = 'parcial'
        and not exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = r.id and not p.concluida)
        and not exists (select from ESQUEMA.efeito_espera w where w.execucao_id = r.id)
        -- These reasons for a partial end are about other events than those below.
        and not exists (select from jsonb_array_elements(r.resumo_msg) motivo
            where motivo ->> 'codigo' in ('pendentes', 'lacuna-aberta', 'sem-politica'))
        and (
            with pendente as (
                -- An event has failed. If it only has held effects, somebody may have sent or discarded those since.
                select f.posicao, f.efeitos is not null and not exists (
                    select from unnest(f.efeitos) retido where not exists (
                        select from ESQUEMA.efeito_aplicado where chave = retido and estado <> 'reservado' offset 0)
                    ) as resolvido
                from ESQUEMA.reprocessamento_falha f where f.execucao_id = r.id
                union all
                -- An effect could not be corrected, because nobody knew whether it had arrived.
                select (select posicao from ESQUEMA.evento_arquivado where id = efeito.evento_id),
                    efeito.estado = 'concluido' and d.correcao is null
                        and (efeito.desfecho in ('descartado', 'recusado') or efeito.conteudo = d.enviaria)
                from ESQUEMA.reprocessamento_divergencia d
                    left join lateral (select * from ESQUEMA.efeito_aplicado where chave = d.chave offset 0) efeito on true
                where d.execucao_id = r.id and d.em_duvida and r.resumo_msg @> '[{"codigo": "sem-correcao"}]')
            select bool_and(resolvido is true or exists (
                select from unnest(posteriores) n, ESQUEMA.evento_arquivado e
                where e.posicao = pendente.posicao and n.faixa @> e.posicao
                  and tstzrange(n.janela_de, n.janela_ate) @> e.ocorrido_em
                  and (n.tipos = '{}' or e.tipo = any(n.tipos)) and (n.pedidos = '{}' or e.pedido_id = any(n.pedidos))
                  and (e.pedido_id = any(n.pedidos_excluidos)) is not true
                  -- The later apply reports by itself what it could not correct.
                  and not exists (select from ESQUEMA.reprocessamento_falha o where o.execucao_id = n.id and o.posicao = e.posicao)
                offset 0))
            from pendente) then
        return 'reparado';
    end if;
    return 'aberto';
end
$$;
