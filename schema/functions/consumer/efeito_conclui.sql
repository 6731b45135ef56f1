-- Records that the provider acted. It may be repeated.
create or replace function ESQUEMA.efeito_conclui(p_chave text, p_dono uuid, p_resposta text default null) returns text
    language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    recibo jsonb := ESQUEMA.efeito_resposta(p_resposta);
    e ESQUEMA.efeito_aplicado;
begin
    if current_setting('synchronous_commit') = 'off' then
        set local synchronous_commit = on;
    end if;
    for passo in 1..2 loop -- the second for a row that was lost
        update ESQUEMA.efeito_aplicado a
        set estado = 'concluido', desfecho = 'aplicado', resultado = recibo, reenvio = false, reservada_ate = null,
            quarentena_ate = null, deduplicador = null, atualizado_em = clock_timestamp()
        -- "is true" keeps the planner from the index of all reservations.
        where a.chave = p_chave and (a.dono = p_dono::text and a.estado = 'reservado') is true;
        if found then
            return 'aplicado';
        end if;
        e := ESQUEMA.efeito_travado(p_chave, p_dono);
    end loop;
    if e.dono = p_dono::text and e.estado = 'concluido' and e.desfecho is distinct from 'recusado' then
        return 'aplicado';
    end if;
    insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe, resposta)
    values (p_chave, e.execucao_id, p_dono, 'resposta-tardia', 'conclusao: ', recibo);
    return 'resposta-tardia';
end
$$;
