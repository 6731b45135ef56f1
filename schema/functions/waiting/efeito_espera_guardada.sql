-- Serves roles that may not write the ledger: they take an effect out of a queue only if its apply will read the event
-- again, as after a resume.
create or replace function ESQUEMA.efeito_espera_guardada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if split_part(old.execucao_id, '/', 1) <> 'ao-vivo' and exists (
            select from ESQUEMA.reprocessamento_particao p
            where (p.execucao_id, p.particao) = (old.execucao_id, old.particao) and p.ultima_posicao < old.posicao) then
        return old;
    end if;
    raise exception 'permission denied for table efeito_espera: % is still owed, and role % may not give it up',
        quote_literal(old.chave), current_user using errcode = 'insufficient_privilege';
end
$$;
