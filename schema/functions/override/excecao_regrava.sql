-- An apply that was approved to rewrite accepted results ends the accepted values of the rows that it wrote. Its revert
-- brings them back.
create or replace function ESQUEMA.excecao_regrava() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then
        raise exception 'this function serves reprocessamento alone' using errcode = 'insufficient_privilege';
    end if;
    update ESQUEMA.excecao_valor v set regravado_por = case when new.revertido_em is null then new.id end
    from ESQUEMA.reprocessamento_diff d, ESQUEMA.excecao e
    where d.execucao_id = new.id and v.chave = d.pedido_id and e.numero = v.excecao
        and e.manipulador = new.manipulador and e.mudanca is not null and e.vigente_em < new.iniciado_em
        and coalesce(v.regravado_por, new.id) = new.id;
    return null;
end
$$;
revoke execute on function ESQUEMA.excecao_regrava() from public;
