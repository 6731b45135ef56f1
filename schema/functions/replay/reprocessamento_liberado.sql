-- Whether an apply may bring effects about: there is no rule, or a second person approved just this. Only the newest
-- approval counts: else the requester could go back to a higher limit that was approved before. Under the rule
-- for repair files, only that one counts for them, and a limit needs nobody's approval because it can only send less.
create or replace function ESQUEMA.reprocessamento_liberado(r ESQUEMA.reprocessamento) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select case when ESQUEMA.reparo_a_dois(r) then exists (
        select from ESQUEMA.efeito_revisao a where a.chave = r.id and a.decisao = 'liberar-reparo'
            and a.nota = encode(ESQUEMA.reprocessamento_resumo(jsonb_populate_record(r, '{"limites": {}}')), 'hex'))
    else r.modo <> 'aplicar'
        or not exists (select from ESQUEMA.quatro_olhos where acao = 'aplicar')
        or (select (array_agg(a.nota order by a.id desc))[1] from ESQUEMA.efeito_revisao a
            where a.chave = r.id and a.decisao = 'aprovar' and a.revisor <> r.pedido_por
           ) is not distinct from encode(ESQUEMA.reprocessamento_resumo(r), 'hex')
    end
$$;
