-- Puts on record that the connected role agrees to a plan of a repair file, with how many rows it wants that plan
-- to begin, and which doubts it accepts. A canary of 0 rows asks for none.
create or replace function ESQUEMA.reparo_concorda(p_plano text, p_canario bigint, p_origem text, p_aceitos text[])
    returns void language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    plano ESQUEMA.reprocessamento;
begin
    select * into plano from ESQUEMA.reprocessamento r
    where r.id = p_plano and r.modo = 'simular' and r.estado in ('concluido', 'parcial') and r.posicao_ate < 0;
    if not found or (p_canario >= 0) is not true then
        raise exception '% is no finished plan of a repair file, or its canary is no number of rows', quote_literal(p_plano)
            using errcode = 'invalid_parameter_value';
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(plano.id, 'concordar', coalesce(p_origem, ''), ESQUEMA.reparo_plano_resumo(plano),
        false, plano.estado, array_to_string(p_canario::text || p_aceitos, ' '), plano.criado_em);
end
$$;
revoke execute on function ESQUEMA.reparo_concorda(text, bigint, text, text[]) from public;
