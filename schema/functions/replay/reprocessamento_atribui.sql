-- Asked for by who connects. The apply of a simulation is asked for by who asked for that, and approved by who
-- connects, and it is of exactly the same. Only the handler's code may have been deployed anew: the simulation's list
-- binds the effects all the same. An approval may also do less: leave keys out, and suppress kinds of effect.
create or replace function ESQUEMA.reprocessamento_atribui() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
declare
    simulacao ESQUEMA.reprocessamento;
begin
    if tg_op = 'INSERT' then
        new.pedido_por := session_user;
        if new.simulacao_id is not null then
            select * into simulacao from ESQUEMA.reprocessamento s where s.id = new.simulacao_id;
            if ESQUEMA.reprocessamento_sem_codigo(simulacao.significado) = ESQUEMA.reprocessamento_sem_codigo(new.significado) then
                simulacao.significado := new.significado;
            end if;
            simulacao.pedidos_excluidos := new.pedidos_excluidos;
            if simulacao.politica <> new.politica and jsonb_typeof(new.politica) = 'object' then
                simulacao.politica := ESQUEMA.reprocessamento_suprime(simulacao.politica, array(
                    select tipo from jsonb_each(new.politica) k(tipo, regra) where regra ->> 'Mode' = 'suprimir'));
            end if;
            if simulacao.modo is distinct from 'simular' or ESQUEMA.reprocessamento_resumo(simulacao) <> ESQUEMA.reprocessamento_resumo(new) then
                raise exception '% is not the simulation of just what % is about', new.simulacao_id, new.id
                    using errcode = 'check_violation';
            end if;
            new.pedido_por := simulacao.pedido_por;
            new.reescreve := simulacao.reescreve;
            new.aprovado_por := session_user;
            new.aprovado_em := clock_timestamp();
        else
            new.aprovado_por := null;
            new.aprovado_em := null;
        end if;
        return new;
    end if;
    if (new.id, new.modo, new.pedido_por, new.aprovado_por, new.aprovado_em, new.simulacao_id)
       is distinct from (old.id, old.modo, old.pedido_por, old.aprovado_por, old.aprovado_em, old.simulacao_id) then
        raise exception 'who asked for % and who approved it does not change', quote_literal(old.id) using errcode = 'insufficient_privilege';
    end if;
    if new.modo = 'aplicar' and new.estado in ('enfileirado', 'executando') and not ESQUEMA.reprocessamento_liberado(new) then
        raise exception 'the apply % is not approved by a second person', quote_literal(new.id)
            using errcode = 'RP001', hint = 'queue a simulation, and let another role approve it';
    end if;
    return new;
end
$$;
