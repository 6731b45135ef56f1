-- Everyday commands read what is recent or unsettled, however long the history is.
alter table ESQUEMA.efeito_aplicado add column expurgo text not null default '';
-- The condition is written so that no look-up by key implies it. Without statistics the planner would otherwise take
-- this index for empty, and read all of it.
create index efeito_aplicado_concluido_idx on ESQUEMA.efeito_aplicado (tipo_efeito, expurgo, atualizado_em, hashtext(chave))
    where starts_with(estado, 'concluido');
create index efeito_ocorrencia_evento_idx on ESQUEMA.efeito_ocorrencia (regexp_replace(chave, ':[^:]*$', ''));
create index reprocessamento_diff_sem_versao_idx on ESQUEMA.reprocessamento_diff (pedido_id) where depois_versao is null;

-- A simulation keeps the times of its events, so that its timeline needs no look-up in the archive.
alter table ESQUEMA.reprocessamento_projetado add column instantes bigint[];
alter table ESQUEMA.reprocessamento_efeito add column instantes bigint[];
alter table ESQUEMA.reprocessamento_diff add column instante bigint;
-- Times hardly compress, and the attempt costs more than it saves.
alter table ESQUEMA.reprocessamento_projetado alter column instantes set storage external;
alter table ESQUEMA.reprocessamento_efeito alter column instantes set storage external;

create table ESQUEMA.evento_chegada (
    unica boolean primary key default true check (unica),
    desde timestamptz not null,
    marca text not null,
    por_ver int8multirange not null,
    horas jsonb not null
);

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/ledger/efeito_concluidos.sql
create or replace function ESQUEMA.efeito_concluidos(p_desde timestamptz)
    returns table (chave text, execucao_id text, desfecho text, reenvio boolean)
    language sql stable set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
    select efeito.* from ESQUEMA.efeito_grupos() grupo, lateral (
        select a.chave, a.execucao_id, a.desfecho, a.reenvio from ESQUEMA.efeito_aplicado a
        where starts_with(a.estado, 'concluido') and (a.tipo_efeito, a.expurgo) = (grupo.tipo_efeito, grupo.expurgo)
          and a.atualizado_em >= p_desde
        offset 0) efeito
$$;

-- Source: functions/ledger/efeito_grupos.sql
create or replace function ESQUEMA.efeito_grupos() returns table (tipo_efeito text, expurgo text)
    language plpgsql stable rows 5
    set search_path = pg_catalog, pg_temp set enable_seqscan = off set enable_sort = off set jit = off as $$
#variable_conflict use_variable
begin
    select a.tipo_efeito, a.expurgo into tipo_efeito, expurgo from ESQUEMA.efeito_aplicado a
    where starts_with(a.estado, 'concluido') order by a.tipo_efeito, a.expurgo limit 1;
    while found loop
        return next;
        select a.tipo_efeito, a.expurgo into tipo_efeito, expurgo from ESQUEMA.efeito_aplicado a
        where starts_with(a.estado, 'concluido') and (a.tipo_efeito, a.expurgo) > (tipo_efeito, expurgo)
        order by a.tipo_efeito, a.expurgo limit 1;
    end loop;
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
    poupados := ESQUEMA.expurgo_poupa();
    poupados := array(
        select r.id from ESQUEMA.reprocessamento r
        where r.id = any(poupados) and (r.modo = 'aplicar' or r.terminado_em is null)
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

-- Source: functions/purge/expurga_vestigios.sql
create or replace function ESQUEMA.expurga_vestigios(p_antes timestamptz, p_registro bigint, p_livres text[], p_pedidos text[],
        p_ids text[]) returns jsonb
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan
    set random_page_cost = 1 as $$
declare
    marca jsonb := ESQUEMA.expurgo_marca();
    texto text := marca->>'expurgado';
    posicoes_livres bigint[];
    pedidos text[];
    chaves text[] := ESQUEMA.expurgo_chaves(p_livres);
    ocupadas int8multirange;
    execucoes text[];
    linhas jsonb := '{}';
    alvo record;
    n bigint;
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array_agg(posicao), array_agg(distinct pedido_id) into posicoes_livres, pedidos
    from ESQUEMA.evento_arquivado where id = any(p_livres);
    -- A replay has rows of an order only if its range has an event of that order.
    select range_agg(int8range(posicao, posicao, '[]')) into ocupadas
    from ESQUEMA.evento_arquivado where pedido_id = any(pedidos) and posicao < 9223372036854775807;
    execucoes := array(
        select id from ESQUEMA.reprocessamento where faixa is null or isempty(faixa) or faixa && ocupadas
            -- Somebody has deleted its events, so nothing shows whose they were.
            or lower(faixa) < (select min(posicao) from ESQUEMA.evento_arquivado)
        union
        -- A replay that is being removed, or whose row was deleted by hand, has no range any more.
        select execucao_id from ESQUEMA.reprocessamento_remocao
        union
        (select execucao_id from ESQUEMA.reprocessamento_checkpoint except select id from ESQUEMA.reprocessamento)
        union
        -- A team's own applier writes a diff without a replay, and without versions.
        select execucao_id from ESQUEMA.reprocessamento_diff where depois_versao is null and pedido_id = any(pedidos));
    -- $1: the events; $2: their positions; $3: their orders; $4 and $5: the mark, and its text; $6 and $7: what was asked for;
    -- $8: the keys of their effects; $9: the replays that may have rows of them.
    for alvo in select * from (values
        ('efeito_aplicado',
            'chave = any($8) and evento_id = any($1) and estado = ''concluido''
                and (conteudo <> $4 or resultado <> $4 or contexto is not null)',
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
            'execucao_id = any($9) and posicoes && $2
                and exists (select from unnest(posicoes, conteudos) u(p, c) where p = any($2) and c <> $4::text)',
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
            'execucao_id = any($9) and pedido_id = any($3) and not exists (select from ' || $nome$ESQUEMA.reprocessamento$nome$ || ' r
                where r.id = execucao_id and r.terminado_em is null)', null),
        ('estado_herdado', 'chave = any($3) and chave = any($6)', null),
        ('excecao_valor',
            'chave = any($3) and (chave = any($6) or (chave, versao) in (
                select pedido_id, versao from ' || $nome$ESQUEMA.evento_arquivado$nome$ || ' where posicao = any($2)))', null),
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
        into n using p_livres, posicoes_livres, pedidos, marca, texto, p_pedidos, p_ids, chaves, execucoes;
        linhas := linhas || jsonb_build_object(alvo.tabela, n);
    end loop;
    if p_registro is not null then
        -- The digests of these days are void now, and those of later days too if the handler folds.
        update ESQUEMA.mudanca_dia set lidos = -1
        where lidos >= 0 and fim > (select min(ocorrido_em) from ESQUEMA.evento_arquivado where posicao = any(posicoes_livres));
    end if;
    return linhas;
end
$$;
revoke execute on function ESQUEMA.expurga_vestigios(timestamptz, bigint, text[], text[], text[]) from public;

-- Source: functions/purge/expurgo_chaves.sql
create or replace function ESQUEMA.expurgo_chaves(p_ids text[]) returns text[]
    language sql stable set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
    select array(
        select id || ':' || grupo.tipo_efeito from ESQUEMA.efeito_grupos() grupo, unnest(p_ids) id
        union
        select a.chave from ESQUEMA.efeito_aplicado a
        where a.evento_id = any(p_ids) and a.chave <> a.evento_id || ':' || a.tipo_efeito)
$$;

-- Source: functions/purge/expurgo_reabre.sql
create or replace function ESQUEMA.expurgo_reabre() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp
    set plan_cache_mode = force_generic_plan set enable_seqscan = off as $$
begin
    if tg_relid = 'ESQUEMA.efeito_ocorrencia'::regclass then
        update ESQUEMA.efeito_aplicado set expurgo = '' where chave = new.chave and expurgo <> '';
    elsif coalesce(pg_partition_root(tg_relid), tg_relid) = 'ESQUEMA.efeito_aplicado'::regclass then
        new.expurgo := '';
    elsif coalesce(pg_partition_root(tg_relid), tg_relid) = 'ESQUEMA.evento_arquivado'::regclass then
        update ESQUEMA.efeito_aplicado set expurgo = '' where chave = any(ESQUEMA.expurgo_chaves(array[old.id])) and expurgo <> '';
    else
        raise exception 'this function serves ledger and archive alone' using errcode = 'insufficient_privilege';
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.expurgo_reabre() from public;

reset check_function_bodies;
-- End of the copies.

create trigger expurgo_reabre before update of conteudo, resultado, contexto on ESQUEMA.efeito_aplicado
    for each row when (old.expurgo <> '' and new.expurgo = old.expurgo) execute function ESQUEMA.expurgo_reabre();
create trigger expurgo_reabre after insert on ESQUEMA.efeito_ocorrencia
    for each row execute function ESQUEMA.expurgo_reabre();
create trigger expurgo_reabre after delete or update of payload on ESQUEMA.evento_arquivado
    for each row when (old.payload = ESQUEMA.expurgo_marca()) execute function ESQUEMA.expurgo_reabre();

-- Whoever keeps the digests of days also looks for their late events.
do $$
declare
    direito record;
begin
    for direito in
        select a.privilege_type as nome,
            case when a.grantee = 0 then 'public' else quote_ident(pg_get_userbyid(a.grantee)) end as quem
        from pg_class c, aclexplode(c.relacl) a
        where c.oid = 'mudanca_dia'::regclass and a.privilege_type in ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
    loop
        execute format('grant %s on evento_chegada to %s', direito.nome, direito.quem);
    end loop;
end
$$;
