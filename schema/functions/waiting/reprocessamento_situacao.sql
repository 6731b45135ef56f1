-- What an apply is to its effects. Order, the sweep, status, a recovery and a purge all ask this.
--   aberto      it runs, or has ended early and may go on
--   pausado     its effects are held
--   retirado    it was cancelled or reverted
--   reparado    it ended early, and a later apply that sends all its kinds has gone through its whole scope; or it
--               lacks only its failed events, and such applies have processed each of them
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
    if cardinality(posteriores) > 0 and r.estado = 'parcial'
        and not exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = r.id and not p.concluida)
        and not exists (select from ESQUEMA.efeito_espera w where w.execucao_id = r.id)
        -- These reasons for a partial end are about other events than the failed ones.
        and not exists (select from jsonb_array_elements(r.resumo_msg) motivo
            where motivo ->> 'codigo' in ('pendentes', 'lacuna-aberta', 'sem-politica', 'sem-correcao'))
        and exists (select from ESQUEMA.reprocessamento_falha f where f.execucao_id = r.id)
        and not exists (
            select from ESQUEMA.reprocessamento_falha f
            where f.execucao_id = r.id and not exists (
                select from unnest(posteriores) n, ESQUEMA.evento_arquivado e
                where e.posicao = f.posicao and n.faixa @> e.posicao and tstzrange(n.janela_de, n.janela_ate) @> e.ocorrido_em
                  and (n.tipos = '{}' or e.tipo = any(n.tipos)) and (n.pedidos = '{}' or e.pedido_id = any(n.pedidos))
                  and (e.pedido_id = any(n.pedidos_excluidos)) is not true
                  and not exists (select from ESQUEMA.reprocessamento_falha o where o.execucao_id = n.id and o.posicao = e.posicao)
                offset 0)) then
        return 'reparado';
    end if;
    return 'aberto';
end
$$;
