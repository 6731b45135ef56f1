-- Has the providers asked about uncertain effects as soon as a runner is there, and returns about how many. An effect
-- has the policy that it was reserved under; p_tipos are the kinds that look up where it has none.
create or replace function ESQUEMA.efeito_consulta(p_chaves text[], p_tipos text[]) returns bigint
    language sql security definer set search_path = pg_catalog, pg_temp as $$
    with pedidas as (
        update ESQUEMA.efeito_aplicado e set consultar_em = clock_timestamp()
        where e.chave = any(p_chaves) and e.estado = 'incerto'
            -- The provider knows the key of a message that has failed later, so its answer would settle nothing.
            and ESQUEMA.efeito_falhou_depois(e.chave, e.motivo) is not true
          and (e.ao_falhar = 'consultar' or e.ao_falhar is null and e.tipo_efeito = any(p_tipos))
        returning e.chave, e.execucao_id
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao_id, 'consulta-pedida', session_user from pedidas
    )
    select count(*) from pedidas
$$;
revoke execute on function ESQUEMA.efeito_consulta(text[], text[]) from public;
