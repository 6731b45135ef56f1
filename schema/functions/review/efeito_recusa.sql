-- Puts on record who tried to decide what, and why it was refused: in the log of the effect, and in the chain.
create or replace function ESQUEMA.efeito_recusa(p_chave text, p_decisao text, p_nota text, p_vista timestamptz, p_forcar boolean, p_origem text,
        p_porque text) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    linha record;
begin
    select e.execucao_id, e.estado into linha from ESQUEMA.efeito_aplicado e where e.chave = p_chave;
    insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe, resposta)
    values (p_chave, coalesce(linha.execucao_id, ''), 'decisao-recusada', session_user::text || ': ' || p_porque,
        jsonb_build_object('revisor', session_user::text, 'decisao', p_decisao, 'nota', p_nota, 'origem', p_origem,
            'versao_vista', to_char(p_vista at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'), 'forcada', p_forcar));
    perform ESQUEMA.efeito_revisao_acrescenta(p_chave, 'recusar', coalesce(p_origem, ''), p_porque || ': ' || coalesce(p_nota, ''),
        coalesce(p_forcar, false), coalesce(linha.estado, ''), p_decisao, p_vista);
end
$$;
revoke execute on function ESQUEMA.efeito_recusa(text, text, text, timestamptz, boolean, text, text) from public;
