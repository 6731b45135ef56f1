-- What an apply is to its effects. Order, the sweep, status, a recovery and a purge all ask this.
--   aberto      it runs, or has ended early and may go on
--   pausado     its effects are held
--   retirado    it was cancelled or reverted
--   reparado    it ended early, and a later apply has gone through its whole scope and sent all its kinds
--   concluido
create or replace function ESQUEMA.reprocessamento_situacao(r ESQUEMA.reprocessamento) returns text language plpgsql stable
    set search_path = pg_catalog, pg_temp as $$
begin
    if r.estado = 'cancelado' or r.revertido_em >= r.terminado_em then
        return 'retirado';
    elsif r.estado in ('concluido', 'pausado') then
        return r.estado;
    elsif r.terminado_em is not null and exists (
        select from ESQUEMA.reprocessamento n
        where n.terminado_em > r.terminado_em and n.planejado_em >= r.terminado_em
          and n.modo = 'aplicar' and n.manipulador = r.manipulador
          and n.estado in ('concluido', 'parcial') and (n.revertido_em >= n.terminado_em) is not true
          and tstzrange(n.janela_de, n.janela_ate) @> tstzrange(r.janela_de, r.janela_ate)
          and (n.posicao_de is null
              or int8range(n.posicao_de, n.posicao_ate, '[]') @> coalesce(r.faixa, int8range(r.posicao_de, r.posicao_ate, '[]')))
          and (n.tipos = '{}' or r.tipos <> '{}' and n.tipos @> r.tipos)
          and (n.pedidos = '{}' or r.pedidos <> '{}' and n.pedidos @> r.pedidos)
          and not exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = n.id and not p.concluida)
          and not exists (select from jsonb_each(nullif(r.politica, 'null')) k(tipo, regra)
              where k.regra ->> 'Mode' = 'aplicar' and n.politica -> k.tipo ->> 'Mode' is distinct from 'aplicar')) then
        return 'reparado';
    end if;
    return 'aberto';
end
$$;
