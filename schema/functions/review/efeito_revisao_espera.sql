-- Waits for the end of the chain. A snapshot that is older than the lock would show an old end.
create or replace function ESQUEMA.efeito_revisao_espera() returns void language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if current_setting('transaction_isolation') <> 'read committed' then
        raise exception 'the isolation of a transaction that decides must be read committed' using errcode = 'invalid_transaction_state';
    end if;
    perform from ESQUEMA.efeito_revisao_trava for update;
end
$$;
revoke execute on function ESQUEMA.efeito_revisao_espera() from public;
