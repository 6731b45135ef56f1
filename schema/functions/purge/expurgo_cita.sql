-- Reports whether a stored message has words that are not Reprise's own, such as an error of the database or of a
-- provider. Those may quote a value of any event. p_mensagem is the message's code with its arguments.
create or replace function ESQUEMA.expurgo_cita(p_texto text, p_mensagem jsonb) returns boolean language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select p_texto <> ESQUEMA.expurgo_marca()->>'expurgado' and (p_mensagem->>'codigo' is null
        or p_mensagem @? '$.args.**.texto' or p_mensagem @? '$.**.porque ? (@.type() == "string")'
        or p_mensagem @? '$.**.codigo ? (@ == "dentro" || @ == "consulta-evento-desconhecido")')
$$;
