-- Why an effect must not leave for its apply: 'pausado', or 'retirado' after a cancellation or a revert; null if it may.
-- A resend that a reviewer decided after that end is the reviewer's own call.
create or replace function ESQUEMA.efeito_detido(p_execucao text, p_chave text) returns text language plpgsql stable
    security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    situacao text;
    fim timestamptz;
begin
    select ESQUEMA.reprocessamento_situacao(r), greatest(r.terminado_em, r.revertido_em) into situacao, fim
    from ESQUEMA.reprocessamento r where r.id = p_execucao;
    if situacao = 'pausado' or situacao = 'retirado' and not exists (
            select from ESQUEMA.efeito_aplicado f join ESQUEMA.efeito_revisao v using (chave)
            where f.chave = p_chave and f.execucao_id = p_execucao and f.reenvio
              and v.decisao = 'reenviar' and v.criado_em > fim) then
        return situacao;
    end if;
    return null;
end
$$;
revoke execute on function ESQUEMA.efeito_detido(text, text) from public;
