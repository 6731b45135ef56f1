-- Lists the records of the exports that a repair file has recorded since its last apply, and that nobody has taken back.
create or replace function ESQUEMA.semeadura_retiraveis(p_reparo text) returns bigint[] language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select array(
        select registro.id from ESQUEMA.efeito_revisao registro
        where registro.chave = 'semeadura' and registro.decisao = 'semear'
            and registro.nota in (p_reparo || '.rows', p_reparo || '.groups')
            and not ESQUEMA.semeadura_retirada('semeadura/' || registro.id)
            and not exists (select from ESQUEMA.reprocessamento r where r.manipulador = p_reparo and r.modo = 'aplicar'
                and coalesce(r.terminado_em, 'infinity') > registro.criado_em)
        order by registro.id)
$$;
