-- Puts on record who tried to approve or to change what, and why it was refused.
create or replace function ESQUEMA.reprocessamento_recusa(p_id text, p_pedido text, p_porque text, p_origem text) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.efeito_revisao_acrescenta(p_id, 'recusar', coalesce(p_origem, ''), p_porque, false,
        coalesce((select r.estado from ESQUEMA.reprocessamento r where r.id = p_id), ''), p_pedido, clock_timestamp());
end
$$;
revoke execute on function ESQUEMA.reprocessamento_recusa(text, text, text, text) from public;
