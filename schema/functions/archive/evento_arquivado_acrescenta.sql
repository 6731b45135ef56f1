-- Appends one event, unless the archive has it. It runs with the caller's rights, and takes the lock that
-- batch/events/archive takes.
create or replace function ESQUEMA.evento_arquivado_acrescenta(p_id text, p_tipo text, p_pedido_id text, p_payload jsonb,
        p_ocorrido_em timestamptz default null, p_versao bigint default null, p_posicao bigint default null,
        p_metadados jsonb default null, p_historico boolean default false,
        out id text, out posicao bigint, out versao bigint, out novo boolean)
    language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    fonte text := p_metadados->>'ce_source';
    curto text := case when starts_with(p_id, fonte || '#') then substr(p_id, length(fonte) + 2) else p_id end;
    longo text := fonte || '#' || curto;
    velho record;
    outro text;
begin
    if (octet_length(p_id) between 1 and 512 and octet_length(p_tipo) between 1 and 512
            and octet_length(p_pedido_id) between 1 and 512) is not true then
        raise exception 'id, type and order of an event have 1 to 512 bytes' using errcode = 'invalid_parameter_value';
    elsif p_payload is null or not isfinite(p_ocorrido_em) or jsonb_typeof(p_metadados) not in ('object', 'null') then
        raise exception 'event % needs a payload, a finite time, and an object as its metadata', quote_literal(p_id)
            using errcode = 'invalid_parameter_value';
    elsif least(p_versao, p_posicao) < 1 or greatest(p_versao, p_posicao) = 9223372036854775807 then
        raise exception 'versions and positions count from 1 to 9223372036854775806' using errcode = 'invalid_parameter_value';
    end if;
    if jsonb_typeof(p_payload) = 'string' and p_payload #>> '{}' ~ '^(\{.*\}|\[.*\])$' then
        raise warning 'the payload of event % is a string that holds JSON: was it encoded twice?', quote_literal(p_id)
            using hint = 'In postgres.js pass sql.json(payload).';
    end if;
    perform pg_advisory_xact_lock($nome$ESQUEMA.evento_arquivado$nome$::regclass::oid::int, 1);

    -- A CloudEvent is archived as "id" or as "source#id".
    select e.* into velho from ESQUEMA.evento_arquivado e
    where e.id in (curto, longo) and (fonte is null or e.id = longo or coalesce(e.metadados_origem->>'ce_source' = fonte,
        e.id = p_id or (e.tipo, e.ocorrido_em) = (p_tipo, p_ocorrido_em) and e.payload in (p_payload, ESQUEMA.expurgo_marca())))
    order by e.id desc limit 1;
    if found then
        outro := concat_ws(', ',
            case when velho.posicao <> p_posicao then 'posicao' end,
            case when velho.tipo <> p_tipo then 'tipo' end,
            case when velho.pedido_id <> p_pedido_id then 'pedido_id' end,
            case when velho.versao <> p_versao then 'versao' end,
            case when velho.payload not in (p_payload, ESQUEMA.expurgo_marca()) then 'payload' end,
            case when velho.ocorrido_em <> p_ocorrido_em then 'ocorrido_em' end);
        if outro <> '' then
            raise exception 'event % is archived with another %', velho.id, outro using errcode = 'unique_violation';
        end if;
        select velho.id, velho.posicao, velho.versao, false into id, posicao, versao, novo;
        return;
    end if;

    -- The limits of an import. What earlier releases archived beyond them is still known.
    if p_ocorrido_em < '1970-01-01Z' or p_ocorrido_em >= '2201-01-01Z' then
        raise exception 'the time of event % is outside of the years 1970 to 2200', quote_literal(p_id)
            using errcode = 'invalid_parameter_value', hint = 'to_timestamp takes seconds, not milliseconds';
    elsif p_payload @? 'strict $.**{1000}' or p_metadados @? 'strict $.**{1000}'
            or octet_length(p_payload::text) + coalesce(octet_length(p_metadados::text), 0) > 32 << 20 then
        raise exception 'event % has more than 1000 levels, or more than 32 MiB', quote_literal(p_id)
            using errcode = 'invalid_parameter_value';
    end if;
    if ESQUEMA.expurgo_abrange(convert_to(p_id, 'UTF8'), convert_to(p_pedido_id, 'UTF8'),
            coalesce(p_ocorrido_em, clock_timestamp())) then
        p_payload := ESQUEMA.expurgo_marca();
        p_metadados := ESQUEMA.expurgo_metadados(fonte);
    end if;

    id := p_id;
    if fonte is not null and exists (select from ESQUEMA.evento_arquivado e where e.id = p_id) then
        id := longo;
    end if;
    -- Partitions have no common unique index.
    select e.id into outro from ESQUEMA.evento_arquivado e where e.pedido_id = p_pedido_id and e.versao = p_versao;
    if found then
        raise exception 'version % of order % is event %', p_versao, p_pedido_id, outro using errcode = 'unique_violation';
    end if;
    posicao := coalesce(p_posicao, (select max(e.posicao) + 1 from ESQUEMA.evento_arquivado e
        where e.posicao >= -1000000000000000), 1); -- The rows of repair files stand below the log.
    versao := coalesce(p_versao, (select max(e.versao) + 1 from ESQUEMA.evento_arquivado e where e.pedido_id = p_pedido_id), 1);
    -- In a snapshot from before the lock, "on conflict" raises the serialization failure that the caller retries.
    insert into ESQUEMA.evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico, metadados_origem)
    values (posicao, id, p_tipo, p_pedido_id, versao, p_payload, coalesce(p_ocorrido_em, clock_timestamp()),
        nullif(p_historico, false), nullif(p_metadados, 'null'))
    on conflict do nothing;
    if not found then
        raise exception 'posicao % is another event', posicao using errcode = 'unique_violation';
    end if;
    novo := true;
end
$$;
