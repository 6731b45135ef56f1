-- Whether a replay is an apply of a repair file while the rule asks two people to agree to those.
create or replace function ESQUEMA.reparo_a_dois(r ESQUEMA.reprocessamento) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select r.modo = 'aplicar' and (r.posicao_ate < 0) is true
        and exists (select from ESQUEMA.quatro_olhos where acao = 'reparar')
$$;
