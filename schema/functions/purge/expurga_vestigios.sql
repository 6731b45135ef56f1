-- The second step of an erasure: removes what was made of the events p_livres, which nothing needs, and the rejected
-- messages of the orders and events that were asked for. It returns the rows by table. The ledger has no index by
-- event, so it is read whole.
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
        into n using p_livres, posicoes_livres, pedidos, marca, texto, p_pedidos, p_ids;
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
