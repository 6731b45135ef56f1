-- What sources know of gaps and of the places of their rejects, erasures, and the mappings of earlier releases.

alter table fonte add column lacunas text;

-- Earlier rejects hold nothing back: later events of their orders are archived already.
alter table fonte_mensagem
    add column pedido_id text,
    add column evento_id text,
    add column retem boolean not null default false,
    add column ordem bigint not null default 0,
    add column passado bigint not null default 0;
drop index fonte_mensagem_aberta_idx;
create index fonte_mensagem_aberta_idx on fonte_mensagem (fonte, ordem, numero) where documento is not null;
create index fonte_mensagem_ordem_idx on fonte_mensagem (fonte, ordem) where ordem <> 0;
create index fonte_mensagem_retem_idx on fonte_mensagem (pedido_id, fonte, ordem, numero) where documento is not null and retem;

create table expurgo_alvo (
    resumo bytea primary key,
    ate    timestamptz not null
);

create table mapeamento_anterior (
    nome text primary key
);
insert into mapeamento_anterior
select substring(formato from '^mapping \w+') from importacao where importados > 0 and formato ~ '^mapping \w+'
union
select ajustes->>'mapping' from fonte where mais_recente <> 0 and ajustes->>'mapping' <> '';

-- Every role that appends events needs both, and they hold only digests.
grant select on expurgo_alvo, mapeamento_anterior to public;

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
    posicao := coalesce(p_posicao, (select max(e.posicao) + 1 from ESQUEMA.evento_arquivado e), 1);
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

-- Source: functions/purge/expurga_alvos.sql
create or replace function ESQUEMA.expurga_alvos(p_antes timestamptz, p_registro bigint, p_dobrados text[], p_pedidos text[],
        p_ids text[])
    returns table (evento text, pedido text, dobrado boolean, com_dados boolean, motivo text, por text)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    poupados text[];
    ids text[];
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    if p_registro is not null then
        -- Neither an appender nor a replay that begins now gets past the erasure with the data.
        perform pg_advisory_xact_lock($nome$ESQUEMA.evento_arquivado$nome$::regclass::oid::int, 1);
        lock table ESQUEMA.reprocessamento in share mode;
        -- A name that nothing has may be misspelt, and another person's.
        insert into ESQUEMA.expurgo_alvo as a (resumo, ate)
        select sha256(convert_to('p' || p, 'UTF8')), p_antes from unnest(p_pedidos) p
        where exists (select from ESQUEMA.evento_arquivado e where e.pedido_id = p)
           or exists (select from ESQUEMA.fonte_mensagem m where m.pedido_id = p)
        union
        select sha256(convert_to('e' || i, 'UTF8')), 'infinity' from unnest(p_ids) i
        where exists (select from ESQUEMA.evento_arquivado e where e.id = i)
           or exists (select from ESQUEMA.fonte_mensagem m where m.evento_id = i)
        on conflict (resumo) do update set ate = greatest(a.ate, excluded.ate);
    end if;
    -- A finished check needs no payload, and its lists are cleaned. A replay that failed keeps results for its resume.
    poupados := array(
        select r.id from ESQUEMA.reprocessamento r
        where r.id = any(ESQUEMA.expurgo_poupa()) and (r.modo = 'aplicar' or r.terminado_em is null)
           or r.estado not in ('concluido', 'cancelado') and (
                (select true from ESQUEMA.reprocessamento_projetado p where p.execucao_id = r.id limit 1)
                or (select true from ESQUEMA.reprocessamento_dobrado d where d.execucao_id = r.id limit 1)));
    ids := array(
        select e.id from ESQUEMA.evento_arquivado e where e.pedido_id = any(p_pedidos) or e.id = any(p_ids)
        union
        select o.id from ESQUEMA.evento_arquivado e join ESQUEMA.evento_arquivado o using (pedido_id)
        where e.id = any(p_ids) and e.tipo = any(p_dobrados));
    return query
    with eventos as materialized (
        select e.posicao, e.id, e.pedido_id, e.tipo = any(p_dobrados) as dobrado,
            e.pedido_id = any(p_pedidos) or e.id = any(p_ids) as alvo, e.payload <> ESQUEMA.expurgo_marca() as cheio
        from ESQUEMA.evento_arquivado e where e.id = any(ids)
    ), retidos as materialized (
        select distinct e.posicao, r.motivo, r.por
        from ESQUEMA.expurgo_retidos(ids, poupados) r join eventos n using (posicao)
        join eventos e on e.posicao = n.posicao or e.pedido_id = n.pedido_id and e.dobrado and n.dobrado
        where e.cheio or r.motivo = 'efeito'
    ), apagados as (
        update ESQUEMA.evento_arquivado a
        set payload = ESQUEMA.expurgo_marca(), original = case when a.original is not null then ESQUEMA.expurgo_marca() end,
            metadados_origem = ESQUEMA.expurgo_metadados(a.metadados_origem->>'ce_source')
        where p_registro is not null
          and a.posicao = any(array(select e.posicao from eventos e where e.alvo except select r.posicao from retidos r))
    )
    select e.id, e.pedido_id, e.dobrado, e.cheio, r.motivo, r.por
    from eventos e left join retidos r using (posicao) where e.alvo order by e.posicao, r.motivo, r.por;
end
$$;
revoke execute on function ESQUEMA.expurga_alvos(timestamptz, bigint, text[], text[], text[]) from public;

-- Source: functions/purge/expurga_payloads.sql
create or replace function ESQUEMA.expurga_payloads(p_antes timestamptz, p_registro bigint, p_manter text[], p_ids text[]) returns bigint
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    livres bigint[];
    ids text[];
begin
    select array_agg(e.posicao), array_agg(e.id) into livres, ids from ESQUEMA.evento_arquivado e
    where e.id = any(p_ids) and e.ocorrido_em < p_antes and e.tipo <> all(p_manter)
      and (e.payload <> ESQUEMA.expurgo_marca() or e.original <> ESQUEMA.expurgo_marca());
    livres := array(select unnest(livres) except select posicao from ESQUEMA.expurgo_retidos(ids, ESQUEMA.expurgo_poupa()));
    if p_registro is not null then
        update ESQUEMA.evento_arquivado e
        set payload = ESQUEMA.expurgo_marca(), original = case when e.original is not null then ESQUEMA.expurgo_marca() end,
            metadados_origem = nullif(jsonb_strip_nulls(jsonb_build_object('ce_source', e.metadados_origem->'ce_source')), '{}')
        where e.posicao = any(livres);
    end if;
    return cardinality(livres);
end
$$;
revoke execute on function ESQUEMA.expurga_payloads(timestamptz, bigint, text[], text[]) from public;

-- Source: functions/purge/expurga_vestigios.sql
create or replace function ESQUEMA.expurga_vestigios(p_antes timestamptz, p_registro bigint, p_livres text[], p_pedidos text[],
        p_ids text[]) returns jsonb
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    marca jsonb := ESQUEMA.expurgo_marca();
    texto text := marca->>'expurgado';
    posicoes_livres bigint[];
    pedidos text[];
    linhas jsonb := '{}';
    alvo record;
    n bigint;
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array_agg(posicao), array_agg(distinct pedido_id) into posicoes_livres, pedidos
    from ESQUEMA.evento_arquivado where id = any(p_livres);
    -- $1: the events; $2: their positions; $3: their orders; $4 and $5: the mark, and its text; $6 and $7: what was asked for.
    for alvo in select * from (values
        ('efeito_aplicado',
            'evento_id = any($1) and estado = ''concluido'' and (conteudo <> $4 or resultado <> $4 or contexto is not null)',
            'conteudo = case when conteudo is not null then $4 end, resultado = case when resultado is not null then $4 end,
                contexto = null'),
        ('efeito_ocorrencia',
            'regexp_replace(chave, '':[^:]*$'', '''') = any($1) and tipo <> ''decisao-recusada''
                and (detalhe not in ('''', ''retirado-sem-anterior'') or resposta <> $4)',
            'detalhe = '''', resposta = case when resposta is not null then $4 end'),
        ('reprocessamento_divergencia',
            'pedido_id = any($3) and regexp_replace(chave, '':[^:]*$'', '''') = any($1) and (enviado <> $4 or enviaria <> $4)',
            'enviado = case when enviado is not null then $4 end, enviaria = case when enviaria is not null then $4 end'),
        -- The list keeps its length, by which an approval knows that it is whole.
        ('reprocessamento_efeito',
            'posicoes && $2 and exists (select from unnest(posicoes, conteudos) u(p, c) where p = any($2) and c <> $4::text)',
            'conteudos = array(select case when p = any($2) then $4::text else c end
                from unnest(posicoes, conteudos) with ordinality u(p, c, i) order by i)'),
        -- Nothing can repair a live consumer's failure any more, so it is closed.
        ('reprocessamento_falha',
            'posicao = any($2) and (motivo <> $5 or split_part(execucao_id, ''/'', 1) = ''ao-vivo'' and encerrada_em is null)',
            'motivo = $5, motivo_msg = null,
                encerrada_por = coalesce(encerrada_por, case when split_part(execucao_id, ''/'', 1) = ''ao-vivo'' then session_user end),
                encerrada_em = coalesce(encerrada_em, case when split_part(execucao_id, ''/'', 1) = ''ao-vivo'' then now() end)'),
        -- A row that an unfinished apply has written belongs to events that it keeps.
        ('reprocessamento_diff',
            'pedido_id = any($3) and not exists (select from ' || $nome$ESQUEMA.reprocessamento$nome$ || ' r
                where r.id = execucao_id and r.terminado_em is null)', null),
        ('estado_herdado', 'chave = any($3) and chave = any($6)', null),
        ('mudanca',
            'exists (select from jsonb_array_elements(restante->''Examples'') x
                where x->>''Key'' = any($1 || $3) or regexp_replace(x->>''Key'', '':[^:]*$'', '''') = any($1))',
            'restante = restante - ''Examples'''),
        ('mudanca_dia',
            'exists (select from jsonb_path_query(resultado, ''$.*.Examples[*]'') x
                where x->>''Key'' = any($1 || $3) or regexp_replace(x->>''Key'', '':[^:]*$'', '''') = any($1))',
            'resultado = resultado #- ''{Values,Examples}'' #- ''{Presence,Examples}'''),
        ('fonte_mensagem',
            'documento is not null and (pedido_id = any($6) or evento_id = any($1 || $7))',
            'documento = null, motivo = null')
    ) t(tabela, onde, novo) loop
        execute format(case when p_registro is null then 'with linhas as (select from %1$s where %2$s)'
                when alvo.novo is null then 'with linhas as (delete from %1$s where %2$s returning 1)'
                else 'with linhas as (update %1$s set %3$s where %2$s returning 1)' end || ' select count(*) from linhas',
            $nome$ESQUEMA.$nome$ || alvo.tabela, alvo.onde, alvo.novo)
        into n using p_livres, posicoes_livres, pedidos, marca, texto, p_pedidos, p_ids;
        linhas := linhas || jsonb_build_object(alvo.tabela, n);
    end loop;
    return linhas;
end
$$;
revoke execute on function ESQUEMA.expurga_vestigios(timestamptz, bigint, text[], text[], text[]) from public;

-- Source: functions/purge/expurgo_abrange.sql
create or replace function ESQUEMA.expurgo_abrange(p_id bytea, p_pedido bytea, p_em timestamptz) returns boolean
    language sql stable set search_path = pg_catalog, pg_temp as $$
    select exists (select from ESQUEMA.expurgo_alvo
        where resumo = any(array[sha256('e'::bytea || p_id), sha256('p'::bytea || p_pedido)]) and p_em <= ate)
$$;
grant execute on function ESQUEMA.expurgo_abrange(bytea, bytea, timestamptz) to public;

-- Source: functions/purge/expurgo_metadados.sql
create or replace function ESQUEMA.expurgo_metadados(p_fonte text) returns jsonb language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select jsonb_strip_nulls(jsonb_build_object('apagado', true, 'ce_source', nullif(p_fonte, '')))
$$;
grant execute on function ESQUEMA.expurgo_metadados(text) to public;

-- Source: functions/purge/expurgo_retidos.sql
create or replace function ESQUEMA.expurgo_retidos(p_ids text[], p_poupados text[])
    returns table (posicao bigint, motivo text, por text)
    language plpgsql stable set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    esperam text[] := array(select ESQUEMA.efeito_espera_execucoes());
begin
    return query
    with e as materialized (
        select a.posicao, a.id, a.pedido_id, a.ocorrido_em, a.historico from ESQUEMA.evento_arquivado a where a.id = any(p_ids))
    select e.posicao, 'efeito', a.chave from e join ESQUEMA.efeito_aplicado a on a.evento_id = e.id and a.estado = 'reservado'
    union all
    select e.posicao, 'efeito', a.chave from e join ESQUEMA.efeito_aplicado a on a.evento_id = e.id and a.estado = 'incerto'
    union all
    select e.posicao, 'efeito', a.chave
    from e join ESQUEMA.efeito_aplicado a on a.evento_id = e.id and a.desfecho = 'recusado' and a.motivo is null
    union all
    select e.posicao, 'efeito', w.chave
    from e join ESQUEMA.efeito_espera w on w.posicao = e.posicao and w.execucao_id = any(esperam)
    where (select a.desfecho from ESQUEMA.efeito_aplicado a where a.chave = w.chave) is distinct from 'descartado'
    union all
    select e.posicao, 'replay', r.id from e join ESQUEMA.reprocessamento r on r.id = any(p_poupados)
        and coalesce(r.faixa, int8range(r.posicao_de, r.posicao_ate, '[]')) @> e.posicao
        and e.ocorrido_em >= coalesce(r.janela_de, '-infinity') and e.ocorrido_em < coalesce(r.janela_ate, 'infinity')
    union all
    select e.posicao, 'ao-vivo', c.execucao_id from e join ESQUEMA.reprocessamento_checkpoint c
        on split_part(c.execucao_id, '/', 1) = 'ao-vivo' and c.ultima_posicao < e.posicao and e.historico is not true;
end
$$;
revoke execute on function ESQUEMA.expurgo_retidos(text[], text[]) from public;

-- Source: functions/seed/semeadura_grava.sql
create or replace function ESQUEMA.semeadura_grava(p_registro bigint, p_chaves text[], p_eventos text[], p_tipos text[], p_conteudos text[],
        p_saidas timestamptz[], out novos bigint, out resolvidos bigint, out iguais bigint, out outros bigint, out pendentes bigint,
        out arquivados bigint, out divergem text[])
    language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
begin
    if p_registro is not null then
        perform ESQUEMA.semeadura_consta(p_registro);
    end if;
    with lote as materialized (
        select n.*, e.estado,
            coalesce(e.estado = 'incerto' and coalesce(e.quarentena_ate, e.atualizado_em + interval '5 minutes') <= clock_timestamp() or e.estado = 'reservado' and e.livre and not e.reenvio, false) as aberto,
            e.estado = 'concluido' and coalesce(e.desfecho, 'aplicado') in ('aplicado', 'confirmado')
                and coalesce(nullif(e.conteudo, ESQUEMA.expurgo_marca()) = n.conteudo::jsonb, e.conteudo_hash = sha256(convert_to(n.conteudo, 'UTF8')), true) as igual,
            exists (select from ESQUEMA.evento_arquivado a where a.id = n.evento_id) as arquivado,
            -- An export does not bring back what was erased.
            case when n.conteudo is not null and exists (select from ESQUEMA.evento_arquivado a
                    where a.id = n.evento_id and a.payload = ESQUEMA.expurgo_marca() and a.metadados_origem ? 'apagado')
                then ESQUEMA.expurgo_marca() else n.conteudo::jsonb end as guardado
        from unnest(p_chaves, p_eventos, p_tipos, p_conteudos, p_saidas) n(chave, evento_id, tipo_efeito, conteudo, saida)
            left join lateral (select * from ESQUEMA.efeito_aplicado where chave = n.chave limit 1) e on true
    ), gravado as (
        insert into ESQUEMA.efeito_aplicado as e (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho, conteudo, conteudo_hash,
            criado_em, primeira_tentativa_em)
        select chave, evento_id, tipo_efeito, 'concluido', 'semeadura/' || p_registro, 'aplicado', guardado,
            sha256(convert_to(conteudo, 'UTF8')), coalesce(saida, clock_timestamp()), saida
        from lote where p_registro is not null and (estado is null or aberto) order by chave
        on conflict (chave) do update set
            estado = 'concluido', desfecho = 'aplicado', motivo = null, livre = false, dono = null,
            conteudo = coalesce(excluded.conteudo, e.conteudo), conteudo_hash = coalesce(excluded.conteudo_hash, e.conteudo_hash),
            reservada_ate = null, quarentena_ate = null, consultar_em = null, deduplicador = null, atualizado_em = clock_timestamp()
        where e.estado = 'incerto' and coalesce(e.quarentena_ate, e.atualizado_em + interval '5 minutes') <= clock_timestamp() or e.estado = 'reservado' and e.livre and not e.reenvio
        returning e.chave, e.execucao_id, e.xmax = 0 as novo -- an updated row has an xmax
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao_id, 'semeadura', 'it went out: record ' || p_registro from gravado where not novo
    )
    select case when p_registro is null then count(*) filter (where estado is null) else (select count(*) from gravado where novo) end,
        case when p_registro is null then count(*) filter (where aberto) else (select count(*) from gravado where not novo) end,
        count(*) filter (where igual), count(*) filter (where estado = 'concluido' and not igual), count(*),
        count(*) filter (where arquivado),
        (array_agg(chave order by chave) filter (where estado = 'concluido' and not igual or estado <> 'concluido' and not aberto))[1:20]
    into novos, resolvidos, iguais, outros, pendentes, arquivados, divergem from lote;
    pendentes := pendentes - novos - resolvidos - iguais - outros;
end
$$;
revoke execute on function ESQUEMA.semeadura_grava(bigint, text[], text[], text[], text[], timestamptz[]) from public;

reset check_function_bodies;
-- End of the copies.
