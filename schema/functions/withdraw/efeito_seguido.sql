-- Records that effects were dropped because those that they come after are discarded, so that nobody takes the discard
-- back. It fails if that has happened since the caller looked.
create or replace function ESQUEMA.efeito_seguido(p_execucao text, p_descartados text[]) returns void language plpgsql
    security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    linha record;
begin
    for linha in select chave, desfecho, atualizado_em from ESQUEMA.efeito_aplicado
        where chave = any(p_descartados) order by chave for share
    loop
        if linha.desfecho is distinct from 'descartado' then
            raise exception 'the discard of % was taken back', quote_literal(linha.chave) using errcode = 'serialization_failure';
        end if;
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo)
        select linha.chave, p_execucao, 'seguinte-retirado'
        where not exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = linha.chave and o.tipo = 'seguinte-retirado');
    end loop;
end
$$;
revoke execute on function ESQUEMA.efeito_seguido(text, text[]) from public;
