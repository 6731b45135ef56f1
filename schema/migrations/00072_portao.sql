-- Every reservation passes one gate, an effect can be withdrawn, and sending can be stopped.

create table efeito_parada (
    tipo_efeito text primary key,
    nomes text[] not null,
    por text not null,
    nota text not null,
    desde timestamptz not null default clock_timestamp()
);

alter table efeito_duvida
    add column posicoes int8multirange,
    add column pedidos text[];

alter table efeito_revisao drop constraint efeito_revisao_decisao_check,
    add constraint efeito_revisao_decisao_check check (decisao in (
        'confirmar', 'reenviar', 'descartar', 'pedir-confirmar', 'pedir-reenviar', 'pedir-descartar', 'recusar', 'aprovar',
        'limitar', 'ligar', 'desligar', 'recuperar', 'nada-perdido', 'expurgar', 'semear', 'desfazer', 'reverter',
        'informar-recibo', 'reconhecer', 'parar', 'suspender-parada', 'esquecer'));

-- Releases up to schema 37 did not list all effects of a simulation. After a purge nobody can tell that from a loss.
alter table reprocessamento add column sem_lista boolean not null default false;
update reprocessamento r set sem_lista = true
where modo = 'simular'
  and criado_em < (select min(tstamp)::timestamp at time zone 'UTC' from reprise_migracao where version_id > 37)
  and (criado_em > (select max(criado_em) from efeito_revisao where decisao = 'expurgar')) is not false;
create index reprocessamento_aberto_idx on reprocessamento (criado_em)
    where modo = 'aplicar' and estado not in ('concluido', 'cancelado');

-- The gate takes their place. The one on the archive exists only where a range was put in doubt.
drop trigger efeito_correcao_duvidada on efeito_aplicado;
drop trigger efeito_parte_duvidada on efeito_aplicado;
drop trigger if exists evento_arquivado_duvidado on evento_arquivado;
drop function efeito_correcao_duvidada(), efeito_parte_duvidada(), evento_arquivado_duvidado();

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/ledger/efeito_aplicado_apagada.sql
create or replace function ESQUEMA.efeito_aplicado_apagada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if old.livre and not old.pode_ter_saido and current_user = (select pg_get_userbyid(proowner) from pg_proc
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

-- Source: functions/ledger/efeito_aplicado_portao.sql
create or replace function ESQUEMA.efeito_aplicado_portao() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    paradas boolean;
    parada boolean;
    duvida boolean;
    detido boolean;
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.efeito_aplicado'::regclass then
        raise exception 'this function serves efeito_aplicado alone' using errcode = 'insufficient_privilege';
    end if;
    select exists (select from ESQUEMA.efeito_parada),
        exists (select from ESQUEMA.efeito_duvida),
        exists (select from ESQUEMA.reprocessamento r
            where r.id = new.execucao_id and (r.estado in ('pausado', 'cancelado') or r.revertido_em is not null))
    into paradas, duvida, detido;
    if not (paradas or duvida or detido) then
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
    if not duvida then
        return new;
    end if;
    -- What is in doubt are the kinds that events want; the replay says which of them a correction belongs to.
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
    select new.chave, new.evento_id, new.tipo_efeito, 'incerto', d.execucao_id, d.motivo, clock_timestamp()
    from ESQUEMA.evento_arquivado e, ESQUEMA.efeito_duvida d, unnest(d.tipos, d.efeitos) t(tipo, efeito)
    where e.id = new.evento_id and t.tipo = e.tipo
      and ESQUEMA.efeito_duvida_cobre(d, e.ocorrido_em, e.posicao, e.pedido_id)
      and (t.efeito = new.tipo_efeito or d.motivo = 'restaurado' and exists ( -- no correction is older than the ledger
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

-- Source: functions/ledger/efeito_aplicado_tardia.sql
create or replace function ESQUEMA.efeito_aplicado_tardia() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from to_regclass('ESQUEMA.efeito_aplicado') then
        raise exception 'this function serves % alone', 'ESQUEMA.efeito_aplicado' using errcode = 'insufficient_privilege';
    end if;
    if old.desfecho = 'recusado' and (new.reenvio and not old.reenvio or new.estado = 'incerto' and new.motivo = 'restaurado') then
        return new;
    end if;
    insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe)
    values (old.chave, old.execucao_id, old.dono, 'resposta-tardia',
            format('%s asked for by a former owner, ignored: the effect is %s', new.estado, old.estado));
    return null;
end
$$;
revoke execute on function ESQUEMA.efeito_aplicado_tardia() from public;

-- Source: functions/purge/expurga_divergencias.sql
create or replace function ESQUEMA.expurga_divergencias(p_antes timestamptz, p_registro bigint, p_manter text[], p_depois text[], p_quantos int,
        out ultimo text[], out linhas jsonb)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    marca jsonb := ESQUEMA.expurgo_marca();
    execucoes text[];
    chaves text[];
    n bigint;
    poupados text[] := ESQUEMA.expurgo_poupa();
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array_agg(l.execucao_id order by l.execucao_id, l.chave), array_agg(l.chave order by l.execucao_id, l.chave)
    into execucoes, chaves
    from (select d.execucao_id, d.chave from ESQUEMA.reprocessamento_divergencia d
          where (d.execucao_id, d.chave) > (coalesce(p_depois[1], ''), coalesce(p_depois[2], ''))
          order by d.execucao_id, d.chave limit p_quantos) l;
    if chaves is null then
        return;
    end if;
    ultimo := array[execucoes[cardinality(execucoes)], chaves[cardinality(chaves)]];
    select array_agg(u.execucao_id), array_agg(u.chave), count(*) into execucoes, chaves, n
    from unnest(execucoes, chaves) u(execucao_id, chave)
    join ESQUEMA.reprocessamento_divergencia d using (execucao_id, chave)
    join ESQUEMA.efeito_aplicado a using (chave)
    where a.estado = 'concluido' and a.atualizado_em < p_antes and (d.enviado <> marca or d.enviaria <> marca)
      and d.execucao_id <> all(poupados);
    if p_registro is not null then
        update ESQUEMA.reprocessamento_divergencia d
        set enviado = case when d.enviado is not null then marca end, enviaria = case when d.enviaria is not null then marca end
        from unnest(execucoes, chaves) u(execucao_id, chave) where d.execucao_id = u.execucao_id and d.chave = u.chave;
    end if;
    linhas := jsonb_build_object('reprocessamento_divergencia', n);
end
$$;
revoke execute on function ESQUEMA.expurga_divergencias(timestamptz, bigint, text[], text[], int) from public;

-- Source: functions/purge/expurga_efeitos.sql
create or replace function ESQUEMA.expurga_efeitos(p_antes timestamptz, p_registro bigint, p_manter text[],
    p_depois text[], p_quantos integer, out ultimo text[], out linhas jsonb)
language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    marca jsonb := ESQUEMA.expurgo_marca();
    chaves text[];
    ids text[];
    efeitos bigint;
    ocorrencias bigint;
    abertas text[] := array(
        select execucao_id from ESQUEMA.reprocessamento_checkpoint where split_part(execucao_id, '/', 1) = 'ao-vivo'
        union all
        select id from ESQUEMA.reprocessamento r
        where modo = 'aplicar' and estado not in ('concluido', 'cancelado') and ESQUEMA.reprocessamento_situacao(r) = 'aberto');
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array[max(l.chave)], array_agg(l.chave) filter (where l.velho), array_agg(distinct l.evento_id) filter (where l.velho)
    into ultimo, chaves, ids
    from (select a.chave, a.evento_id, a.estado = 'concluido' and a.atualizado_em < p_antes
              and (a.desfecho = 'recusado' and a.motivo is null) is not true as velho -- a refused one is still owed
          from ESQUEMA.efeito_aplicado a
          where a.chave > coalesce(p_depois[1], '') order by a.chave limit p_quantos) l;
    if ultimo[1] is null then
        ultimo := null;
        return;
    end if;
    if p_registro is null then
        select count(*) into efeitos from ESQUEMA.efeito_aplicado a
        where a.chave = any(chaves) and (a.conteudo <> marca or a.resultado <> marca or a.contexto is not null);
        select count(*) into ocorrencias from ESQUEMA.efeito_ocorrencia o
        where o.chave = any(chaves) and o.tipo <> 'decisao-recusada' and (o.detalhe <> '' or o.resposta <> marca);
    else
        update ESQUEMA.efeito_aplicado a
        set conteudo = case when a.conteudo is not null then marca end, resultado = case when a.resultado is not null then marca end,
            contexto = null
        where a.chave = any(chaves) and a.estado = 'concluido' and (a.conteudo <> marca or a.resultado <> marca or a.contexto is not null);
        get diagnostics efeitos = row_count;
        update ESQUEMA.efeito_ocorrencia o
        set detalhe = '', resposta = case when o.resposta is not null then marca end
        where o.chave = any(chaves) and o.tipo <> 'decisao-recusada' and (o.detalhe <> '' or o.resposta <> marca);
        get diagnostics ocorrencias = row_count;
    end if;
    ids := array(select e.id from ESQUEMA.evento_arquivado e where e.id = any(ids) and not exists (
        select from ESQUEMA.reprocessamento_falha f
        where f.execucao_id = any(abertas) and f.posicao = e.posicao and f.encerrada_em is null));
    linhas := jsonb_build_object('efeito_aplicado', efeitos, 'efeito_ocorrencia', ocorrencias,
        'evento_arquivado', ESQUEMA.expurga_payloads(p_antes, p_registro, p_manter, ids));
end
$$;
revoke execute on function ESQUEMA.expurga_efeitos(timestamptz, bigint, text[], text[], int) from public;

-- Source: functions/purge/expurga_efeitos_de_replays.sql
create or replace function ESQUEMA.expurga_efeitos_de_replays(p_antes timestamptz, p_registro bigint, p_manter text[], p_depois text[],
        p_quantos int, out ultimo text[], out linhas jsonb)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    execucoes text[];
    n bigint;
    poupados text[] := ESQUEMA.expurgo_poupa();
begin
    perform ESQUEMA.expurgo_consta(p_registro, p_antes);
    select array[max(l.id)], array_agg(l.id) filter (where l.terminado_em < p_antes and l.id <> all(poupados))
    into ultimo, execucoes
    from (select r.id, r.terminado_em from ESQUEMA.reprocessamento r
          where r.id > coalesce(p_depois[1], '') order by r.id limit p_quantos) l;
    if ultimo[1] is null then
        ultimo := null;
        return;
    end if;
    if p_registro is null then
        select count(*) into n from ESQUEMA.reprocessamento_efeito e where e.execucao_id = any(execucoes);
    else
        delete from ESQUEMA.reprocessamento_efeito e where e.execucao_id = any(execucoes);
        get diagnostics n = row_count;
        update ESQUEMA.reprocessamento r set sem_lista = false where r.id = any(execucoes) and r.sem_lista;
    end if;
    linhas := jsonb_build_object('reprocessamento_efeito', n);
end
$$;
revoke execute on function ESQUEMA.expurga_efeitos_de_replays(timestamptz, bigint, text[], text[], int) from public;

-- Source: functions/purge/expurga_payloads.sql
create or replace function ESQUEMA.expurga_payloads(p_antes timestamptz, p_registro bigint, p_manter text[], p_ids text[]) returns bigint
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    livres bigint[];
    esperam text[] := array(select ESQUEMA.efeito_espera_execucoes());
    poupados text[] := ESQUEMA.expurgo_poupa();
begin
    select array_agg(e.posicao) into livres from ESQUEMA.evento_arquivado e
    where e.id = any(p_ids) and e.ocorrido_em < p_antes and e.tipo <> all(p_manter)
      and (e.payload <> ESQUEMA.expurgo_marca() or e.original <> ESQUEMA.expurgo_marca())
      and not exists (select from ESQUEMA.efeito_aplicado a where a.evento_id = e.id and a.estado = 'reservado')
      and not exists (select from ESQUEMA.efeito_aplicado a where a.evento_id = e.id and a.estado = 'incerto')
      and not exists (select from ESQUEMA.efeito_aplicado a where a.evento_id = e.id and a.desfecho = 'recusado' and a.motivo is null)
      and not exists (select from ESQUEMA.reprocessamento r
          where r.id = any(poupados)
            and coalesce(r.faixa, int8range(r.posicao_de, r.posicao_ate, '[]')) @> e.posicao
            and e.ocorrido_em >= coalesce(r.janela_de, '-infinity') and e.ocorrido_em < coalesce(r.janela_ate, 'infinity'))
      and not exists (select from ESQUEMA.efeito_espera w where w.posicao = e.posicao and w.execucao_id = any(esperam))
      and (e.historico is true or not exists (select from ESQUEMA.reprocessamento_checkpoint c
          where (c.execucao_id = 'ao-vivo' or c.execucao_id like 'ao-vivo/%') and c.ultima_posicao < e.posicao));
    if p_registro is not null then
        update ESQUEMA.evento_arquivado e
        set payload = ESQUEMA.expurgo_marca(), original = case when e.original is not null then ESQUEMA.expurgo_marca() end,
            metadados_origem = nullif(jsonb_strip_nulls(jsonb_build_object('ce_source', e.metadados_origem->'ce_source')), '{}')
        where e.posicao = any(livres);
    end if;
    return coalesce(cardinality(livres), 0);
end
$$;
revoke execute on function ESQUEMA.expurga_payloads(timestamptz, bigint, text[], text[]) from public;

-- Source: functions/purge/expurgo_poupa.sql
create or replace function ESQUEMA.expurgo_poupa() returns text[] language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select array(
        select id from ESQUEMA.reprocessamento where estado in ('enfileirado', 'executando', 'pausado')
        union
        select x.id from ESQUEMA.reprocessamento r, unnest(array[r.id, r.simulacao_id]) x(id)
        where r.modo = 'aplicar' and r.estado not in ('concluido', 'cancelado') and x.id is not null
          and ESQUEMA.reprocessamento_deve(r)
        union
        select execucao_id from ESQUEMA.verificacao where vigiada)
$$;

-- Source: functions/replay/reprocessamento_vinculado.sql
create or replace function ESQUEMA.reprocessamento_vinculado() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
declare
    simulacoes text[];
begin
    if tg_relid = 'ESQUEMA.reprocessamento'::regclass then
        simulacoes := array[old.id];
    else
        simulacoes := array[old.execucao_id, new.execucao_id];
    end if;
    if exists (select from ESQUEMA.reprocessamento a
            where a.simulacao_id = any(simulacoes) and a.estado not in ('concluido', 'cancelado')) then
        raise exception 'permission denied for table %: the results of an approved simulation do not change', tg_table_name
            using errcode = 'insufficient_privilege';
    end if;
    return coalesce(new, old);
end
$$;

-- Source: functions/restore/efeito_duvida_abre.sql
create or replace function ESQUEMA.efeito_duvida_abre(p_desde timestamptz, p_ate timestamptz, p_tipos text[], p_efeitos text[]) returns void
    language sql security definer set search_path = pg_catalog, pg_temp as $$
    select ESQUEMA.efeito_duvida_delimita(p_desde, p_ate, p_tipos, p_efeitos, null, null)
$$;
revoke execute on function ESQUEMA.efeito_duvida_abre(timestamptz, timestamptz, text[], text[]) from public;

-- Source: functions/restore/efeito_duvida_anota.sql
create or replace function ESQUEMA.efeito_duvida_anota(p_registro bigint, p_chaves text[], p_eventos text[], p_tipos text[]) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    n bigint;
begin
    if p_registro is null then
        perform ESQUEMA.efeito_em_duvida();
    else
        perform ESQUEMA.semeadura_consta(p_registro);
    end if;
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
    select u.chave, u.evento, u.tipo, 'incerto', coalesce('semeadura/' || p_registro, 'recuperacao'),
        case when p_registro is null then 'restaurado' else 'sem-registro' end, clock_timestamp()
    from unnest(p_chaves, p_eventos, p_tipos) u(chave, evento, tipo) order by 1
    on conflict (chave) do nothing;
    get diagnostics n = row_count;
    return n;
end
$$;
revoke execute on function ESQUEMA.efeito_duvida_anota(bigint, text[], text[], text[]) from public;

-- Source: functions/restore/efeito_duvida_cobre.sql
create or replace function ESQUEMA.efeito_duvida_cobre(d ESQUEMA.efeito_duvida, p_ocorrido timestamptz, p_posicao bigint,
        p_pedido text) returns boolean language sql immutable
    return p_ocorrido >= d.desde and p_ocorrido < d.ate and (d.posicoes @> p_posicao) is not false
        and (p_pedido = any(d.pedidos)) is not false;

-- Source: functions/restore/efeito_duvida_delimita.sql
create or replace function ESQUEMA.efeito_duvida_delimita(p_desde timestamptz, p_ate timestamptz, p_tipos text[], p_efeitos text[],
        p_posicoes int8multirange, p_pedidos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.efeito_em_duvida();
    insert into ESQUEMA.efeito_duvida (desde, ate, tipos, efeitos, posicoes, pedidos)
    values (p_desde, p_ate, p_tipos, p_efeitos, p_posicoes, p_pedidos);
end
$$;
revoke execute on function ESQUEMA.efeito_duvida_delimita(timestamptz, timestamptz, text[], text[], int8multirange, text[]) from public;

-- Source: functions/restore/efeito_recupera.sql
create or replace function ESQUEMA.efeito_recupera(p_desde timestamptz, p_nota text, p_origem text)
    returns void language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    antes ESQUEMA.efeito_continuidade;
    agora record;
begin
    if coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' then
        raise exception 'a note must say why' using errcode = 'invalid_parameter_value';
    end if;
    perform ESQUEMA.efeito_revisao_espera();
    select * into antes from ESQUEMA.efeito_continuidade for update;
    perform ESQUEMA.efeito_em_duvida();
    select * into agora from ESQUEMA.efeito_servidor();
    if p_desde is not null then
        -- What was given back, or abandoned, may have been sent since by others.
        update ESQUEMA.efeito_aplicado
        set estado = 'incerto', motivo = 'restaurado', dono = null, livre = false, reenvio = false,
            pode_ter_saido = true, tentativas = greatest(tentativas, 1),
            -- What had not left was computed anew for each try.
            conteudo = case when pode_ter_saido then conteudo end, conteudo_hash = case when pode_ter_saido then conteudo_hash end,
            contexto = case when pode_ter_saido then contexto end,
            quarentena_ate = greatest(reservada_ate, clock_timestamp()), atualizado_em = clock_timestamp()
        where estado = 'reservado' and (livre or coalesce(reservada_ate, atualizado_em + interval '5 minutes') < clock_timestamp());
        -- So may what was refused, by a resend that is lost, and then with any content.
        update ESQUEMA.efeito_aplicado
        set estado = 'incerto', desfecho = null, motivo = 'restaurado', dono = null, conteudo = null, conteudo_hash = null,
            contexto = null, resultado = null, reaberto = true, quarentena_ate = clock_timestamp(), atualizado_em = clock_timestamp()
        where desfecho = 'recusado' and conteudo is distinct from ESQUEMA.expurgo_marca();
        -- So may what waited in a queue, however old its event is.
        insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
        select w.chave, substring(w.chave from '^(.*):'), w.tipo_efeito, 'incerto', 'recuperacao', 'restaurado', clock_timestamp()
        from ESQUEMA.efeito_espera w
        where w.execucao_id <> all(array(select r.id from ESQUEMA.reprocessamento r
            where r.modo = 'aplicar' and not ESQUEMA.reprocessamento_duvidoso(r)))
        order by 1 on conflict (chave) do nothing;
    end if;
    update ESQUEMA.efeito_continuidade
    set sistema = agora.sistema, linha = agora.linha, vez = vez + 1, vista_em = clock_timestamp();
    perform ESQUEMA.efeito_revisao_acrescenta(format('servidor %s/%s', agora.sistema, agora.linha),
        case when p_desde is null then 'nada-perdido' else 'recuperar' end, coalesce(p_origem, ''), p_nota, false,
        format('servidor %s/%s', antes.sistema, antes.linha), null, coalesce(p_desde, antes.vista_em));
end
$$;
revoke execute on function ESQUEMA.efeito_recupera(timestamptz, text, text) from public;

-- Source: functions/restore/reprocessamento_duvidoso.sql
create or replace function ESQUEMA.reprocessamento_duvidoso(r ESQUEMA.reprocessamento) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select r.modo = 'aplicar' and r.estado <> 'concluido' and case ESQUEMA.reprocessamento_situacao(r)
        when 'retirado' then greatest(r.terminado_em, r.revertido_em) > (select vista_em from ESQUEMA.efeito_continuidade)
        when 'reparado' then false
        else ESQUEMA.reprocessamento_deve(r) or exists (select from ESQUEMA.reprocessamento_falha f where f.execucao_id = r.id) end
$$;

-- Source: functions/review/efeito_decide.sql
create or replace function ESQUEMA.efeito_decide(p_chave text, p_decisao text, p_nota text, p_vista timestamptz, p_forcar boolean,
        p_origem text, p_espera interval,
        out situacao text, out estado text, out restante float8, out id bigint, out revisor text, out forcada boolean, out motivo text,
        out criado_em timestamptz, out hash_anterior bytea, out hash bytea)
    language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
#variable_conflict use_column
declare
    linha record;
    registro ESQUEMA.efeito_revisao;
    a_dois boolean;
    aguarda boolean := false;
    recusado ESQUEMA.efeito_aplicado;
    espera ESQUEMA.efeito_espera;
    verbo text := p_decisao;
begin
    if p_decisao is null or p_decisao not in ('confirmar', 'reenviar', 'descartar') then
        raise exception 'decision %: confirmar, reenviar or descartar', p_decisao using errcode = 'invalid_parameter_value';
    end if;
    if coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' then
        situacao := 'sem-nota';
        return;
    end if;
    perform ESQUEMA.efeito_revisao_espera();
    if p_decisao = 'descartar' then
        select w.* into espera from ESQUEMA.efeito_espera_execucoes() x(id), ESQUEMA.evento_arquivado a, ESQUEMA.efeito_espera w
        where a.id = substring(p_chave from '^(.*):') and (w.execucao_id, w.posicao, w.chave) = (x.id, a.posicao, p_chave)
          and w.desde = p_vista;
        if found then
            -- An uncertain row passes an emergency stop. It is discarded below, and nobody sees it before.
            insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, tentativas,
                pode_ter_saido, atualizado_em)
            values (p_chave, substring(p_chave from '^(.*):'), espera.tipo_efeito, 'incerto',
                split_part(espera.execucao_id, '/', 1), 'aguardava', 0, false, p_vista)
            on conflict (chave) do nothing;
        end if;
    end if;
    select e.estado, e.motivo, e.atualizado_em, e.livre, e.pode_ter_saido, greatest(0, extract(epoch from coalesce(e.quarentena_ate,
            e.atualizado_em + greatest(p_espera, interval '5 minutes')) - clock_timestamp()))::float8 as quarentena
    into linha from ESQUEMA.efeito_aplicado e where e.chave = p_chave for update;
    estado := linha.estado;
    select * into recusado from ESQUEMA.efeito_aplicado e
    where e.chave = p_chave and e.desfecho = 'recusado' and case p_decisao
        when 'reenviar' then e.conteudo is distinct from ESQUEMA.expurgo_marca()
        when 'descartar' then true end;
    if found then
        linha.motivo := 'recusado';
        -- Earlier versions took the refusal of a retry for final. The attempt before it may have acted: that needs force.
        linha.quarentena := (recusado.tentativas > 1 and recusado.anterior_viva is null)::int;
    elsif p_decisao = 'descartar' and (linha.estado = 'reservado' and linha.livre or linha.motivo = 'aguardava') then
        linha.motivo := 'aguardava';
        aguarda := true;
        if not linha.pode_ter_saido then
            linha.quarentena := 0;
        end if;
        if espera.chave is not null then -- each try changes the row, and the effect still waits as it was seen
            p_vista := linha.atualizado_em;
        end if;
    end if;
    if linha.estado is null then
        situacao := 'nao-incerto';
        return;
    elsif linha.estado <> 'incerto' and recusado.chave is null and not aguarda or linha.atualizado_em is distinct from p_vista then
        situacao := 'mudou';
        return;
    elsif linha.quarentena > 0 and p_forcar is not true then
        situacao := 'quarentena';
        restante := linha.quarentena;
        return;
    end if;

    a_dois := exists (select from ESQUEMA.quatro_olhos q
        where q.acao = 'reenviar' and p_decisao = 'reenviar' or q.acao = 'forcar' and linha.quarentena > 0);
    if a_dois and not exists (select from ESQUEMA.efeito_revisao r
            where r.chave = p_chave and r.decisao = 'pedir-' || p_decisao and r.versao_vista = p_vista and r.revisor <> session_user) then
        if exists (select from ESQUEMA.efeito_revisao r
                where r.chave = p_chave and r.decisao = 'pedir-' || p_decisao and r.versao_vista = p_vista) then
            situacao := 'pedido-antes';
            return;
        end if;
        verbo := 'pedir-' || p_decisao;
    end if;
    registro := ESQUEMA.efeito_revisao_acrescenta(p_chave, verbo, coalesce(p_origem, ''), p_nota, linha.quarentena > 0, linha.estado,
        linha.motivo, p_vista);
    situacao := case when verbo = p_decisao then 'decidido' else 'pedido' end;
    if verbo = 'reenviar' and recusado.chave is not null then
        update ESQUEMA.efeito_aplicado e
        set estado = 'reservado', desfecho = null, resultado = null, dono = null, livre = true, reenvio = true,
            reaberto = true, tentativas = 0, pode_ter_saido = false, motivo = null, atualizado_em = registro.criado_em
        where e.chave = recusado.chave;
    elsif verbo = 'reenviar' then
        -- One more send is allowed. The row is in the ledger's hands from now on: a consumer without tokens that deletes it
        -- only gives it back.
        update ESQUEMA.efeito_aplicado e
        set estado = 'reservado', dono = null, livre = true, reenvio = true,
            primeira_tentativa_em = coalesce(e.primeira_tentativa_em, e.criado_em),
            motivo = null, atualizado_em = registro.criado_em
        where e.chave = p_chave;
    elsif verbo = p_decisao then
        update ESQUEMA.efeito_aplicado e
        set estado = 'concluido', desfecho = case p_decisao when 'confirmar' then 'confirmado' else 'descartado' end,
            pode_ter_saido = e.pode_ter_saido or p_decisao = 'confirmar', livre = false, reenvio = false,
            motivo = null, atualizado_em = registro.criado_em
        where e.chave = p_chave;
    end if;
    restante := 0;
    id := registro.id;
    revisor := registro.revisor;
    forcada := registro.forcada;
    motivo := registro.motivo_antes;
    criado_em := registro.criado_em;
    hash_anterior := registro.hash_anterior;
    hash := registro.hash;
end
$$;
revoke execute on function ESQUEMA.efeito_decide(text, text, text, timestamptz, boolean, text, interval) from public;

-- Source: functions/review/efeito_desfaz.sql
create or replace function ESQUEMA.efeito_desfaz(p_registro bigint, p_nota text, p_origem text,
    out situacao text, out registro ESQUEMA.efeito_revisao)
language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
#variable_conflict use_column
declare
    linha ESQUEMA.efeito_aplicado;
    desfeita ESQUEMA.efeito_revisao;
    verbos text[] := '{confirmar,reenviar,descartar,pedir-confirmar,pedir-reenviar,pedir-descartar}';
begin
    perform ESQUEMA.efeito_revisao_espera();
    select * into registro from ESQUEMA.efeito_revisao r where r.id = p_registro and r.decisao = any(verbos);
    select * into linha from ESQUEMA.efeito_aplicado e where e.chave = registro.chave for update;
    situacao := case
        when coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' then 'sem-nota'
        when exists (select from ESQUEMA.efeito_revisao r
            where r.chave = registro.chave and r.id > p_registro and r.decisao = any(verbos)) then 'seguiu'
        when case
            when registro.decisao like 'pedir-%' then linha.atualizado_em = registro.versao_vista
            when registro.decisao = 'reenviar' then linha.estado = 'reservado' and linha.livre and linha.reenvio
            else (linha.atualizado_em = registro.criado_em
                or linha.desfecho = case registro.decisao when 'confirmar' then 'confirmado' else 'descartado' end
                and linha.atualizado_em < (select min(m.tstamp) at time zone 'UTC' from ESQUEMA.reprise_migracao m
                    where m.version_id = 31)
                and not exists (select from ESQUEMA.efeito_ocorrencia o
                    where o.chave = linha.chave and o.criado_em > registro.criado_em))
                and linha.conteudo is distinct from ESQUEMA.expurgo_marca()
            end is not true then 'seguiu'
        when linha.estado = 'concluido' and exists (
            select from ESQUEMA.reprocessamento p join ESQUEMA.evento_arquivado a on p.faixa @> a.posicao
            where a.id = linha.evento_id and p.modo = 'aplicar'
              and coalesce(p.terminado_em, 'infinity') > registro.criado_em) then 'reprocessado'
        when exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = linha.chave and o.tipo = 'seguinte-retirado')
            then 'reprocessado'
        else 'desfeito' end;
    if situacao <> 'desfeito' then
        return;
    end if;
    desfeita := registro;
    registro := ESQUEMA.efeito_revisao_acrescenta(linha.chave, 'desfazer', coalesce(p_origem, ''), p_nota, false, linha.estado,
        p_registro::text, linha.atualizado_em);
    if desfeita.estado_antes = 'concluido' then
        update ESQUEMA.efeito_aplicado e
        set estado = 'concluido', desfecho = 'recusado', livre = false, reenvio = false, pode_ter_saido = true,
            tentativas = 1 + desfeita.forcada::int, anterior_viva = null, reservada_ate = null, quarentena_ate = null,
            resultado = (select o.resposta from ESQUEMA.efeito_ocorrencia o
                where o.chave = linha.chave and o.tipo = 'recusado' order by o.id desc limit 1),
            atualizado_em = registro.criado_em
        where e.chave = desfeita.chave;
        return;
    end if;
    update ESQUEMA.efeito_aplicado e
    set estado = 'incerto', desfecho = null, livre = false, reenvio = false,
        resultado = case when e.resultado ? 'recibo_informado' then e.resultado->'resposta' else e.resultado end,
        motivo = coalesce(desfeita.motivo_antes, 'erro-desconhecido'),
        quarentena_ate = coalesce(e.quarentena_ate, case when not desfeita.forcada then desfeita.criado_em end),
        atualizado_em = registro.criado_em -- a new version: nobody has seen it, nor asked for a decision about it
    where e.chave = linha.chave;
end
$$;
revoke execute on function ESQUEMA.efeito_desfaz(bigint, text, text) from public;

-- Source: functions/seed/semeadura_duvida_abre.sql
create or replace function ESQUEMA.semeadura_duvida_abre(p_registro bigint, p_desde timestamptz, p_ate timestamptz, p_tipos text[],
        p_efeitos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.semeadura_consta(p_registro);
    insert into ESQUEMA.efeito_duvida (desde, ate, tipos, efeitos, motivo, execucao_id)
    values (p_desde, p_ate, p_tipos, p_efeitos, 'sem-registro', 'semeadura/' || p_registro);
end
$$;
revoke execute on function ESQUEMA.semeadura_duvida_abre(bigint, timestamptz, timestamptz, text[], text[]) from public;

-- Source: functions/stop/efeito_detido.sql
create or replace function ESQUEMA.efeito_detido(p_execucao text, p_chave text) returns text language plpgsql stable
    security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    situacao text;
    fim timestamptz;
begin
    select ESQUEMA.reprocessamento_situacao(r), greatest(r.terminado_em, r.revertido_em) into situacao, fim
    from ESQUEMA.reprocessamento r where r.id = p_execucao;
    if situacao = 'pausado' or situacao = 'retirado' and not exists (
            select from ESQUEMA.efeito_aplicado f join ESQUEMA.efeito_revisao v using (chave)
            where f.chave = p_chave and f.execucao_id = p_execucao and f.reenvio
              and v.decisao = 'reenviar' and v.criado_em > fim) then
        return situacao;
    end if;
    return null;
end
$$;
revoke execute on function ESQUEMA.efeito_detido(text, text) from public;

-- Source: functions/stop/efeito_libera.sql
create or replace function ESQUEMA.efeito_libera(p_tipo text, p_nota text, p_origem text) returns boolean
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    inicio timestamptz;
begin
    if coalesce(btrim(p_nota, E' \t\r\n\v\f'), '') = '' then
        raise exception 'a note must say why' using errcode = 'invalid_parameter_value';
    end if;
    delete from ESQUEMA.efeito_parada where tipo_efeito = p_tipo returning desde into inicio;
    if not found then
        return false;
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(coalesce(nullif(p_tipo, ''), '*'), 'suspender-parada', coalesce(p_origem, ''), p_nota,
        false, '', null, inicio);
    return true;
end
$$;
revoke execute on function ESQUEMA.efeito_libera(text, text, text) from public;

-- Source: functions/stop/efeito_para.sql
create or replace function ESQUEMA.efeito_para(p_nomes text[], p_nota text, p_origem text) returns boolean
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    tipo text := coalesce(p_nomes[1], '');
begin
    insert into ESQUEMA.efeito_parada (tipo_efeito, nomes, por, nota)
    values (tipo, coalesce(p_nomes, '{}'), session_user, coalesce(p_nota, ''))
    on conflict (tipo_efeito) do nothing;
    if not found then
        return false;
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(coalesce(p_nomes[1], '*'), 'parar', coalesce(p_origem, ''), coalesce(p_nota, ''),
        false, '', null, clock_timestamp());
    return true;
end
$$;
revoke execute on function ESQUEMA.efeito_para(text[], text, text) from public;

-- Source: functions/waiting/efeito_espera_execucoes.sql
create or replace function ESQUEMA.efeito_espera_execucoes() returns setof text
    language sql stable rows 5 set search_path = pg_catalog, pg_temp as $$
    with recursive x(id) as (
        select min(execucao_id) from ESQUEMA.efeito_espera
        union all
        select (select min(execucao_id) from ESQUEMA.efeito_espera where execucao_id > x.id) from x where id is not null)
    select id from x
    where id is not null and (select ESQUEMA.reprocessamento_situacao(r) in ('retirado', 'reparado')
        from ESQUEMA.reprocessamento r where r.id = x.id) is not true
$$;

-- Source: functions/waiting/efeito_espera_guardada.sql
create or replace function ESQUEMA.efeito_espera_guardada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    if split_part(old.execucao_id, '/', 1) <> 'ao-vivo' and exists (
            select from ESQUEMA.reprocessamento_particao p
            where (p.execucao_id, p.particao) = (old.execucao_id, old.particao) and p.ultima_posicao < old.posicao) then
        return old;
    end if;
    raise exception 'permission denied for table efeito_espera: % is still owed, and role % may not give it up',
        quote_literal(old.chave), current_user using errcode = 'insufficient_privilege';
end
$$;

-- Source: functions/waiting/reprocessamento_deve.sql
create or replace function ESQUEMA.reprocessamento_deve(r ESQUEMA.reprocessamento) returns boolean language plpgsql stable
    set search_path = pg_catalog, pg_temp as $$
begin
    if r.modo <> 'aplicar' or r.estado in ('concluido', 'cancelado') then
        return false;
    end if;
    return (r.estado <> 'parcial'
            or exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = r.id and not p.concluida)
            or exists (select from ESQUEMA.efeito_espera w where w.execucao_id = r.id))
        and ESQUEMA.reprocessamento_situacao(r) in ('aberto', 'pausado');
end
$$;

-- Source: functions/waiting/reprocessamento_devedores.sql
create or replace function ESQUEMA.reprocessamento_devedores(p_manipulador text[]) returns table (id text, por_ler int8multirange,
        janela tstzrange, tipos text[], pedidos text[], anda boolean)
    language sql stable rows 3 security definer set search_path = pg_catalog, pg_temp as $$
    select r.id, p.por_ler, tstzrange(r.janela_de, r.janela_ate), nullif(r.tipos, '{}'), nullif(r.pedidos, '{}'),
        r.estado = 'executando' and p.em > now() - interval '1 minute'
    from ESQUEMA.reprocessamento r, lateral (
        select range_agg(int8range(ultima_posicao, posicao_ate, '(]')) filter (where ultima_posicao < posicao_ate) as por_ler,
            max(atualizado_em) as em
        from ESQUEMA.reprocessamento_particao where execucao_id = r.id) p
    where r.manipulador = any(p_manipulador) and r.modo = 'aplicar'
      and r.estado in ('executando', 'pausado', 'parcial', 'falhou') and r.politica @? '$.*.Mode ? (@ == "aplicar")'
      and case when p.por_ler is not null or (select true from ESQUEMA.efeito_espera where execucao_id = r.id limit 1)
          then ESQUEMA.reprocessamento_deve(r) end
$$;
revoke execute on function ESQUEMA.reprocessamento_devedores(text[]) from public;

-- Source: functions/waiting/reprocessamento_situacao.sql
create or replace function ESQUEMA.reprocessamento_situacao(r ESQUEMA.reprocessamento) returns text language plpgsql stable
    set search_path = pg_catalog, pg_temp as $$
begin
    if r.estado = 'cancelado' or r.revertido_em >= r.terminado_em then
        return 'retirado';
    elsif r.estado in ('concluido', 'pausado') then
        return r.estado;
    elsif r.terminado_em is not null and exists (
        select from ESQUEMA.reprocessamento n
        where n.terminado_em > r.terminado_em and n.planejado_em >= r.terminado_em
          and n.modo = 'aplicar' and n.manipulador = r.manipulador
          and n.estado in ('concluido', 'parcial') and (n.revertido_em >= n.terminado_em) is not true
          and tstzrange(n.janela_de, n.janela_ate) @> tstzrange(r.janela_de, r.janela_ate)
          and (n.posicao_de is null
              or int8range(n.posicao_de, n.posicao_ate, '[]') @> coalesce(r.faixa, int8range(r.posicao_de, r.posicao_ate, '[]')))
          and (n.tipos = '{}' or r.tipos <> '{}' and n.tipos @> r.tipos)
          and (n.pedidos = '{}' or r.pedidos <> '{}' and n.pedidos @> r.pedidos)
          and not exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = n.id and not p.concluida)
          and not exists (select from jsonb_each(nullif(r.politica, 'null')) k(tipo, regra)
              where k.regra ->> 'Mode' = 'aplicar' and n.politica -> k.tipo ->> 'Mode' is distinct from 'aplicar')) then
        return 'reparado';
    end if;
    return 'aberto';
end
$$;

-- Source: functions/withdraw/ao_vivo_esquece.sql
create or replace function ESQUEMA.ao_vivo_esquece(p_execucao text, p_origem text) returns void language plpgsql
    security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    ultima bigint;
    chaves text[];
begin
    delete from ESQUEMA.reprocessamento_checkpoint
    where execucao_id = p_execucao and split_part(p_execucao, '/', 1) = 'ao-vivo' returning ultima_posicao into ultima;
    if not found then
        return;
    end if;
    if exists (select from ESQUEMA.efeito_espera where execucao_id = p_execucao)
        and not has_any_column_privilege(session_user, 'ESQUEMA.efeito_aplicado'::text, 'insert')
        and not has_function_privilege(session_user, 'ESQUEMA.efeito_decide(text, text, text, timestamptz, boolean, text, interval)', 'execute') then
        raise exception 'permission denied for table efeito_espera: effects wait for %, and role % may not give them up',
            quote_literal(p_execucao), session_user using errcode = 'insufficient_privilege';
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta(p_execucao, 'esquecer', coalesce(p_origem, ''), '', false, '', ultima::text,
        clock_timestamp());
    chaves := array(
        select chave from ESQUEMA.efeito_espera w where execucao_id = p_execucao and (
            select f.estado = 'reservado' and f.execucao_id = 'ao-vivo' from ESQUEMA.efeito_aplicado f
            where f.chave = w.chave) is not false);
    perform ESQUEMA.efeito_retira('ao-vivo', chaves, array_fill('retirado-cancelado'::text, array[cardinality(chaves)]));
    delete from ESQUEMA.efeito_espera where execucao_id = p_execucao;
    delete from ESQUEMA.ao_vivo_lacuna where execucao_id = p_execucao;
    delete from ESQUEMA.ao_vivo where execucao_id = p_execucao;
    delete from ESQUEMA.reprocessamento_particao where execucao_id = p_execucao;
end
$$;
revoke execute on function ESQUEMA.ao_vivo_esquece(text, text) from public;

-- Source: functions/withdraw/efeito_retira.sql
create or replace function ESQUEMA.efeito_retira(p_execucao text, p_chaves text[], p_motivos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp
    set plan_cache_mode = force_custom_plan set jit = off as $$
declare
    chaves text[];
    motivos text[];
    destinos text[];
begin
    -- After a restore the ledger cannot tell what has left: the recovery settles these rows.
    if not exists (select from ESQUEMA.efeito_continuidade c, ESQUEMA.efeito_servidor() s
            where (c.sistema, c.linha) = (s.sistema, s.linha)) then
        return;
    end if;
    with alvo as materialized (
        select u.chave, u.motivo, coalesce(f.execucao_id, p_execucao) as execucao, case
            when f.chave is null then case when not exists (select from ESQUEMA.efeito_aplicado where chave = u.chave)
                and (select (o.tipo, o.detalhe) = ('retirada', u.motivo) from ESQUEMA.efeito_ocorrencia o
                    where o.chave = u.chave order by o.id desc limit 1) is not true then 'ausente' end
            when f.desfecho = 'recusado' then case when f.motivo is null then 'recusado' end
            when f.estado <> 'reservado' or not (f.livre or v.vencida) then null
            when not f.pode_ter_saido then case when f.reaberto then 'reaberto' else 'apagado' end
            -- A team's own consumer may be about to retry its effect, by rules that Reprise does not know.
            when f.reenvio or v.vencida or f.execucao_id <> 'ao-vivo' or exists (
                select from ESQUEMA.efeito_espera_execucoes() x(id), ESQUEMA.evento_arquivado e, ESQUEMA.efeito_espera w
                where e.id = f.evento_id and (w.execucao_id, w.posicao, w.chave) = (x.id, e.posicao, f.chave))
                then 'incerto' end as destino
        from (select distinct on (chave) * from unnest(p_chaves, p_motivos) n(chave, motivo) order by chave) u
            -- Who holds the lock is reserving it, or deciding about it.
            left join lateral (select * from ESQUEMA.efeito_aplicado where chave = u.chave for update skip locked) f on true,
            lateral (select coalesce(f.reservada_ate, f.atualizado_em + interval '5 minutes') < clock_timestamp() as vencida) v
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao, 'retirada', motivo from alvo where destino is not null
    )
    select array_agg(chave), array_agg(motivo), array_agg(destino) into chaves, motivos, destinos
    from alvo where destino <> 'ausente';
    if chaves is null then
        return;
    end if;

    delete from ESQUEMA.efeito_aplicado
    where chave = any(array(select c from unnest(chaves, destinos) u(c, d) where d = 'apagado'));
    update ESQUEMA.efeito_aplicado f
    set estado = 'incerto', motivo = u.m, dono = null, livre = false, reenvio = false, atualizado_em = clock_timestamp(),
        quarentena_ate = coalesce(f.quarentena_ate, coalesce(f.tentativa_em, f.atualizado_em) + interval '5 minutes')
    from unnest(chaves, motivos, destinos) u(c, m, d) where u.d = 'incerto' and f.chave = u.c and f.chave = any(chaves);
    update ESQUEMA.efeito_aplicado f
    set estado = 'concluido', desfecho = 'recusado', livre = false, reenvio = false, pode_ter_saido = true, tentativas = 1,
        reservada_ate = null, quarentena_ate = null, atualizado_em = clock_timestamp(),
        resultado = (select o.resposta from ESQUEMA.efeito_ocorrencia o
            where o.chave = f.chave and o.tipo = 'recusado' order by o.id desc limit 1)
    where chave = any(array(select c from unnest(chaves, destinos) u(c, d) where d = 'reaberto'));
    update ESQUEMA.efeito_aplicado set motivo = 'retirado'
    where chave = any(array(select c from unnest(chaves, destinos) u(c, d) where d in ('reaberto', 'recusado')));
end
$$;
revoke execute on function ESQUEMA.efeito_retira(text, text[], text[]) from public;

-- Source: functions/withdraw/efeito_seguido.sql
create or replace function ESQUEMA.efeito_seguido(p_execucao text, p_descartados text[]) returns void language plpgsql
    security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    linha record;
begin
    for linha in select chave, desfecho, atualizado_em from ESQUEMA.efeito_aplicado
        where chave = any(p_descartados) order by chave for share
    loop
        if linha.desfecho is distinct from 'descartado' then
            raise exception 'the discard of % was taken back', quote_literal(linha.chave) using errcode = 'serialization_failure';
        end if;
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo)
        select linha.chave, p_execucao, 'seguinte-retirado'
        where not exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = linha.chave and o.tipo = 'seguinte-retirado');
    end loop;
end
$$;
revoke execute on function ESQUEMA.efeito_seguido(text, text[]) from public;

-- Source: functions/withdraw/reprocessamento_retira.sql
create or replace function ESQUEMA.reprocessamento_retira() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    chaves text[];
begin
    if tg_relid <> 'ESQUEMA.reprocessamento'::regclass then
        raise exception 'this function serves reprocessamento alone' using errcode = 'insufficient_privilege';
    end if;
    if ESQUEMA.reprocessamento_situacao(new) <> 'retirado' then
        return null;
    end if;
    if ESQUEMA.reprocessamento_situacao(old) <> 'retirado' then -- a queue may be long, and its effects need only the record
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, new.id, 'retirada', 'retirado-cancelado' from ESQUEMA.efeito_espera w
        where execucao_id = new.id and not exists (select from ESQUEMA.efeito_aplicado where chave = w.chave offset 0);
    end if;
    chaves := array(select chave from ESQUEMA.efeito_aplicado where estado = 'reservado' and execucao_id = new.id);
    perform ESQUEMA.efeito_retira(new.id, chaves, array_fill('retirado-cancelado'::text, array[cardinality(chaves)]));
    return null;
end
$$;
revoke execute on function ESQUEMA.reprocessamento_retira() from public;

reset check_function_bodies;
-- End of the copies.

-- A write-back that restores a lost row has a token and no time of an attempt. It must always pass.
create trigger efeito_aplicado_portao before insert on efeito_aplicado for each row
    when (new.estado = 'reservado' and (new.tentativa_em is not null or new.dono is null)
        and current_setting('reprise.portao', true) is distinct from new.execucao_id || statement_timestamp()::text)
    execute function efeito_aplicado_portao();
create trigger reprocessamento_retira after update on reprocessamento for each row
    when (new.modo = 'aplicar' and (new.estado = 'cancelado' and old.estado <> 'cancelado'
        or new.revertido_em is distinct from old.revertido_em))
    execute function reprocessamento_retira();

-- What binds or waits is changed by roles that may send, and by no other.
create trigger reprocessamento_vinculado before insert or update or delete on reprocessamento_efeito for each row
    when (not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function reprocessamento_vinculado();
create trigger reprocessamento_vinculado before insert or update or delete on reprocessamento_evento for each row
    when (not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function reprocessamento_vinculado();
create trigger reprocessamento_vinculado before insert or update or delete on reprocessamento_falha for each row
    when (not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function reprocessamento_vinculado();
create trigger reprocessamento_vinculado before insert or update or delete on reprocessamento_particao for each row
    when (not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function reprocessamento_vinculado();
create trigger reprocessamento_vinculado before update on reprocessamento for each row
    when (new.resumo is distinct from old.resumo and not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function reprocessamento_vinculado();
create trigger reprocessamento_prepara_lista before insert or update of sem_lista on reprocessamento for each row
    when (new.sem_lista and not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function reprocessamento_prepara();
create trigger reprocessamento_prepara_de_novo before update on reprocessamento for each row
    when (old.modo = 'aplicar' and old.estado in ('concluido', 'cancelado') and new.estado <> old.estado
        and not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function reprocessamento_prepara();
create trigger efeito_espera_guardada before delete on efeito_espera for each row
    when (not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function efeito_espera_guardada();
create trigger reprocessamento_prepara before delete on ao_vivo_lacuna for each row
    when (not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function reprocessamento_prepara();
create trigger reprocessamento_prepara_ao_vivo before update or delete on reprocessamento_particao for each row
    when (split_part(old.execucao_id, '/', 1) = 'ao-vivo' and not has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))
    execute function reprocessamento_prepara();

-- +goose StatementBegin
do $migracao$
declare
    direito record;
begin
    -- Each new object goes to the roles that have a kindred one.
    for direito in
        select n.objeto, quote_ident(pg_get_userbyid(a.grantee)) as quem
        from (values
            ('reprocessamento_devedores(text[])', 'efeito_retira(text, text[], text[]), efeito_seguido(text, text[]),
                efeito_detido(text, text), ao_vivo_esquece(text, text)'),
            ('reprocessamento_recusa(text, text, text, text)', 'efeito_para(text[], text, text), efeito_libera(text, text, text)'),
            ('efeito_recupera(timestamptz, text, text)', 'efeito_para(text[], text, text), efeito_libera(text, text, text),
                ao_vivo_esquece(text, text), efeito_duvida_anota(bigint, text[], text[], text[]),
                efeito_duvida_delimita(timestamptz, timestamptz, text[], text[], int8multirange, text[])')
            ) n(parente, objeto), pg_proc p, aclexplode(p.proacl) a
        where p.oid = n.parente::regprocedure and a.grantee not in (0, p.proowner)
    loop
        execute format('grant execute on function %s to %s', direito.objeto, direito.quem);
    end loop;
    for direito in
        select quote_ident(pg_get_userbyid(a.grantee)) as quem from pg_class c, aclexplode(c.relacl) a
        where c.oid = 'efeito_espera'::regclass and a.privilege_type = 'SELECT' and a.grantee not in (0, c.relowner)
    loop
        execute format('grant select on efeito_parada to %s', direito.quem);
    end loop;
end
$migracao$;
-- +goose StatementEnd
