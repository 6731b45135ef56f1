-- Withdraws what an apply has not sent when it is cancelled or reverted. The sweep withdraws an effect that is in flight
-- now and is given back.
create or replace function ESQUEMA.reprocessamento_retira() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    chaves text[];
begin
    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then
        raise exception 'this function serves reprocessamento alone' using errcode = 'insufficient_privilege';
    end if;
    if ESQUEMA.reprocessamento_situacao(new) <> 'retirado' then
        return null;
    end if;
    if ESQUEMA.reprocessamento_situacao(old) <> 'retirado' then -- a queue may be long, and its effects need only the record
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, new.id, 'retirada', 'retirado-cancelado' from ESQUEMA.efeito_espera w
        where execucao_id = new.id and not exists (select from ESQUEMA.efeito_aplicado where chave = w.chave offset 0);
    end if;
    chaves := array(select chave from ESQUEMA.efeito_aplicado where estado = 'reservado' and execucao_id = new.id);
    perform ESQUEMA.efeito_retira(new.id, chaves, array_fill('retirado-cancelado'::text, array[cardinality(chaves)]));
    return null;
end
$$;
revoke execute on function ESQUEMA.reprocessamento_retira() from public;
