-- A repair file. Its planned rows are events of the archive, in the thousand million positions from primeira on. Those
-- lie far below any log, so that no source, live consumer or check meets them.
create table reparo (
    nome          text primary key,
    primeira      bigint not null unique generated always as identity
        (minvalue -2000000000000000 maxvalue -1000001000000000 start -2000000000000000 increment 1000000000),
    criado_em     timestamptz not null default clock_timestamp(),
    passos        jsonb not null default '{}',
    listas        jsonb not null default '{}',
    repousa_desde timestamptz default clock_timestamp()
);

-- A person has said that a row of a repair file is right as it is.
create table reparo_aceite (
    posicao    bigint not null,
    resumo     bigint not null,
    aceito_por text not null default session_user,
    aceito_em  timestamptz not null default clock_timestamp(),
    primary key (posicao, resumo)
);

alter table reparo_plano add column arquivo jsonb;

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/archive/evento_arquivado_acrescenta.sql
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

-- Source: functions/purge/expurga_payloads.sql
create or replace function ESQUEMA.expurga_payloads(p_antes timestamptz, p_registro bigint, p_manter text[], p_ids text[]) returns bigint
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    livres bigint[];
    ids text[];
begin
    select array_agg(e.posicao), array_agg(e.id) into livres, ids from ESQUEMA.evento_arquivado e
    where e.id = any(p_ids) and e.ocorrido_em < p_antes and e.tipo <> all(p_manter)
      and (e.payload <> ESQUEMA.expurgo_marca() or e.original <> ESQUEMA.expurgo_marca())
      -- The rows of a repair file age from its last work on, because its groups and its undo need all of them.
      and not exists (select from ESQUEMA.reparo r
          where e.posicao between r.primeira and r.primeira + 999999999 and (r.repousa_desde < p_antes) is not true);
    livres := array(select unnest(livres) except select posicao from ESQUEMA.expurgo_retidos(ids, ESQUEMA.expurgo_poupa()));
    if p_registro is not null then
        update ESQUEMA.evento_arquivado e
        set payload = ESQUEMA.expurgo_marca(), original = case when e.original is not null then ESQUEMA.expurgo_marca() end,
            metadados_origem = nullif(jsonb_strip_nulls(jsonb_build_object('ce_source', e.metadados_origem->'ce_source')), '{}')
        where e.posicao = any(livres);
        -- Nothing can be compared with the values that people decided for these events any more.
        delete from ESQUEMA.excecao_valor v using ESQUEMA.evento_arquivado e
        where e.posicao = any(livres) and (v.chave, v.versao) = (e.pedido_id, e.versao);
        -- A runner renews the digests of their days.
        update ESQUEMA.mudanca_dia d set lidos = -1
        from (select min(ocorrido_em) as de, max(ocorrido_em) as ate from ESQUEMA.evento_arquivado where posicao = any(livres)) e
        where d.lidos >= 0 and d.fim > e.de and d.dia <= e.ate;
    end if;
    return cardinality(livres);
end
$$;
revoke execute on function ESQUEMA.expurga_payloads(timestamptz, bigint, text[], text[]) from public;

-- Source: functions/repair/reparo_iniciou.sql
create or replace function ESQUEMA.reparo_iniciou(f ESQUEMA.efeito_aplicado) returns boolean language sql immutable
    return not starts_with(f.execucao_id, 'semeadura/') and f.desfecho is distinct from 'recusado'
        and (f.estado <> 'reservado' or not f.livre or f.pode_ter_saido);

-- Source: functions/repair/reparo_regrava.sql
create or replace function ESQUEMA.reparo_regrava(p_nome text, p_posicoes bigint[], p_payloads text[], p_instantes timestamptz[])
    returns void language plpgsql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
declare
    dele ESQUEMA.reparo;
    faixa_dele int8range;
    tipos text[];
    regravados bigint;
begin
    select * into strict dele from ESQUEMA.reparo where nome = p_nome;
    faixa_dele := int8range(dele.primeira, dele.primeira + 1000000000);
    tipos := array(select jsonb_object_keys(dele.passos));
    -- An approval needs a lock on its simulation, so none can come between this look and the commit.
    perform from ESQUEMA.reprocessamento r where r.manipulador = p_nome and r.posicao_de <@ faixa_dele for update;
    if exists (select from ESQUEMA.reprocessamento r where r.manipulador = p_nome and r.posicao_de <@ faixa_dele
            and r.modo = 'aplicar' and r.estado in ('enfileirado', 'executando', 'pausado')) then
        raise exception 'an apply of repair % is at work', quote_literal(p_nome) using errcode = 'object_in_use';
    end if;
    update ESQUEMA.evento_arquivado e set payload = novo.payload::jsonb, ocorrido_em = novo.instante
    from unnest(p_posicoes, p_payloads, p_instantes) novo(posicao, payload, instante)
    where e.posicao = novo.posicao and e.posicao = any(p_posicoes) and novo.posicao <@ faixa_dele
        and (e.metadados_origem ? 'apagado') is not true
        and not exists (select from unnest(tipos) tipo,
            lateral (select ESQUEMA.reparo_iniciou(f) as iniciou from ESQUEMA.efeito_aplicado f
                where f.chave = e.id || ':' || tipo offset 0) efeito
            where efeito.iniciou);
    get diagnostics regravados = row_count;
    if regravados <> cardinality(p_posicoes) then
        raise exception 'a row of repair % has begun, and keeps its values', quote_literal(p_nome)
            using errcode = 'object_in_use';
    end if;
end
$$;
revoke execute on function ESQUEMA.reparo_regrava(text, bigint[], text[], timestamptz[]) from public;

reset check_function_bodies;
-- End of the copies.
