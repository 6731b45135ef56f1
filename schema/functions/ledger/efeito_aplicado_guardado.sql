-- What may have reached a provider is never forgotten: the ledger is not emptied, and a row stays that of its effect.
create or replace function ESQUEMA.efeito_aplicado_guardado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if tg_op = 'TRUNCATE' then
        raise exception '% is never emptied: it knows what was sent', tg_table_name using errcode = 'insufficient_privilege';
    end if;
    raise exception 'the row of % stays that of its effect: chave, evento_id and tipo_efeito never change', quote_literal(old.chave)
        using errcode = 'insufficient_privilege';
end
$$;
