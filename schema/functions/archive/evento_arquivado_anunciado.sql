-- Under the rule 'aplicar' who imports events and may not send does not have the live consumer send their effects
-- either. A source that appends events has no right to importacao.
create or replace function ESQUEMA.evento_arquivado_anunciado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if exists (select from ESQUEMA.quatro_olhos where acao = 'aplicar') then
        raise exception 'one person alone does not have the effects of imported events sent (%)', quote_literal(new.id)
            using errcode = 'RP001', hint = 'import them as history, queue a simulation, and let another role approve it';
    end if;
    return new;
end
$$;
