-- What a person decided about results is stored as values: an accepted change (mudanca is set), or an override of keys.
create table excecao (
    numero       bigint generated always as identity primary key,
    manipulador  text not null,
    mudanca      bigint references mudanca,
    membros      jsonb,
    ate          bigint,
    alcancado    bigint,
    nota         text not null check (nota ~ '\S'),
    decidida_por text not null default session_user,
    decidida_em  timestamptz not null default clock_timestamp(),
    aprovada_por text,
    vigente_em   timestamptz,
    guardada_em  timestamptz,
    suspensa_por text,
    suspensa_em  timestamptz
);

-- Only functions write here. A foreign key would cost a look-up for each row of a team's table.
create table excecao_valor (
    chave         text not null,
    excecao       bigint not null,
    versao        bigint not null,
    valores       jsonb not null,
    efeitos       jsonb,
    regravado_por text,
    primary key (chave, excecao)
);
create index excecao_valor_fixado_idx on excecao_valor (excecao) where efeitos is not null;

-- A migration does not know the team's tables. A runner stores the values of these acceptances, and until then they are
-- read from the rows as they stand.
insert into excecao (manipulador, mudanca, membros, ate, nota, decidida_por, decidida_em, vigente_em)
select manipulador, numero, aceito, aceito_ate, nota, decidida_por, aceita_em, aceita_em
from mudanca where aceito is not null order by numero;

alter table mudanca
    add column confiada boolean not null default false,
    add column dados boolean not null default false,
    add column tipos text[],
    add column maquinas text[] not null default '{}';
alter table mudanca_dia add column entradas bigint, add column membros jsonb;
alter table verificacao add column tipos jsonb,
    -- Since when it has wrong values that came after its simulation, which does not list them.
    add column sem_lista_em timestamptz;

alter table efeito_revisao drop constraint efeito_revisao_decisao_check,
    add constraint efeito_revisao_decisao_check check (decisao in (
        'confirmar', 'reenviar', 'descartar', 'pedir-confirmar', 'pedir-reenviar', 'pedir-descartar', 'recusar', 'aprovar',
        'limitar', 'ligar', 'desligar', 'recuperar', 'nada-perdido', 'expurgar', 'semear', 'desfazer', 'reverter',
        'informar-recibo', 'reconhecer', 'parar', 'suspender-parada', 'esquecer', 'iniciar-reversao', 'pedir-fixar',
        'fixar', 'soltar'));

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/override/excecao_decide.sql
create or replace function ESQUEMA.excecao_decide(p_numero bigint, p_aprova boolean, p_nota text, p_origem text)
    returns text language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    vista ESQUEMA.excecao;
begin
    select * into vista from ESQUEMA.excecao where numero = p_numero and mudanca is null for no key update;
    if not found then
        return 'desconhecida';
    elsif vista.suspensa_em is not null then
        return 'suspensa';
    elsif not p_aprova then
        update ESQUEMA.excecao set suspensa_por = session_user, suspensa_em = clock_timestamp() where numero = p_numero;
    elsif vista.vigente_em is not null then
        return 'vigente';
    elsif vista.decidida_por = session_user then
        return 'mesma-pessoa';
    else
        update ESQUEMA.excecao set aprovada_por = session_user, vigente_em = clock_timestamp() where numero = p_numero;
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta('override-' || p_numero, case when p_aprova then 'fixar' else 'soltar' end,
        p_origem, coalesce(nullif(p_nota, ''), vista.nota), false, '', null, vista.decidida_em);
    return 'feito';
end
$$;
revoke execute on function ESQUEMA.excecao_decide(bigint, boolean, text, text) from public;

-- Source: functions/override/excecao_guarda.sql
create or replace function ESQUEMA.excecao_guarda(p_numero bigint, p_chaves text[], p_versoes bigint[], p_linhas jsonb[], p_ultima boolean)
    returns boolean language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    aceitas jsonb;
    outras text[];
begin
    select coalesce(membros->'', '[]') into aceitas from ESQUEMA.excecao
    where numero = p_numero and guardada_em is null for no key update;
    if not found then
        return false;
    end if;
    outras := array(select coluna from jsonb_object_keys(p_linhas[1]) coluna where not aceitas ?| array[coluna, '*']);
    insert into ESQUEMA.excecao_valor (chave, excecao, versao, valores)
    select chave, p_numero, versao, linha - outras from unnest(p_chaves, p_versoes, p_linhas) u(chave, versao, linha);
    if p_ultima then
        update ESQUEMA.excecao set guardada_em = clock_timestamp() where numero = p_numero;
    end if;
    return true;
end
$$;
revoke execute on function ESQUEMA.excecao_guarda(bigint, text[], bigint[], jsonb[], boolean) from public;

-- Source: functions/override/excecao_registra.sql
create or replace function ESQUEMA.excecao_registra(p_manipulador text, p_linhas jsonb, p_nota text, p_origem text, p_a_dois boolean)
    returns bigint language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    espera boolean := p_a_dois or exists (select from ESQUEMA.quatro_olhos where acao = 'aplicar');
    nova ESQUEMA.excecao;
    chaves bigint;
begin
    insert into ESQUEMA.excecao (manipulador, nota, vigente_em, guardada_em)
    values (p_manipulador, p_nota, case when not espera then clock_timestamp() end, clock_timestamp())
    returning * into nova;
    insert into ESQUEMA.excecao_valor (chave, excecao, versao, valores, efeitos)
    select linha->>'Key', nova.numero, (linha->>'Version')::bigint, linha->'Values', coalesce(linha->'Effects', '{}')
    from jsonb_array_elements(p_linhas) linha;
    get diagnostics chaves = row_count;
    -- The chain is never purged, so it holds neither keys nor values.
    perform ESQUEMA.efeito_revisao_acrescenta('override-' || nova.numero, case when espera then 'pedir-fixar' else 'fixar' end,
        p_origem, p_nota, false, '', jsonb_build_object('handler', p_manipulador, 'keys', chaves)::text, nova.decidida_em);
    return nova.numero;
end
$$;
revoke execute on function ESQUEMA.excecao_registra(text, jsonb, text, text, boolean) from public;

-- Source: functions/override/excecao_regrava.sql
create or replace function ESQUEMA.excecao_regrava() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then
        raise exception 'this function serves reprocessamento alone' using errcode = 'insufficient_privilege';
    end if;
    if new.revertido_em is not null then
        update ESQUEMA.excecao_valor set regravado_por = null where regravado_por = new.id;
        return null;
    end if;
    update ESQUEMA.excecao_valor v set regravado_por = new.id
    from ESQUEMA.excecao e
    where e.numero = v.excecao and e.manipulador = new.manipulador and e.mudanca is not null
        and e.vigente_em < new.iniciado_em and v.regravado_por is null
        and v.chave in (
            select pedido_id from ESQUEMA.reprocessamento_diff where execucao_id = new.id
            union all
            select a.pedido_id from ESQUEMA.evento_arquivado a
            where new.estado in ('concluido', 'parcial') and a.posicao >= lower(new.faixa) and a.posicao < upper(new.faixa)
                and a.ocorrido_em <@ tstzrange(new.janela_de, new.janela_ate)
                and (new.tipos = '{}' or a.tipo = any(new.tipos)) and (new.pedidos = '{}' or a.pedido_id = any(new.pedidos))
                and not exists (select from ESQUEMA.evento_arquivado b where b.pedido_id = a.pedido_id and b.versao > a.versao));
    return null;
end
$$;
revoke execute on function ESQUEMA.excecao_regrava() from public;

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

-- Source: functions/replay/mudanca_decide.sql
create or replace function ESQUEMA.mudanca_decide() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    aceita boolean;
    acrescidos jsonb;
    so_confia boolean;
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
    if old.estado not in ('aberta', 'falhou', 'comparando') and not so_confia or aceita and old.estado <> 'aberta'
            or old.substituida_em is not null then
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

create or replace trigger mudanca_decide before update on mudanca for each row
    when ((new.manipulador, new.aceito, new.aceito_ate, new.aceita_em, new.decidida_por, new.decidida_em, new.nota, new.confiada)
            is distinct from (old.manipulador, old.aceito, old.aceito_ate, old.aceita_em, old.decidida_por, old.decidida_em, old.nota, old.confiada)
        or new.estado = 'reconhecida' and old.estado <> 'reconhecida')
    execute function mudanca_decide();
create trigger mudanca_nova_confiada before insert on mudanca for each row
    when (new.confiada) execute function mudanca_decide();

create trigger excecao_regrava after update on reprocessamento for each row
    when (new.reescreve and new.modo = 'aplicar'
        and (new.terminado_em, new.revertido_em) is distinct from (old.terminado_em, old.revertido_em))
    execute function excecao_regrava();

-- Roles that read states read the decided values too. Those that approve replays may decide them.
do $$
declare
    direito record;
begin
    for direito in
        select distinct a.privilege_type as nome,
            case when a.grantee = 0 then 'public' else quote_ident(pg_get_userbyid(a.grantee)) end as quem
        from pg_class c, aclexplode(c.relacl) a
        where c.oid in ('estado_apagado'::regclass, 'reprocessamento_checkpoint'::regclass, 'mudanca'::regclass)
                and a.privilege_type = 'SELECT'
            or c.oid = 'reprocessamento'::regclass and a.privilege_type = 'INSERT' and a.grantee <> 0
    loop
        if direito.nome = 'SELECT' then
            execute format('grant select on excecao, excecao_valor to %s', direito.quem);
        else
            execute format('grant execute on function excecao_registra(text, jsonb, text, text, boolean),
                excecao_decide(bigint, boolean, text, text), excecao_guarda(bigint, text[], bigint[], jsonb[], boolean) to %s',
                direito.quem);
        end if;
    end loop;
end
$$;
