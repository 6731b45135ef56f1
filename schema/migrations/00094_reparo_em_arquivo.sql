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

-- Source: functions/purge/expurga_efeitos.sql
create or replace function ESQUEMA.expurga_efeitos(p_antes timestamptz, p_registro bigint, p_manter text[],
    p_depois text[], p_quantos integer, out ultimo text[], out linhas jsonb)
language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan
    set enable_seqscan = off set enable_bitmapscan = off set jit = off set datestyle = 'ISO' as $$
declare
    marca jsonb := ESQUEMA.expurgo_marca();
    prontos text[] := array['inteiro'] || array(select 'tipo:' || tipo from unnest(p_manter) tipo);
    depois_em timestamptz := coalesce(p_depois[1]::timestamptz, '-infinity');
    depois_hash bigint := coalesce(p_depois[2]::bigint, -2147483649);
    chaves text[];
    ids text[];
    marcas jsonb; -- by event
    efeitos bigint;
    ocorrencias bigint;
    eventos bigint;
    corrigem text[] := array(
        select id from unnest(ESQUEMA.expurgo_poupa()) id
        where exists (select from ESQUEMA.reprocessamento_divergencia d where d.execucao_id = id and d.correcao is not null));
    abertas text[] := array(
        select execucao_id from ESQUEMA.reprocessamento_checkpoint where split_part(execucao_id, '/', 1) = 'ao-vivo'
        union all
        select id from ESQUEMA.reprocessamento r
        where modo = 'aplicar' and estado not in ('concluido', 'cancelado') and ESQUEMA.reprocessamento_situacao(r) = 'aberto');
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array[max(pagina.em)::text, (array_agg(pagina.hash order by pagina.em desc, pagina.hash desc))[1]::text],
        array_agg(pagina.chave), array_agg(distinct pagina.evento_id)
    into ultimo, chaves, ids
    from (
        select efeito.* from ESQUEMA.efeito_grupos() grupo, lateral (
            select a.chave, a.evento_id, a.atualizado_em as em, hashtext(a.chave) as hash from ESQUEMA.efeito_aplicado a
            where starts_with(a.estado, 'concluido') and (a.tipo_efeito, a.expurgo) = (grupo.tipo_efeito, grupo.expurgo)
              and (a.atualizado_em, hashtext(a.chave)) > (depois_em, depois_hash) and a.atualizado_em < p_antes
              and (a.desfecho = 'recusado' and a.motivo is null) is not true -- a refused one is still owed
            order by em, hash fetch first (p_quantos) rows with ties) efeito
        where grupo.expurgo <> all(prontos)
          -- The later steps of a repair file, and its undo, need the receipts of all its rows.
          and not exists (select from ESQUEMA.reparo r where r.passos ? grupo.tipo_efeito and (r.repousa_desde < p_antes) is not true)
        order by em, hash fetch first (p_quantos) rows with ties) pagina;
    if chaves is null then
        -- An empty first page is still a page, so that callers list these tables with a count of 0.
        ultimo := case when p_depois is null then array['infinity', '0'] end;
        linhas := '{"efeito_aplicado": 0, "efeito_ocorrencia": 0, "evento_arquivado": 0}';
        return;
    end if;
    if corrigem <> '{}' then
        chaves := array(
            select a.chave from ESQUEMA.efeito_aplicado a where a.chave = any(chaves) and a.evento_id not in (
                select e.id from ESQUEMA.expurgo_retidos(ids, corrigem) retido
                join ESQUEMA.evento_arquivado e on e.posicao = retido.posicao where retido.motivo = 'replay'));
    end if;
    if p_registro is null and p_depois is not null then
        -- A count removes nothing, so an event with an effect on an earlier page would count twice.
        ids := array(
            select unnest(ids)
            except
            select a.evento_id from unnest(ESQUEMA.expurgo_chaves(ids)) possivel(chave),
                lateral (select * from ESQUEMA.efeito_aplicado where chave = possivel.chave offset 0) a
            where a.estado = 'concluido' and a.expurgo <> all(prontos)
              and (a.atualizado_em, hashtext(a.chave)) <= (depois_em, depois_hash)
              and (a.desfecho = 'recusado' and a.motivo is null) is not true);
    end if;
    ids := array(select e.id from ESQUEMA.evento_arquivado e where e.id = any(ids) and not exists (
        select from ESQUEMA.reprocessamento_falha f
        where f.execucao_id = any(abertas) and f.posicao = e.posicao and f.encerrada_em is null));
    eventos := ESQUEMA.expurga_payloads(p_antes, p_registro, p_manter, ids);
    select count(*) into efeitos from ESQUEMA.efeito_aplicado a
    where a.chave = any(chaves) and (a.conteudo <> marca or a.resultado <> marca or a.contexto is not null);
    if p_registro is null then
        select count(*) into ocorrencias from ESQUEMA.efeito_ocorrencia o
        where o.chave = any(chaves) and o.tipo <> 'decisao-recusada' and (o.detalhe <> '' or o.resposta <> marca);
    else
        select jsonb_object_agg(e.id, case
                when e.payload = marca and (e.original <> marca) is not true then 'inteiro'
                when e.tipo = any(p_manter) then 'tipo:' || e.tipo end)
        into marcas from ESQUEMA.evento_arquivado e where e.id = any(ids);
        update ESQUEMA.efeito_aplicado a
        set conteudo = case when a.conteudo is not null then marca end, resultado = case when a.resultado is not null then marca end,
            contexto = null, expurgo = coalesce(marcas->>a.evento_id, '')
        where a.chave = any(chaves) and a.estado = 'concluido'
          and (a.conteudo <> marca or a.resultado <> marca or a.contexto is not null or a.expurgo <> marcas->>a.evento_id);
        update ESQUEMA.efeito_ocorrencia o
        set detalhe = '', resposta = case when o.resposta is not null then marca end
        where o.chave = any(chaves) and o.tipo <> 'decisao-recusada' and (o.detalhe <> '' or o.resposta <> marca);
        get diagnostics ocorrencias = row_count;
    end if;
    linhas := jsonb_build_object('efeito_aplicado', efeitos, 'efeito_ocorrencia', ocorrencias, 'evento_arquivado', eventos);
end
$$;
revoke execute on function ESQUEMA.expurga_efeitos(timestamptz, bigint, text[], text[], int) from public;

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
create or replace function ESQUEMA.reparo_iniciou(p_execucao text, p_estado text, p_desfecho text, p_livre boolean,
        p_pode_ter_saido boolean) returns boolean language sql immutable
    return not starts_with(p_execucao, 'semeadura/') and p_desfecho is distinct from 'recusado'
        and (p_estado <> 'reservado' or not p_livre or p_pode_ter_saido);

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
            lateral (select ESQUEMA.reparo_iniciou(f.execucao_id, f.estado, f.desfecho, f.livre, f.pode_ter_saido) as iniciou
                from ESQUEMA.efeito_aplicado f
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
