-- Puts a range of events in doubt: those that come into the archive later too.
create or replace function ESQUEMA.efeito_duvida_abre(p_desde timestamptz, p_ate timestamptz, p_tipos text[], p_efeitos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.efeito_em_duvida();
    insert into ESQUEMA.efeito_duvida (desde, ate, tipos, efeitos) values (p_desde, p_ate, p_tipos, p_efeitos);
    create or replace trigger evento_arquivado_duvidado after insert on ESQUEMA.evento_arquivado
        referencing new table as novos for each statement execute function ESQUEMA.evento_arquivado_duvidado();
end
$$;
revoke execute on function ESQUEMA.efeito_duvida_abre(timestamptz, timestamptz, text[], text[]) from public;
