-- Puts a person's receipt beside the provider's answer to an effect that was sent. No row: there is no such effect.
-- If the answer's own receipt has failed, another receipt replaces the answer, which stays in the effect's history.
create or replace function ESQUEMA.efeito_recibo(p_chave text, p_recibo jsonb, p_nota text, p_origem text)
returns setof ESQUEMA.efeito_revisao
language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    vista timestamptz;
begin
    if coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' or coalesce(p_recibo, 'null') in ('null', '""') then
        raise exception 'a receipt needs a value and a note' using errcode = 'invalid_parameter_value';
    end if;
    perform ESQUEMA.efeito_revisao_espera();
    update ESQUEMA.efeito_aplicado e
    set resultado = jsonb_build_object('recibo_informado', p_recibo, 'revisor', session_user) || case
        when exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = e.chave and o.tipo = 'falhou-depois'
            and o.resposta->'resposta' = e.resultado and o.resposta->>'recibo' <> p_recibo #>> '{}'
            and strpos(e.resultado::text, o.resposta->>'recibo') > 0) then '{}'
        when e.resultado->'recibo_informado' is not null then e.resultado - 'recibo_informado' - 'revisor'
        when e.resultado <> ESQUEMA.expurgo_marca() then jsonb_build_object('resposta', e.resultado)
        else '{}' end
    where e.chave = p_chave and e.estado = 'concluido' and coalesce(e.desfecho, 'aplicado') in ('aplicado', 'confirmado')
    returning e.atualizado_em into vista;
    if found then
        return next ESQUEMA.efeito_revisao_acrescenta(p_chave, 'informar-recibo', coalesce(p_origem, ''), p_nota, false,
            'concluido', encode(sha256(convert_to(p_recibo::text, 'UTF8')), 'hex'), vista);
    end if;
end
$$;
revoke execute on function ESQUEMA.efeito_recibo(text, jsonb, text, text) from public;
