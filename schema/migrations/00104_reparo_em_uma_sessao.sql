-- A rule under which two people each agree to the plan of a repair file.
alter table quatro_olhos drop constraint quatro_olhos_acao_check,
    add constraint quatro_olhos_acao_check check (acao in ('aplicar', 'reenviar', 'forcar', 'reparar'));

alter table efeito_revisao drop constraint efeito_revisao_decisao_check,
    add constraint efeito_revisao_decisao_check check (decisao in (
        'confirmar', 'reenviar', 'descartar', 'pedir-confirmar', 'pedir-reenviar', 'pedir-descartar', 'recusar', 'aprovar',
        'limitar', 'ligar', 'desligar', 'recuperar', 'nada-perdido', 'expurgar', 'semear', 'desfazer', 'reverter',
        'informar-recibo', 'reconhecer', 'parar', 'suspender-parada', 'esquecer', 'iniciar-reversao', 'pedir-fixar',
        'fixar', 'soltar', 'concordar', 'liberar-reparo', 'retirar-semeadura'));

-- What a person has answered when approving a plan, so that a later run does not ask again.
alter table reparo_plano add column respostas text[] not null default '{}';

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/ledger/efeito_aplicado_apagada.sql
create or replace function ESQUEMA.efeito_aplicado_apagada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    -- The trigger efeito_aplicado_lembrado judges the row of a seed that is taken back.
    if old.estado <> 'reservado' and starts_with(old.execucao_id, 'semeadura/') and current_user = (
            select pg_get_userbyid(proowner) from pg_proc where oid = 'ESQUEMA.semeadura_desfaz(text,text)'::regprocedure) then
        if ESQUEMA.semeadura_retirada(old.execucao_id) then
            return old;
        end if;
    end if;
    if old.livre and not old.pode_ter_saido and not old.reenvio and current_user = (
            select pg_get_userbyid(proowner) from pg_proc
            where oid = 'ESQUEMA.efeito_retira(text,text[],text[])'::regprocedure) then
        if (select o.tipo from ESQUEMA.efeito_ocorrencia o where o.chave = old.chave order by o.id desc limit 1) = 'retirada' then
            return old;
        end if;
    end if;
    if old.dono is null and old.estado = 'reservado' then
        update ESQUEMA.efeito_aplicado
        set livre = true, atualizado_em = least(atualizado_em, clock_timestamp() - interval '6 minutes')
        where chave = old.chave;
    end if;
    return null;
end
$$;

-- Source: functions/ledger/efeito_aplicado_desfeito.sql
create or replace function ESQUEMA.efeito_aplicado_desfeito() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if old.estado = 'concluido' and old.desfecho = 'aplicado' and new.motivo = 'exportacao-retirada' then
        if current_user = (select pg_get_userbyid(proowner) from pg_proc
                where oid = 'ESQUEMA.semeadura_desfaz(text,text)'::regprocedure) then
            if exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = old.chave and o.tipo = 'semeadura'
                    and ESQUEMA.semeadura_retirada(replace(o.detalhe, 'it went out: record ', 'semeadura/'))) then
                return new;
            end if;
        end if;
        raise exception 'what an export has settled is taken back by semeadura_desfaz alone (%)', quote_literal(old.chave)
            using errcode = 'insufficient_privilege';
    end if;
    if old.estado = 'concluido' and new.motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido') then
        if exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = old.chave and o.tipo = 'falhou-depois')
           and current_user = (select pg_get_userbyid(proowner) from pg_proc
                               where oid = 'ESQUEMA.semeadura_reabre(bigint,json,jsonb)'::regprocedure) then
            return new;
        end if;
        raise exception 'what is done is called failed by semeadura_reabre alone (%)', quote_literal(old.chave)
            using errcode = 'insufficient_privilege';
    end if;
    if (old.estado = 'concluido' and old.desfecho in ('confirmado', 'descartado') and new.motivo is not null) is not true then
        return new;
    end if;
    if current_user = (select pg_get_userbyid(proowner) from pg_proc
                       where oid = 'ESQUEMA.efeito_desfaz(bigint,text,text)'::regprocedure)
       and exists (select from ESQUEMA.efeito_revisao r
                   where r.chave = old.chave and r.versao_vista = old.atualizado_em and r.decisao = 'desfazer') then
        return new;
    end if;
    raise exception 'what a person settled is taken back by efeito_desfaz alone (%)', quote_literal(old.chave)
        using errcode = 'insufficient_privilege';
end
$$;

-- Source: functions/ledger/efeito_aplicado_lembrado.sql
create or replace function ESQUEMA.efeito_aplicado_lembrado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if tg_op = 'DELETE' and starts_with(old.execucao_id, 'semeadura/') and current_user = (
            select pg_get_userbyid(proowner) from pg_proc where oid = 'ESQUEMA.semeadura_desfaz(text,text)'::regprocedure) then
        if ESQUEMA.semeadura_retirada(old.execucao_id) then
            return old;
        end if;
    end if;
    raise exception 'the row of % is never deleted: the effect is %', quote_literal(old.chave), old.estado
        using errcode = 'insufficient_privilege';
end
$$;

-- Source: functions/ledger/efeito_aplicado_tardia.sql
create or replace function ESQUEMA.efeito_aplicado_tardia() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from to_regclass('ESQUEMA.efeito_aplicado') then
        raise exception 'this function serves % alone', 'ESQUEMA.efeito_aplicado' using errcode = 'insufficient_privilege';
    end if;
    if not (old.estado = 'concluido' and (new.motivo is null or (old.desfecho in ('confirmado', 'descartado')) is not true)
            or old.dono is not null and new.estado = 'incerto' and new.motivo is null) then
        return new;
    end if;
    if old.desfecho = 'recusado' and (new.reenvio and not old.reenvio or new.estado = 'incerto' and new.motivo = 'restaurado') then
        return new;
    end if;
    -- The trigger efeito_aplicado_desfeito has checked who says so.
    if new.estado = 'incerto' and new.motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido') then
        return new;
    end if;
    if new.estado = 'incerto' and old.desfecho = 'aplicado' and new.motivo = 'exportacao-retirada' then
        return new;
    end if;
    insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe)
    values (old.chave, old.execucao_id, old.dono, 'resposta-tardia',
            format('%s asked for by a former owner, ignored: the effect is %s', new.estado, old.estado));
    return null;
end
$$;
revoke execute on function ESQUEMA.efeito_aplicado_tardia() from public;

-- Source: functions/repair/reparo_a_dois.sql
create or replace function ESQUEMA.reparo_a_dois(r ESQUEMA.reprocessamento) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select r.modo = 'aplicar' and (r.posicao_ate < 0) is true
        and exists (select from ESQUEMA.quatro_olhos where acao = 'reparar')
$$;

-- Source: functions/repair/reparo_acordos.sql
create or replace function ESQUEMA.reparo_acordos(p_simulacao text) returns table (revisor text, canario bigint)
    language sql stable set search_path = pg_catalog, pg_temp set jit = off as $$
    with cobrem as materialized (
        select plano.id, ESQUEMA.reparo_plano_resumo(plano) as resumo
        from ESQUEMA.reprocessamento simulacao
            join ESQUEMA.reparo dele on dele.nome = simulacao.manipulador
            join ESQUEMA.reprocessamento plano on plano.manipulador = simulacao.manipulador
        where simulacao.id = p_simulacao and not simulacao.sem_lista and case
            when plano.modo <> 'simular' or not exists (
                select from ESQUEMA.efeito_revisao r where r.chave = plano.id and r.decisao = 'concordar') then false
            when (plano.significado, plano.politica) is distinct from (simulacao.significado, simulacao.politica) then false
            when (select funcoes from ESQUEMA.reparo_plano where simulacao_id = plano.id)
                is distinct from (select funcoes from ESQUEMA.reparo_plano where simulacao_id = simulacao.id) then false
            when plano.tipos = simulacao.tipos then not exists (
                select lista.tipo_efeito, passo.posicao, passo.conteudo
                from ESQUEMA.reprocessamento_efeito lista, unnest(lista.posicoes, lista.conteudos) passo(posicao, conteudo)
                where lista.execucao_id = simulacao.id and lista.destino = 'applied'
                except
                select lista.tipo_efeito, passo.posicao, passo.conteudo
                from ESQUEMA.reprocessamento_efeito lista, unnest(lista.posicoes, lista.conteudos) passo(posicao, conteudo)
                where lista.execucao_id = plano.id and lista.destino = 'applied')
            else plano.tipos = array[dele.nome || '.rows'] and simulacao.tipos = array[dele.nome || '.groups']
                and coalesce(plano.pedidos, '{}') = '{}'
                and plano.criado_em > greatest((dele.listas #>> '{rows,GrownAt}')::timestamptz,
                    (dele.listas #>> '{rows,MendedAt}')::timestamptz, (dele.listas #>> '{groups,MendedAt}')::timestamptz)
                and not exists (select from ESQUEMA.reprocessamento desfaz
                    where desfaz.manipulador = dele.nome and desfaz.modo = 'aplicar' and desfaz.criado_em > plano.criado_em
                        and desfaz.tipos && array[dele.nome || '.undo', dele.nome || '.undo-groups'])
            end)
    select distinct on (acordo.revisor) acordo.revisor, acordo.motivo_antes::bigint
    from cobrem join ESQUEMA.efeito_revisao acordo on acordo.chave = cobrem.id
    where acordo.decisao = 'concordar' and acordo.nota = cobrem.resumo
    order by acordo.revisor, acordo.id desc
$$;

-- Source: functions/repair/reparo_concorda.sql
create or replace function ESQUEMA.reparo_concorda(p_plano text, p_canario bigint, p_origem text) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    plano ESQUEMA.reprocessamento;
begin
    select * into plano from ESQUEMA.reprocessamento r
    where r.id = p_plano and r.modo = 'simular' and r.estado in ('concluido', 'parcial') and r.posicao_ate < 0;
    if not found or (p_canario >= 0) is not true then
        raise exception '% is no finished plan of a repair file, or its canary is no number of rows', quote_literal(p_plano)
            using errcode = 'invalid_parameter_value';
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(plano.id, 'concordar', coalesce(p_origem, ''), ESQUEMA.reparo_plano_resumo(plano),
        false, plano.estado, p_canario::text, plano.criado_em);
end
$$;
revoke execute on function ESQUEMA.reparo_concorda(text, bigint, text) from public;

-- Source: functions/repair/reparo_libera.sql
create or replace function ESQUEMA.reparo_libera(r ESQUEMA.reprocessamento, p_origem text) returns void language plpgsql
    set search_path = pg_catalog, pg_temp set jit = off as $$
declare
    revisores text[];
    menor_canario bigint;
    linhas bigint;
begin
    select array_agg(acordo.revisor order by acordo.revisor), min(acordo.canario) filter (where acordo.canario > 0)
    into revisores, menor_canario from ESQUEMA.reparo_acordos(r.simulacao_id) acordo;
    if (cardinality(revisores) >= 2) is not true then
        raise exception 'two people have not agreed to the plan of %', quote_literal(r.id)
            using errcode = 'RP001', hint = 'each of two roles runs reprise repair, and says yes';
    end if;
    select count(distinct passo.posicao) into linhas
    from ESQUEMA.reprocessamento_efeito lista, unnest(lista.posicoes) passo(posicao)
    where lista.execucao_id = r.simulacao_id and lista.destino = 'applied' and passo.posicao <> all(array(
        select evento.posicao from ESQUEMA.evento_arquivado evento where evento.pedido_id = any(r.pedidos_excluidos)));
    if linhas > menor_canario and not exists (
        select from ESQUEMA.reprocessamento canario, lateral (
            select bool_or(efeito.desfecho in ('aplicado', 'confirmado')) as enviou,
                bool_or(efeito.estado = 'incerto' or efeito.desfecho = 'recusado') as falhou
            from ESQUEMA.evento_arquivado evento, jsonb_object_keys(canario.politica) tipo(nome), lateral (
                select * from ESQUEMA.efeito_aplicado where chave = evento.id || ':' || tipo.nome offset 0) efeito
            where evento.pedido_id = any(canario.pedidos) and evento.posicao between canario.posicao_de and canario.posicao_ate
        ) passos
        where canario.manipulador = r.manipulador and canario.modo = 'aplicar' and canario.terminado_em is not null
            and (canario.tipos, canario.significado) = (r.tipos, r.significado) and passos.enviou and passos.falhou is not true)
    then
        raise exception 'one of the two people has asked for a canary before %, and none has gone well', quote_literal(r.id)
            using errcode = 'RP001', hint = 'reprise repair sends the canary first, unless both agree with --canary 0';
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(r.id, 'liberar-reparo', p_origem,
        encode(ESQUEMA.reprocessamento_resumo(jsonb_populate_record(r, '{"limites": {}}')), 'hex'), false, r.estado,
        to_jsonb(revisores)::text, r.criado_em);
end
$$;
revoke execute on function ESQUEMA.reparo_libera(ESQUEMA.reprocessamento, text) from public;

-- Source: functions/repair/reparo_plano_resumo.sql
create or replace function ESQUEMA.reparo_plano_resumo(p_plano ESQUEMA.reprocessamento) returns text language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select encode(sha256(ESQUEMA.reprocessamento_resumo(p_plano) || convert_to(jsonb_build_array(
        (select mostrado.funcoes from ESQUEMA.reparo_plano mostrado where mostrado.simulacao_id = p_plano.id),
        array(select sha256(convert_to(concat(lista.tipo_efeito, lista.posicoes, lista.conteudos), 'UTF8'))
            from ESQUEMA.reprocessamento_efeito lista
            where lista.execucao_id = p_plano.id and lista.destino = 'applied' order by 1),
        array(select linha.posicao from ESQUEMA.reparo_linha linha
            where linha.posicao between p_plano.posicao_de and p_plano.posicao_ate and linha.refaz order by 1)
    )::text, 'UTF8')), 'hex')
$$;

-- Source: functions/replay/reprocessamento_liberado.sql
create or replace function ESQUEMA.reprocessamento_liberado(r ESQUEMA.reprocessamento) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select case when ESQUEMA.reparo_a_dois(r) then exists (
        select from ESQUEMA.efeito_revisao a where a.chave = r.id and a.decisao = 'liberar-reparo'
            and a.nota = encode(ESQUEMA.reprocessamento_resumo(jsonb_populate_record(r, '{"limites": {}}')), 'hex'))
    else r.modo <> 'aplicar'
        or not exists (select from ESQUEMA.quatro_olhos where acao = 'aplicar')
        or (select (array_agg(a.nota order by a.id desc))[1] from ESQUEMA.efeito_revisao a
            where a.chave = r.id and a.decisao = 'aprovar' and a.revisor <> r.pedido_por
           ) is not distinct from encode(ESQUEMA.reprocessamento_resumo(r), 'hex')
    end
$$;

-- Source: functions/replay/reprocessamento_registra.sql
create or replace function ESQUEMA.reprocessamento_registra() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    origem text := coalesce(current_setting('reprise.origem', true), '');
begin
    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then
        raise exception 'this function serves reprocessamento alone' using errcode = 'insufficient_privilege';
    end if;
    if tg_op = 'UPDATE' then
        perform ESQUEMA.efeito_revisao_acrescenta(new.id, 'limitar', origem, new.limites::text, false, old.estado, old.limites::text,
            old.atualizado_em);
        return null;
    end if;
    if new.simulacao_id is not null then
        perform ESQUEMA.efeito_revisao_acrescenta(new.id, 'aprovar', origem, encode(ESQUEMA.reprocessamento_resumo(new), 'hex'), false,
            new.estado, new.simulacao_id, new.criado_em);
    end if;
    if ESQUEMA.reparo_a_dois(new) then
        perform ESQUEMA.reparo_libera(new, origem);
    end if;
    if not ESQUEMA.reprocessamento_liberado(new) then
        raise exception 'the apply % is not approved by a second person', quote_literal(new.id)
            using errcode = 'RP001', hint = 'queue a simulation, and let another role approve it';
    end if;
    return null;
end
$$;
revoke execute on function ESQUEMA.reprocessamento_registra() from public;

-- Source: functions/seed/semeadura_desfaz.sql
create or replace function ESQUEMA.semeadura_desfaz(p_reparo text, p_origem text) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp set jit = off as $$
declare
    dele ESQUEMA.reparo;
    registros bigint[];
    registro bigint;
    desde timestamptz;
    chaves text[];
    ultima_tentativa timestamptz;
    esquecidos bigint;
    reabertos bigint;
begin
    select * into dele from ESQUEMA.reparo where nome = p_reparo for update;
    -- An approval needs a lock on its simulation, so none can come between this look and the commit.
    perform from ESQUEMA.reprocessamento r where r.manipulador = p_reparo for update;
    perform ESQUEMA.efeito_revisao_espera();
    registros := ESQUEMA.semeadura_retiraveis(p_reparo);
    select min(r.criado_em) into desde from ESQUEMA.efeito_revisao r where r.id = any(registros);
    select array_agg(efeito.chave) filter (where efeito.atualizado_em >= desde), max(efeito.tentativa_em)
    into chaves, ultima_tentativa
    from ESQUEMA.evento_arquivado evento, jsonb_object_keys(dele.passos) tipo(nome), lateral (
        select * from ESQUEMA.efeito_aplicado where chave = evento.id || ':' || tipo.nome offset 0) efeito
    where evento.posicao between dele.primeira and dele.primeira + 999999999;
    if desde is null or ultima_tentativa > desde then
        return null;
    end if;
    foreach registro in array registros loop
        perform ESQUEMA.efeito_revisao_acrescenta('semeadura', 'retirar-semeadura', coalesce(p_origem, ''), p_reparo, false, '',
            registro::text, desde);
    end loop;
    delete from ESQUEMA.efeito_aplicado e
    where e.chave = any(chaves) and e.execucao_id = any(array(select 'semeadura/' || unnest(registros)))
        and (e.estado = 'incerto' or e.desfecho = 'aplicado');
    get diagnostics esquecidos = row_count;
    update ESQUEMA.efeito_aplicado e
    set estado = 'incerto', desfecho = null, resultado = null, motivo = 'exportacao-retirada',
        quarentena_ate = clock_timestamp(), atualizado_em = clock_timestamp()
    where e.chave = any(chaves) and e.desfecho = 'aplicado' and exists (
        select from ESQUEMA.efeito_ocorrencia o, unnest(registros) retirado(id)
        where o.chave = e.chave and o.tipo = 'semeadura' and o.detalhe = 'it went out: record ' || retirado.id);
    get diagnostics reabertos = row_count;
    -- The plans that were shown lack those steps, so they are outdated. The rows need no export unless an earlier one stands.
    update ESQUEMA.reparo r set
        listas = (select jsonb_object_agg(lista.key,
                lista.value || jsonb_build_object('ChangedAt', clock_timestamp(), 'GrownAt', clock_timestamp()))
            from jsonb_each(r.listas) lista),
        passos = case when exists (select from ESQUEMA.efeito_revisao anterior
                where anterior.chave = 'semeadura' and anterior.decisao = 'semear'
                    and anterior.nota in (p_reparo || '.rows', p_reparo || '.groups')
                    and not ESQUEMA.semeadura_retirada('semeadura/' || anterior.id)) then r.passos
            else (select jsonb_object_agg(passo.key, passo.value - 'MatchedAt') from jsonb_each(r.passos) passo) end
    where r.nome = p_reparo;
    return esquecidos + reabertos;
end
$$;
revoke execute on function ESQUEMA.semeadura_desfaz(text, text) from public;

-- Source: functions/seed/semeadura_retirada.sql
create or replace function ESQUEMA.semeadura_retirada(p_execucao text) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select exists (select from ESQUEMA.efeito_revisao r
        where r.chave = 'semeadura' and r.decisao = 'retirar-semeadura' and 'semeadura/' || r.motivo_antes = p_execucao)
$$;

-- Source: functions/seed/semeadura_retiraveis.sql
create or replace function ESQUEMA.semeadura_retiraveis(p_reparo text) returns bigint[] language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select array(
        select registro.id from ESQUEMA.efeito_revisao registro
        where registro.chave = 'semeadura' and registro.decisao = 'semear'
            and registro.nota in (p_reparo || '.rows', p_reparo || '.groups')
            and not ESQUEMA.semeadura_retirada('semeadura/' || registro.id)
            and not exists (select from ESQUEMA.reprocessamento r where r.manipulador = p_reparo and r.modo = 'aplicar'
                and coalesce(r.terminado_em, 'infinity') > registro.criado_em)
        order by registro.id)
$$;

reset check_function_bodies;
-- End of the copies.
