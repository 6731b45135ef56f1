-- Gives new values to the steps of a row or a group that have not happened. p_chave is a refused one of them. p_linha is
-- the id of one row of a group, or empty. The steps that have begun keep their contents, which the event notes under
-- "kept". Only a plan that is shown and approved after this sends the new values.
create or replace function ESQUEMA.reparo_corrige(p_chave text, p_linha text, p_valores jsonb) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    evento record;
    dele ESQUEMA.reparo;
    mantidos jsonb;
    novo jsonb;
begin
    select e.* into strict evento
    from ESQUEMA.efeito_aplicado f join ESQUEMA.evento_arquivado e on e.id = f.evento_id where f.chave = p_chave;
    select * into strict dele from ESQUEMA.reparo r where evento.posicao between r.primeira and r.primeira + 999999999
    for update;
    -- An approval needs a lock on its simulation, so none can come between this look and the commit.
    perform from ESQUEMA.reprocessamento r where r.manipulador = dele.nome for update;
    if exists (select from ESQUEMA.reprocessamento r where r.manipulador = dele.nome
            and r.modo = 'aplicar' and r.estado in ('enfileirado', 'executando', 'pausado')) then
        raise exception 'an apply of repair % is at work', quote_literal(dele.nome) using errcode = 'object_in_use';
    end if;
    perform from ESQUEMA.efeito_aplicado f where f.chave = p_chave and not (f.pode_ter_saido and f.desfecho is null)
        and (f.desfecho = 'recusado' or (f.estado = 'reservado' and f.livre and f.reaberto)) for update;
    if not found or evento.versao % 2 = 0 or not evento.payload ? 'values' or jsonb_typeof(p_valores) <> 'object'
            or p_valores ? 'id' then
        raise exception 'only a refused step takes new values, and neither an undo nor an id does'
            using errcode = 'invalid_parameter_value';
    end if;
    select jsonb_object_agg(f.tipo_efeito, f.conteudo) into mantidos
    from jsonb_object_keys(dele.passos) tipo, ESQUEMA.efeito_aplicado f
    where f.chave = evento.id || ':' || tipo and f.conteudo is not null
        and ESQUEMA.reparo_iniciou(f.execucao_id, f.estado, f.desfecho, f.livre, f.pode_ter_saido);
    novo := evento.payload || jsonb_build_object('set', coalesce(evento.payload -> 'set', '{}')
        || jsonb_build_object(p_linha, coalesce(evento.payload -> 'set' -> p_linha, '{}') || p_valores));
    if mantidos is not null then
        novo := novo || jsonb_build_object('kept', mantidos);
    end if;
    -- If the resend is taken back, efeito_desfaz restores the values from before it.
    if (evento.payload -> 'unset' ? p_chave) is not true then
        novo := novo || jsonb_build_object('unset', jsonb_build_object(p_chave,
            case when evento.payload ? 'set' then jsonb_build_object('set', evento.payload -> 'set') else '{}' end));
    end if;
    perform ESQUEMA.reparo_emenda(evento.posicao, evento.tipo, novo);
end
$$;
revoke execute on function ESQUEMA.reparo_corrige(text, text, jsonb) from public;
