-- Records that some rows are right as they are, in the name of the role that connects. Where an apply needs the approval
-- of a second person, so does an override. p_a_dois asks for one without that rule.
create or replace function ESQUEMA.excecao_registra(p_manipulador text, p_linhas jsonb, p_nota text, p_origem text, p_a_dois boolean)
    returns bigint language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    espera boolean := p_a_dois or exists (select from ESQUEMA.quatro_olhos where acao = 'aplicar');
    nova ESQUEMA.excecao;
    chaves bigint;
begin
    insert into ESQUEMA.excecao (manipulador, nota, vigente_em, guardada_em)
    values (p_manipulador, p_nota, case when not espera then clock_timestamp() end, clock_timestamp())
    returning * into nova;
    insert into ESQUEMA.excecao_valor (chave, excecao, versao, valores, efeitos)
    select linha->>'Key', nova.numero, (linha->>'Version')::bigint, linha->'Values', coalesce(linha->'Effects', '{}')
    from jsonb_array_elements(p_linhas) linha;
    get diagnostics chaves = row_count;
    -- The chain is never purged, so it holds neither keys nor values.
    perform ESQUEMA.efeito_revisao_acrescenta('override-' || nova.numero, case when espera then 'pedir-fixar' else 'fixar' end,
        p_origem, p_nota, false, '', jsonb_build_object('handler', p_manipulador, 'keys', chaves)::text, nova.decidida_em);
    return nova.numero;
end
$$;
revoke execute on function ESQUEMA.excecao_registra(text, jsonb, text, text, boolean) from public;
