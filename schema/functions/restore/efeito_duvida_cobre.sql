-- Whether a range in doubt covers an event. It has no settings of its own, so that the planner can inline it.
create or replace function ESQUEMA.efeito_duvida_cobre(d ESQUEMA.efeito_duvida, p_ocorrido timestamptz, p_posicao bigint,
        p_pedido text) returns boolean language sql immutable
    return p_ocorrido >= d.desde and p_ocorrido < d.ate and (d.posicoes @> p_posicao) is not false
        and (p_pedido = any(d.pedidos)) is not false;
