-- A repair file and a handler record one message under two keys. These tables let the ledger connect them.
create table efeito_destino (
    tipo_efeito text not null,
    destino text not null,
    comuns bigint[],
    primary key (tipo_efeito, destino)
);
create table reparo_valor (
    destino text not null,
    valor bigint not null,
    planejado_em timestamptz not null,
    chave text not null,
    primary key (destino, valor, planejado_em, chave)
);

-- These say which rows of a handler's table a repair file has written.
create table reparo_transacao (
    numero bigint generated always as identity primary key,
    chaves text[] not null,
    transacoes bigint[] not null default '{}',
    tabelas oid[] not null default '{}',
    apagou_de oid[] not null default '{}',
    colunas text[],
    lida_por text[] not null default '{}',
    criada_em timestamptz not null default clock_timestamp()
);
create table reparo_escrita (
    manipulador text not null,
    chave text not null,
    reparo text not null,
    versao bigint not null,
    resumos jsonb,
    escrita_em timestamptz not null,
    reescrita_por text,
    primary key (manipulador, chave)
);

alter table verificacao add column linhas_ignoradas jsonb;
create index verificacao_reconhecida_idx on verificacao (numero) where estado = 'reconhecida' and removida_em is null;

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/ledger/efeito_aplicado_portao.sql
create or replace function ESQUEMA.efeito_aplicado_portao() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    paradas boolean;
    parada boolean;
    duvida boolean;
    detido boolean;
    reparos boolean;
    passo text;
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.efeito_aplicado'::regclass then
        raise exception 'this function serves efeito_aplicado alone' using errcode = 'insufficient_privilege';
    end if;
    select exists (select from ESQUEMA.efeito_parada),
        exists (select from ESQUEMA.efeito_duvida),
        exists (select from ESQUEMA.reprocessamento r
            where r.id = new.execucao_id and (r.estado in ('pausado', 'cancelado') or r.revertido_em is not null)),
        exists (select from ESQUEMA.efeito_destino d
            where exists (select from ESQUEMA.reparo_valor v where v.destino = d.destino offset 0))
    into paradas, duvida, detido, reparos;
    if not (paradas or duvida or detido or reparos) then
        -- The trigger's condition reads this, and spares the other rows of the statement a third of their cost.
        perform set_config('reprise.portao', new.execucao_id || statement_timestamp()::text, true);
        return new;
    end if;
    parada := paradas and exists (
        select from ESQUEMA.efeito_parada p where p.tipo_efeito = '' or new.tipo_efeito = any(p.nomes));
    if parada or detido then
        -- No call follows from a row that is settled. A reservation whose reply was lost is found, and not abandoned.
        if exists (select from ESQUEMA.efeito_aplicado f
                where f.chave = new.chave and (f.estado <> 'reservado' or f.dono = new.dono)) then
            return new;
        elsif parada then
            raise exception 'an emergency stop holds effects of kind %', quote_literal(new.tipo_efeito)
                using errcode = 'RP012', hint = 'nothing was sent: try again after reprise lift';
        elsif ESQUEMA.efeito_detido(new.execucao_id, new.chave) is not null then
            raise exception 'the apply % is paused, cancelled or reverted', quote_literal(new.execucao_id)
                using errcode = 'RP013';
        end if;
    end if;
    if reparos then
        passo := ESQUEMA.reparo_antecipou(new.evento_id, new.tipo_efeito, new.conteudo);
    end if;
    if passo is not null and ESQUEMA.reparo_retem(new, passo) then
        return null;
    end if;
    if not duvida then
        return new;
    end if;
    -- What is in doubt are the kinds that events want; the replay says which of them a correction belongs to.
    -- An empty type or kind stands for any.
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
    select new.chave, new.evento_id, new.tipo_efeito, 'incerto', d.execucao_id, d.motivo, clock_timestamp()
    from ESQUEMA.evento_arquivado e, ESQUEMA.efeito_duvida d, unnest(d.tipos, d.efeitos) t(tipo, efeito)
    where e.id = new.evento_id and t.tipo in (e.tipo, '')
      and ESQUEMA.efeito_duvida_cobre(d, e.ocorrido_em, e.posicao, e.pedido_id)
      and (t.efeito in (new.tipo_efeito, '') or d.motivo = 'restaurado' and exists ( -- no correction is older than the ledger
          select from ESQUEMA.reprocessamento r where r.id = new.execucao_id
            and new.tipo_efeito in (r.politica -> t.efeito ->> 'Correction', r.politica -> t.efeito ->> 'Retraction')))
    order by d.id limit 1
    on conflict (chave) do nothing; -- what the ledger knows is reserved, or not, as ever
    if found then
        return null;
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.efeito_aplicado_portao() from public;

-- Source: functions/purge/expurga_vestigios.sql
create or replace function ESQUEMA.expurga_vestigios(p_antes timestamptz, p_registro bigint, p_livres text[], p_pedidos text[],
        p_ids text[]) returns jsonb
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan
    set random_page_cost = 1 as $$
declare
    marca jsonb := ESQUEMA.expurgo_marca();
    texto text := marca->>'expurgado';
    cita text := $nome$ESQUEMA.expurgo_cita$nome$;
    faltas text := 'jsonb_array_elements_text(nullif(resumo->''Missing'', ''null'')) with ordinality f(falta, i)';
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
            or lower(faixa) < (select min(posicao) from ESQUEMA.evento_arquivado where posicao >= -1000000000000000)
                and lower(faixa) >= -1000000000000000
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
        ('reparo_valor', 'chave = any($8)', null),
        ('reparo_escrita', 'chave = any($6)', null),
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
            'documento = null, motivo = null'),
        -- Nothing shows whose value an error quotes, so each one goes that has foreign words.
        ('reprocessamento',
            '$1 <> ''{}'' and (' || cita || '(erro, erro_msg) or ' || cita || '(espera, espera_msg) or exists (
                select from ' || faltas || ' where ' || cita || '(falta, resumo_msg->(i::int - 1))))',
            'erro = case when ' || cita || '(erro, erro_msg) then $5 else erro end,
                erro_msg = case when not ' || cita || '(erro, erro_msg) then erro_msg end,
                espera = case when ' || cita || '(espera, espera_msg) then $5 else espera end,
                espera_msg = case when not ' || cita || '(espera, espera_msg) then espera_msg end,
                resumo = coalesce(jsonb_set(resumo, ''{Missing}'', (
                    select jsonb_agg(case when ' || cita || '(falta, resumo_msg->(i::int - 1)) then $5 else falta end order by i)
                    from ' || faltas || ')), resumo),
                resumo_msg = coalesce((
                    select jsonb_agg(case when not ' || cita || '(falta, resumo_msg->(i::int - 1))
                        then resumo_msg->(i::int - 1) end order by i)
                    from ' || faltas || '), resumo_msg)'),
        ('mudanca', '$1 <> ''{}'' and erro not in ('''', $5)', 'erro = $5'),
        ('passada', '$1 <> ''{}'' and ' || cita || '(erro, erro_msg)', 'erro = $5, erro_msg = null'),
        ('ao_vivo', '$1 <> ''{}'' and ' || cita || '(espera, espera_msg)', 'espera = $5, espera_msg = null'),
        ('agenda_disparo',
            '$1 <> ''{}'' and estado = ''falhou'' and ' || cita || '(detalhe, detalhe_msg)', 'detalhe = $5, detalhe_msg = null'),
        ('fonte', '$1 <> ''{}'' and erro <> array[$5, $5]', 'erro = array[$5, $5]')
    ) t(tabela, onde, novo) loop
        execute format(case when p_registro is null then 'with linhas as (select from %1$s where %2$s)'
                when alvo.novo is null then 'with linhas as (delete from %1$s where %2$s returning 1)'
                else 'with linhas as (update %1$s set %3$s where %2$s returning 1)' end || ' select count(*) from linhas',
            $nome$ESQUEMA.$nome$ || alvo.tabela, alvo.onde, alvo.novo)
        into n using p_livres, posicoes_livres, pedidos, marca, texto, p_pedidos, p_ids, chaves, execucoes;
        linhas := linhas || jsonb_build_object(alvo.tabela, n + coalesce((linhas->>alvo.tabela)::bigint, 0));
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

-- Source: functions/repair/efeito_destino_amostra.sql
create or replace function ESQUEMA.efeito_destino_amostra(p_tipo text, p_pedidos text[], p_conteudos text[]) returns void
    language sql security definer set search_path = pg_catalog, pg_temp set jit = off as $$
    with amostra(pedido, conteudo) as (
        select pedido, conteudo::jsonb from unnest(p_pedidos, p_conteudos) desejado(pedido, conteudo)
        union all
        select evento.pedido_id, efeito.conteudo
        from (select evento_id, conteudo from ESQUEMA.efeito_aplicado
                where starts_with(estado, 'concluido') and tipo_efeito = p_tipo and expurgo = ''
                order by atualizado_em desc limit 200) efeito,
            lateral (select pedido_id from ESQUEMA.evento_arquivado where id = efeito.evento_id offset 0) evento
        where efeito.conteudo is not null)
    update ESQUEMA.efeito_destino set comuns = array(
        select v.valor from amostra, ESQUEMA.reparo_valores(amostra.conteudo) v group by v.valor, v.palavra
        having count(distinct pedido) >= 3
            and count(distinct pedido) * case when v.palavra then 5 else 2 end > (select count(distinct pedido) from amostra))
    where tipo_efeito = p_tipo
$$;
revoke execute on function ESQUEMA.efeito_destino_amostra(text, text[], text[]) from public;

-- Source: functions/repair/efeito_destino_anota.sql
create or replace function ESQUEMA.efeito_destino_anota(p_tipos text[], p_destinos text[]) returns setof text
    language sql security definer set search_path = pg_catalog, pg_temp as $$
    insert into ESQUEMA.efeito_destino (tipo_efeito, destino)
    select * from unnest(p_tipos, p_destinos) order by 1, 2 on conflict do nothing;
    select distinct tipo_efeito from ESQUEMA.efeito_destino d
    where tipo_efeito = any(p_tipos) and exists (select from ESQUEMA.reparo_valor v where v.destino = d.destino offset 0);
$$;
revoke execute on function ESQUEMA.efeito_destino_anota(text[], text[]) from public;

-- Source: functions/repair/reparo_anota_chamadas.sql
create or replace function ESQUEMA.reparo_anota_chamadas(p_destino text, p_planejado timestamptz, p_chaves text[],
        p_conteudos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp set jit = off as $$
begin
    perform ESQUEMA.efeito_destino_amostra(tipo_efeito, '{}', '{}')
    from ESQUEMA.efeito_destino where destino = p_destino and comuns is null;
    insert into ESQUEMA.reparo_valor (destino, valor, planejado_em, chave)
    select p_destino, v.valor, p_planejado, passo.chave
    from unnest(p_chaves, p_conteudos) passo(chave, conteudo), ESQUEMA.reparo_valores(passo.conteudo::jsonb) v
    order by 2, 4
    on conflict do nothing;
end
$$;
revoke execute on function ESQUEMA.reparo_anota_chamadas(text, timestamptz, text[], text[]) from public;

-- Source: functions/repair/reparo_anota_transacao.sql
create or replace function ESQUEMA.reparo_anota_transacao(p_chaves text[], p_colunas text[]) returns void
    language plpgsql set search_path = pg_catalog, pg_temp set jit = off as $$
declare
    primeira bigint := pg_current_xact_id()::text::bigint;
    volta constant bigint := 4294967296;
    anotada bigint;
    distancia bigint;
begin
    begin
        insert into ESQUEMA.reparo_transacao (chaves, colunas) values ('{}', p_colunas)
        returning numero, (xmin::text::bigint - primeira % volta + volta) % volta into anotada, distancia;
    exception when unique_violation then
        raise;
    end;
    with trava as materialized (select pid = pg_backend_pid() as minha, relation, mode, transactionid from pg_locks),
        escrita as (select relation from trava where minha and mode = 'RowExclusiveLock' and relation is not null)
    update ESQUEMA.reparo_transacao set chaves = p_chaves, tabelas = array(select relation from escrita),
        apagou_de = array(select relation from escrita where pg_stat_get_xact_tuples_deleted(relation) > 0),
        transacoes = array(
            select n % volta from generate_series(primeira, primeira + distancia) n
            where n % volta >= 3 and pg_xact_status(n::text::xid8) = 'in progress'
            except select transactionid::text::bigint from trava where minha is not true and mode = 'ExclusiveLock')
    where numero = anotada;
end
$$;

-- Source: functions/repair/reparo_antecipou.sql
create or replace function ESQUEMA.reparo_antecipou(p_evento text, p_tipo text, p_conteudo jsonb) returns text
    language plpgsql stable set search_path = pg_catalog, pg_temp set jit = off set enable_seqscan = off as $$
declare
    alvo record;
    valores bigint[];
    palavras bigint[];
    finais bigint[];
    passo text;
begin
    for alvo in
        select d.destino, coalesce(d.comuns, '{}') as comuns, e.pedido_id, e.ocorrido_em
        from ESQUEMA.efeito_destino d, ESQUEMA.evento_arquivado e
        where d.tipo_efeito = p_tipo and e.id = p_evento
            and exists (select from ESQUEMA.reparo_valor v where v.destino = d.destino offset 0)
    loop
        select array_agg(valor) filter (where not palavra), array_agg(valor) filter (where palavra) into valores, palavras
        from ESQUEMA.reparo_valores(p_conteudo) where valor <> all(alvo.comuns);
        valores := coalesce(valores, palavras || array(select valor from ESQUEMA.reparo_valores(to_jsonb(p_evento))))
            || array(select valor from ESQUEMA.reparo_valores(to_jsonb(alvo.pedido_id)));
        -- The row of "order-18" has the id 18, but so do rows of other tables. Two addresses tell them apart.
        finais := array(select valor from ESQUEMA.reparo_valores(to_jsonb(substring(alvo.pedido_id from '[^-_/:]+$'))));
        select v.chave into passo
        from ESQUEMA.reparo_valor v, lateral (select * from ESQUEMA.efeito_aplicado where chave = v.chave offset 0) f
        where v.destino = alvo.destino and v.valor = any(valores || finais) and v.planejado_em >= alvo.ocorrido_em
            and (v.valor = any(valores) or (f.conteudo::text ~ '@' and p_conteudo::text ~ '@') is not true)
            and (f.desfecho in ('aplicado', 'confirmado') or f.estado = 'incerto'
                or (f.estado = 'reservado' and (not f.livre or f.pode_ter_saido)))
        limit 1;
        exit when found;
    end loop;
    return passo;
end
$$;

-- Source: functions/repair/reparo_autor.sql
create or replace function ESQUEMA.reparo_autor(p_manipulador text, p_chave text, p_dobra boolean, p_antes bigint,
        p_antes_estado jsonb, p_antes_versao bigint, p_depois_estado jsonb, p_comparada bigint) returns text
    language sql stable set search_path = pg_catalog, pg_temp as $$
    select reparo from ESQUEMA.reparo_escrita escrita
    where manipulador = p_manipulador and chave = p_chave
        -- Nobody has chosen to take the repair back.
        and not exists (select from ESQUEMA.reprocessamento r
            where r.id = escrita.reescrita_por and r.estado <> 'cancelado' and r.revertido_em is null)
        and (p_dobra or p_comparada <= versao or exists (select from ESQUEMA.evento_arquivado e
            where e.pedido_id = p_chave and e.versao = p_comparada and e.ocorrido_em < escrita.escrita_em))
        and case when resumos is null then p_antes_versao is null
            -- No column shows the repair's value any more. Whoever has overridden the row since has said what is to stay.
            when p_dobra and p_antes_versao > versao then not exists (
                select from ESQUEMA.excecao_valor v join ESQUEMA.excecao x on x.numero = v.excecao
                where v.chave = p_chave and x.manipulador = p_manipulador and x.mudanca is null
                    and escrita.escrita_em < x.vigente_em and x.suspensa_em is null)
            else exists (
                select from jsonb_each(resumos) coluna
                where (coluna.value::bigint = hashtextextended(coalesce(p_antes_estado -> coluna.key, to_jsonb(p_antes))::text, 0)
                        -- A list may still have the repair's child row beside one that was edited.
                        or jsonb_typeof(p_antes_estado -> coluna.key) = 'array')
                    and (p_antes_estado is null or p_antes_estado -> coluna.key is distinct from p_depois_estado -> coluna.key)
                    -- A fold goes on from a value that a person has kept, so the wanted state has it already.
                    and not (p_dobra and exists (
                        select from ESQUEMA.excecao_valor v join ESQUEMA.excecao x on x.numero = v.excecao
                        where v.chave = p_chave and x.manipulador = p_manipulador and v.valores ? coluna.key
                            and x.vigente_em > escrita.escrita_em and x.suspensa_em is null)))
            end
$$;

-- Source: functions/repair/reparo_repetidos.sql
create or replace function ESQUEMA.reparo_repetidos(p_nome text, p_posicoes bigint[], p_tipos text[])
    returns table (posicao bigint, tipo text, anterior text, igual boolean)
    language sql stable set search_path = pg_catalog, pg_temp set jit = off as $$
    with gemeo as materialized (
        select meu.tipo, outro.tipo as anterior, dono.nome, mesma.igual
        from ESQUEMA.reparo este, jsonb_each(este.passos) meu(tipo, fatos),
            ESQUEMA.reparo dono, jsonb_each(dono.passos) outro(tipo, fatos),
            lateral (select outro.fatos -> 'Signatures' ? coalesce(meu.fatos ->> 'Signature', meu.fatos -> 'Signatures' ->> -1)
                as igual) mesma
        where este.nome = p_nome and outro.tipo <> meu.tipo and meu.tipo = any(p_tipos)
            and not meu.fatos @> '{"IsUndo": true}' and not outro.fatos @> '{"IsUndo": true}'
            and (mesma.igual or (dono.nome <> p_nome and outro.fatos -> 'Addresses' ? (meu.fatos ->> 'Address')))
    ), aprovado as materialized (
        -- What another repair's apply has yet to send counts as sent, because nothing else stands between the two.
        select unnest(lista.posicoes) as posicao, lista.tipo_efeito
        from ESQUEMA.reprocessamento r join ESQUEMA.reprocessamento_efeito lista on lista.execucao_id = r.simulacao_id
        where r.modo = 'aplicar' and r.estado in ('enfileirado', 'executando', 'pausado') and lista.destino = 'applied'
            and (r.manipulador, lista.tipo_efeito) in (select nome, anterior from gemeo where nome <> p_nome))
    select distinct pedido.posicao, gemeo.tipo, gemeo.anterior, gemeo.igual
    -- Most repairs have no twin, and the planner would read each of their rows before it noticed.
    from gemeo join (
        select * from unnest(p_posicoes, p_tipos) where exists (select from gemeo) offset 0) pedido(posicao, tipo) on pedido.tipo = gemeo.tipo
    cross join lateral (select pedido_id from ESQUEMA.evento_arquivado e where e.posicao = pedido.posicao offset 0) meu
    cross join lateral (
        -- Odd versions are the row or group itself, and even ones its undo.
        select * from ESQUEMA.evento_arquivado e
        where e.pedido_id = gemeo.nome || substr(meu.pedido_id, length(p_nome) + 1) and e.versao % 2 = 1
            and (gemeo.nome <> p_nome or e.posicao = pedido.posicao) offset 0) outro
    left join lateral (
        select * from ESQUEMA.efeito_aplicado f where f.chave = outro.id || ':' || gemeo.anterior offset 0) efeito on true
    where case when efeito.chave is not null
            then efeito.desfecho in ('aplicado', 'confirmado') or efeito.estado = 'incerto'
                or (efeito.estado = 'reservado' and (not efeito.livre or efeito.pode_ter_saido))
            -- After a restore, the ledger gets the effect only when its own repair runs again.
            else gemeo.nome <> p_nome and outro.payload <> '{}' and exists (
                select from ESQUEMA.efeito_duvida d
                where d.motivo = 'restaurado' and gemeo.anterior = any(d.efeitos)
                    and ESQUEMA.efeito_duvida_cobre(d, outro.ocorrido_em, outro.posicao, outro.pedido_id))
            end
        and not ESQUEMA.reparo_desfeito(outro.id, gemeo.anterior)
        or (efeito.desfecho is null and (outro.posicao, gemeo.anterior) in (select * from aprovado))
$$;

-- Source: functions/repair/reparo_retem.sql
create or replace function ESQUEMA.reparo_retem(p_novo record, p_passo text) returns boolean
    language plpgsql set search_path = pg_catalog, pg_temp as $$
declare
    razao text := 'reparo/' || split_part(substring(p_passo from '[^:]*$'), '.', 1);
begin
    if exists (select from ESQUEMA.efeito_revisao r
            where r.chave = p_novo.chave and r.decisao = 'reenviar' and starts_with(r.motivo_antes, 'reparo/')) then
        return false;
    end if;
    insert into ESQUEMA.efeito_aplicado as f (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate,
        conteudo, conteudo_hash, contexto)
    values (p_novo.chave, p_novo.evento_id, p_novo.tipo_efeito, 'incerto', p_novo.execucao_id, razao, clock_timestamp(),
        p_novo.conteudo, p_novo.conteudo_hash, p_novo.contexto)
    on conflict (chave) do update
    set estado = 'incerto', dono = null, livre = false, reenvio = false, motivo = razao, atualizado_em = clock_timestamp(),
        quarentena_ate = case when f.pode_ter_saido then f.quarentena_ate else clock_timestamp() end
    where f.estado = 'reservado' and (f.livre or f.reservada_ate < clock_timestamp());
    if found then
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        values (p_novo.chave, p_novo.execucao_id, 'enviado-por-reparo', p_passo);
    end if;
    return found;
end
$$;
revoke execute on function ESQUEMA.reparo_retem(record, text) from public;

-- Source: functions/repair/reparo_valores.sql
create or replace function ESQUEMA.reparo_valores(p_conteudo jsonb) returns table (valor bigint, palavra boolean)
    language sql immutable set search_path = pg_catalog, pg_temp as $$
    with recursive membro(nome, dado) as (
        select '', p_conteudo
        union all
        select filho.* from membro, lateral (
            select key, value from jsonb_each(case when jsonb_typeof(dado) = 'object' then dado end)
            union all
            select nome, value from jsonb_array_elements(case when jsonb_typeof(dado) = 'array' then dado end)) filho
    ), folha as (
        select '_' || lower(regexp_replace(nome, '([a-z])([A-Z])', '\1_\2', 'g')) || '_' as nome,
            lower(btrim(dado #>> '{}')) as texto
        from membro where jsonb_typeof(dado) in ('string', 'number'))
    select hashtextextended(case
            -- An address may have a name around it, and a telephone number its punctuation.
            when texto ~ '<[^<>]+@[^<>]+>$' then substring(texto from '<([^<>]+)>$')
            when texto ~ '^\+?[0-9 ().-]{9,}$' then regexp_replace(texto, '[^0-9]', '', 'g')
            else texto end, 0),
        bool_and(texto !~ '@|^[^ ]*[0-9][^ ]*$|^\+?[0-9 ().-]+$' and nome !~ ('^__$|_(account|cliente|conta|customer|'
            'destinatario|ids?|key|login|order|para|pedido|recipient|ref|seller|to|user|usuario|vendedor)_'))
    from folha
    where texto <> '' and texto !~ '^-?[0-9]+\.[0-9]+$' and texto !~ '^[0-9]{4}-[0-9]{2}-[0-9]{2}([t ]|$)'
        and nome !~ '^_(currency|from|lang|language|locale|modelo|moeda|remetente|reply_to|sender|template|template_id)_$'
        and not (texto ~ '^-?[0-9]+$' and nome !~ '_ids?_' and nome ~ ('_(amount|balance|cents|centavos|comissao|'
            'commission|count|days|dias|discount|fee|percent|points|pontos|preco|price|qty|quantidade|quantity|rate|'
            'saldo|sum|tax|total|valor|versao|version)_'))
    group by 1
$$;

-- Source: functions/replay/mudanca_decide.sql
create or replace function ESQUEMA.mudanca_decide() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    aceita boolean;
    acrescidos jsonb;
    so_confia boolean;
    aceitavel boolean;
    decidivel boolean;
begin
    if tg_relid <> 'ESQUEMA.mudanca'::regclass then
        raise exception 'this function serves mudanca alone' using errcode = 'insufficient_privilege';
    end if;
    if tg_op = 'INSERT' then
        raise exception 'a new change of code has no decision' using errcode = 'insufficient_privilege';
    end if;
    aceita := (new.aceito, new.aceito_ate, new.aceita_em) is distinct from (old.aceito, old.aceito_ate, old.aceita_em);
    acrescidos := (
        select jsonb_object_agg(tipo, nomes) from (
            select tipo, jsonb_agg(nome) as nomes from jsonb_each(new.aceito) m(tipo, lista), jsonb_array_elements_text(lista) nome
            where (old.aceito->tipo ? nome) is not true group by tipo) m);
    if new.manipulador <> old.manipulador
            or aceita and old.aceito is not null and (acrescidos is null or not new.aceito @> old.aceito) then
        raise exception 'what was accepted of change % does not change', old.numero using errcode = 'insufficient_privilege';
    end if;
    so_confia := old.duvidosa and new.confiada and not old.confiada;
    -- A deploy that is harmless to the compared days may have changed a column, in which older rows then differ.
    aceitavel := old.estado = 'aberta' or (old.estado = 'igual' and old.restante->'Members'->0 is not null)
        -- A finding that was put off is undecided while its code is in doubt.
        or (old.estado = 'reconhecida' and old.duvidosa);
    decidivel := case when aceita then aceitavel else old.estado in ('aberta', 'falhou', 'comparando') or so_confia end;
    if not decidivel or old.substituida_em is not null then
        raise exception 'change % has no open finding', old.numero using errcode = 'check_violation';
    end if;
    new.decidida_por := session_user;
    new.decidida_em := clock_timestamp();
    if aceita then
        new.aceita_em := new.decidida_em;
        new.aceito_ate := (select coalesce(max(posicao), 0) from ESQUEMA.evento_arquivado);
        insert into ESQUEMA.excecao (manipulador, mudanca, membros, ate, alcancado, nota, decidida_em, vigente_em)
        values (old.manipulador, old.numero, coalesce(acrescidos, '{}'), new.aceito_ate,
            (select ultima_posicao from ESQUEMA.reprocessamento_checkpoint
                where execucao_id = case old.manipulador when 'comissao' then 'ao-vivo' else 'ao-vivo/' || old.manipulador end),
            new.nota, new.aceita_em, new.aceita_em);
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta('change-' || old.numero, 'reconhecer',
        coalesce(current_setting('reprise.origem', true), ''), new.nota, false, old.estado,
        jsonb_strip_nulls(jsonb_build_object('handler', old.manipulador, 'found', old.restante - '{Examples,Hours}'::text[],
            'accepted', case when aceita then new.aceito end, 'up_to', case when aceita then new.aceito_ate end,
            'trusted', case when new.confiada then true end))::text,
        old.vista_em);
    return new;
end
$$;
revoke execute on function ESQUEMA.mudanca_decide() from public;

reset check_function_bodies;
-- End of the copies.

-- Whoever works with repairs, or sends, may go on without a new run of reprise roles.
do $$
declare
    direito record;
begin
    for direito in
        with tabela as (
            select a.privilege_type, a.grantee from pg_class c, aclexplode(c.relacl) a
            where c.oid = 'reprocessamento_efeito'::regclass and a.grantee <> c.relowner
        ), remetente as (
            select a.grantee from pg_class c, aclexplode(c.relacl) a
            where c.oid = 'efeito_aplicado'::regclass and a.grantee <> c.relowner and a.privilege_type = 'INSERT')
        select privilege_type as nome, 'reparo_transacao, reparo_escrita' as objetos, grantee from tabela
        where privilege_type in ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
        union all
        select 'select', 'efeito_destino, reparo_valor', grantee from tabela where privilege_type = 'SELECT'
        union all
        select 'execute', 'function efeito_destino_anota, efeito_destino_amostra', grantee
        from (select grantee from tabela where privilege_type = 'INSERT' union select grantee from remetente) quem
        union all
        select 'execute', 'function reparo_anota_chamadas', grantee
        from (select grantee from tabela where privilege_type = 'INSERT' intersect select grantee from remetente) quem
    loop
        execute format('grant %s on %s to %s', direito.nome, direito.objetos,
            case when direito.grantee = 0 then 'public' else quote_ident(pg_get_userbyid(direito.grantee)) end);
    end loop;
end
$$;
