-- The second step of an erasure: removes what was made of the events p_livres, which nothing needs, and the rejected
-- messages of the orders and events that were asked for. It also removes stored errors. It returns the rows by table.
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
