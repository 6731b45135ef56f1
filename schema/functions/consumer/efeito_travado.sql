-- Locks the row of an outcome. A fail-over may have lost the reservation: then it is made again, because a request may
-- have left. With the table's type as its result, the table could not be replaced by a partitioned one.
create or replace function ESQUEMA.efeito_travado(p_chave text, p_dono uuid) returns record
    language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
declare
    nomes text[] := regexp_match(p_chave, '^(.+):([a-z0-9][a-z0-9._-]*)(~[^:]+)?$');
    e ESQUEMA.efeito_aplicado;
begin
    if nomes is null or p_dono is null then
        raise invalid_parameter_value using message = 'an outcome needs chave and dono from efeito_reserva';
    end if;
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, dono, ao_falhar,
        primeira_tentativa_em)
    values (p_chave, nomes[1], nomes[2], 'reservado', 'ao-vivo', p_dono, 'manter', clock_timestamp())
    on conflict do nothing;
    select * into strict e from ESQUEMA.efeito_aplicado a where a.chave = p_chave for update;
    return e;
end
$$;
