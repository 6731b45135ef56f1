-- A rule that is set or taken back is on record.
create or replace function ESQUEMA.quatro_olhos_registra() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if tg_relid <> 'ESQUEMA.quatro_olhos'::regclass then
        raise exception 'this function serves quatro_olhos alone' using errcode = 'insufficient_privilege';
    end if;
    if tg_op = 'UPDATE' then
        raise exception 'a rule is set or taken back, never changed' using errcode = 'insufficient_privilege';
    elsif tg_op = 'INSERT' then
        new.definida_por := session_user;
        new.definida_em := clock_timestamp();
        perform ESQUEMA.efeito_revisao_acrescenta(new.acao, 'ligar', coalesce(current_setting('reprise.origem', true), ''), '', false, '',
            null, new.definida_em);
        return new;
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(old.acao, 'desligar', coalesce(current_setting('reprise.origem', true), ''), '', false, '',
        null, old.definida_em);
    return old;
end
$$;
revoke execute on function ESQUEMA.quatro_olhos_registra() from public;
