-- Whether an execution, such as semeadura/12, is a seed that somebody has taken back.
create or replace function ESQUEMA.semeadura_retirada(p_execucao text) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select exists (select from ESQUEMA.efeito_revisao r
        where r.chave = 'semeadura' and r.decisao = 'retirar-semeadura' and 'semeadura/' || r.motivo_antes = p_execucao)
$$;
