-- Appends to the chain, in the name of the role that connected.
create or replace function ESQUEMA.efeito_revisao_acrescenta(p_chave text, p_decisao text, p_origem text, p_nota text, p_forcada boolean,
        p_estado text, p_motivo text, p_vista timestamptz)
    returns ESQUEMA.efeito_revisao language plpgsql set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
declare
    anterior bytea;
    agora timestamptz;
    nova ESQUEMA.efeito_revisao;
begin
    perform ESQUEMA.efeito_revisao_espera();
    select hash into anterior from ESQUEMA.efeito_revisao order by id desc limit 1;
    anterior := coalesce(anterior, '');
    agora := clock_timestamp();
    insert into ESQUEMA.efeito_revisao (chave, decisao, revisor, origem, nota, forcada, estado_antes, motivo_antes, versao_vista,
        criado_em, hash_anterior, hash)
    values (p_chave, p_decisao, session_user, p_origem, p_nota, p_forcada, p_estado, p_motivo, p_vista, agora, anterior,
        ESQUEMA.efeito_revisao_hash(anterior, array[p_chave, p_decisao, session_user::text, p_origem, p_nota, p_forcada::text,
            p_estado, coalesce('+' || p_motivo, '-'), ESQUEMA.efeito_revisao_instante(p_vista), ESQUEMA.efeito_revisao_instante(agora)]))
    returning * into nova;
    return nova;
end
$$;
revoke execute on function ESQUEMA.efeito_revisao_acrescenta(text, text, text, text, boolean, text, text, timestamptz) from public;
