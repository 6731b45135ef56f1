-- A row that could be reserved can always become uncertain: whatever an index of what is uncertain holds beside the
-- time is bounded when it is written. Rows from before stay as they are.
create or replace function ESQUEMA.efeito_aplicado_limitado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if tg_op = 'INSERT' and (octet_length(new.chave) > 1025 or octet_length(new.tipo_efeito) > 512
            or octet_length(new.execucao_id) > 512 or octet_length(new.motivo) > 512) is not true then
        return new;
    end if;
    raise exception 'chave takes 1025 bytes at most, tipo_efeito, execucao_id and motivo 512 each: %...', quote_literal(left(new.chave, 60))
        using errcode = 'program_limit_exceeded';
end
$$;
