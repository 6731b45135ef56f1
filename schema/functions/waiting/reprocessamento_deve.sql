-- Whether an apply still owes effects: it is open, and has events to read or effects that wait.
create or replace function ESQUEMA.reprocessamento_deve(r ESQUEMA.reprocessamento) returns boolean language plpgsql stable
    set search_path = pg_catalog, pg_temp as $$
begin
    if r.modo <> 'aplicar' or r.estado in ('concluido', 'cancelado') then
        return false;
    end if;
    return (r.estado <> 'parcial'
            or exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = r.id and not p.concluida)
            or exists (select from ESQUEMA.efeito_espera w where w.execucao_id = r.id))
        and ESQUEMA.reprocessamento_situacao(r) in ('aberto', 'pausado');
end
$$;
