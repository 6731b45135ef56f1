-- Whether an apply may bring effects about: there is no rule, or a second person approved just this. Only the newest
-- approval counts: else the requester could go back to a higher limit that was approved before.
create or replace function ESQUEMA.reprocessamento_liberado(r ESQUEMA.reprocessamento) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select r.modo <> 'aplicar'
        or not exists (select from ESQUEMA.quatro_olhos where acao = 'aplicar')
        or (select (array_agg(a.nota order by a.id desc))[1] from ESQUEMA.efeito_revisao a
            where a.chave = r.id and a.decisao = 'aprovar' and a.revisor <> r.pedido_por
           ) is not distinct from encode(ESQUEMA.reprocessamento_resumo(r), 'hex')
$$;
