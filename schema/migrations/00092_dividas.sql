-- An approved effect that its apply has not sent. efeito_dividas says which of these are still open.
create table efeito_devido (
    execucao_id text not null,
    chave       text not null,
    posicao     bigint not null,
    tipo_efeito text not null,
    parte       text not null,
    causa       text not null check (causa in ('sumiu', 'impedido', 'interrompido', 'excluido')),
    desde       timestamptz not null default clock_timestamp(),
    primary key (execucao_id, chave)
);

-- The configuration under which an effect is finished, where that is not simply the one of its run.
create table efeito_vinculo (
    chave       text primary key,
    decisao     bigint,
    significado jsonb,
    execucao_id text,
    comando     text,
    deixado_em  timestamptz,
    diferencas  text[]
);

-- An apply whose effects ran under another statement than their kind has now.
create table reprocessamento_comando (
    execucao_id     text primary key,
    efeitos         bigint not null,
    desde           timestamptz not null default clock_timestamp(),
    nota            text check (nota ~ '\S'),
    reconhecido_por text
);

-- A plan that a repair has shown. The row outlasts its simulation, so that a missing plan is not taken for none.
create table reparo_plano (
    simulacao_id text primary key,
    reparo       text not null,
    mostrado_em  timestamptz not null default clock_timestamp(),
    mostrado_a   text not null default session_user,
    linhas_mudadas boolean not null default false,
    funcoes      jsonb
);
create index reparo_plano_reparo_idx on reparo_plano (reparo, mostrado_em);

-- Earlier versions showed each plan as soon as its simulation had ended.
insert into reparo_plano (simulacao_id, reparo, mostrado_em, mostrado_a)
select id, substring(id from '^(.*)-'), terminado_em, pedido_por from reprocessamento
where id ~ '^repair-[0-9a-f]{10}-[0-9]+$' and modo = 'simular' and estado in ('concluido', 'parcial')
    and terminado_em is not null;

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/debt/efeito_comando.sql
create or replace function ESQUEMA.efeito_comando(p_significado jsonb, p_tipo text) returns text language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select nullif(p_significado ->> ('providers.' || (p_significado ->> ('effects.' || p_tipo || '.provider')) || '.statement'), '')
$$;

-- Source: functions/debt/efeito_devedores.sql
create or replace function ESQUEMA.efeito_devedores() returns table (id text, em_curso boolean)
    language sql stable rows 5 set search_path = pg_catalog, pg_temp as $$
    with recursive x(id) as (
        select min(execucao_id) from ESQUEMA.efeito_devido
        union all
        select (select min(execucao_id) from ESQUEMA.efeito_devido where execucao_id > x.id) from x where id is not null)
    select ended.* from x, lateral (
        select r.id, ESQUEMA.reprocessamento_deve(r) from ESQUEMA.reprocessamento r
        where r.id = x.id and r.terminado_em is not null and (r.revertido_em >= r.terminado_em) is not true
        offset 0) ended
$$;

-- Source: functions/debt/efeito_devido_aberto.sql
create or replace function ESQUEMA.efeito_devido_aberto(d ESQUEMA.efeito_devido) returns boolean language plpgsql stable
    set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
begin
    -- A refusal that was withdrawn shows in no other list.
    if exists (select from ESQUEMA.efeito_aplicado f
            where f.chave = d.chave and (f.desfecho = 'recusado' and f.motivo = 'retirado') is not true) then
        return false;
    end if;
    if exists (select from ESQUEMA.evento_arquivado e
            where e.posicao = d.posicao and e.payload = ESQUEMA.expurgo_marca() and e.metadados_origem ? 'apagado') then
        return false;
    end if;
    -- A person who discards an effect also gives up those that come after it.
    return (select (o.tipo, o.detalhe) = ('retirada', 'retirado-sem-anterior') from ESQUEMA.efeito_ocorrencia o
        where o.chave = d.chave order by o.id desc limit 1) is not true;
end
$$;

-- Source: functions/debt/efeito_devido_conteudo.sql
create or replace function ESQUEMA.efeito_devido_conteudo(d ESQUEMA.efeito_devido) returns text language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select l.conteudos[i]
    from ESQUEMA.reprocessamento r join ESQUEMA.reprocessamento_efeito l on l.execucao_id = r.simulacao_id,
        unnest(array_positions(l.posicoes, d.posicao)) i
    where r.id = d.execucao_id and l.tipo_efeito = d.tipo_efeito and l.destino = 'applied'
        and l.posicoes[1] <= d.posicao and l.posicoes[cardinality(l.posicoes)] >= d.posicao
        and coalesce(l.partes[i], '') = d.parte
    limit 1
$$;

-- Source: functions/debt/efeito_dividas.sql
create or replace function ESQUEMA.efeito_dividas(p_chave text default null) returns setof ESQUEMA.efeito_devido
    language plpgsql stable rows 20 set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan
    set jit = off as $$
declare
    esperam text[] := array(select ESQUEMA.efeito_espera_execucoes());
begin
    return query
    select d.* from ESQUEMA.efeito_devedores() r, lateral (
        select * from ESQUEMA.efeito_devido d
        where d.execucao_id = r.id and (p_chave is null or d.chave = p_chave)
            and (d.causa in ('sumiu', 'excluido') or not r.em_curso) and ESQUEMA.efeito_devido_aberto(d)
        offset 0) d
    where not exists (select from ESQUEMA.efeito_espera w
        where w.execucao_id = any(esperam) and (w.posicao, w.chave) = (d.posicao, d.chave) offset 0);
end
$$;

-- Source: functions/debt/reprocessamento_comando_reconhece.sql
create or replace function ESQUEMA.reprocessamento_comando_reconhece() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
begin
    if tg_relid <> 'ESQUEMA.reprocessamento_comando'::regclass then
        raise exception 'this function serves reprocessamento_comando alone' using errcode = 'insufficient_privilege';
    end if;
    if tg_op = 'UPDATE' and old.nota is not null then
        raise exception '% was acknowledged already', quote_literal(old.execucao_id) using errcode = 'check_violation';
    end if;
    new.reconhecido_por := null;
    if new.nota is not null then
        new.reconhecido_por := session_user;
        perform ESQUEMA.efeito_revisao_acrescenta(new.execucao_id, 'reconhecer',
            coalesce(current_setting('reprise.origem', true), ''), new.nota, false, 'outro-comando', new.efeitos::text,
            new.desde);
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.reprocessamento_comando_reconhece() from public;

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
        where (e.cheio or r.motivo = 'efeito') and r.motivo <> 'devido' -- an erasure closes a debt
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

-- Source: functions/purge/expurga_efeitos_de_replays.sql
create or replace function ESQUEMA.expurga_efeitos_de_replays(p_antes timestamptz, p_registro bigint, p_manter text[], p_depois text[],
        p_quantos int, out ultimo text[], out linhas jsonb)
    language plpgsql set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
declare
    execucoes text[];
    n bigint;
    -- The list of a simulation has the contents of its apply's debts.
    poupados text[] := ESQUEMA.expurgo_poupa() || array(
        select r.simulacao_id from ESQUEMA.efeito_devedores() x join ESQUEMA.reprocessamento r using (id)
        where r.simulacao_id is not null and exists (select from ESQUEMA.efeito_devido d
            where d.execucao_id = r.id and d.causa <> 'excluido' and ESQUEMA.efeito_devido_aberto(d)));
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
    select e.posicao, 'devido', d.chave from e join ESQUEMA.efeito_dividas() d using (posicao) where d.causa <> 'excluido'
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
    -- An owed effect has no row yet. Nothing of it has left, so it has no quarantine.
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, tentativas,
        pode_ter_saido, atualizado_em, quarentena_ate, conteudo)
    select d.chave, substring(d.chave from '^(.*):'), d.tipo_efeito, 'incerto', d.execucao_id, 'devido', 0, false, d.desde,
        d.desde, ESQUEMA.efeito_devido_conteudo(d)::jsonb
    from ESQUEMA.efeito_dividas(p_chave) d where p_chave is not null and d.desde = p_vista
        -- A correction depends on what was told last, so only a plan can send it.
        and (p_decisao <> 'reenviar' or ESQUEMA.efeito_devido_conteudo(d) is not null and not exists (
            select from ESQUEMA.reprocessamento r, jsonb_each(r.politica) k(tipo, regra)
            where r.id = d.execucao_id and d.tipo_efeito in (k.regra ->> 'Correction', k.regra ->> 'Retraction')))
        -- After a restore it may have left after all. A run then puts it into review.
        and not exists (select from ESQUEMA.efeito_duvida x, ESQUEMA.evento_arquivado a
            where a.posicao = d.posicao and x.motivo = 'restaurado'
                and ESQUEMA.efeito_duvida_cobre(x, a.ocorrido_em, a.posicao, a.pedido_id))
    limit 1
    on conflict (chave) do nothing;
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
            -- A row that a person has decided about stays, so that the chain of decisions still agrees with the ledger.
            when not f.pode_ter_saido and f.reenvio and f.reaberto is not true then 'incerto'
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
    where chave = any(array(select c from unnest(chaves, motivos, destinos) u(c, m, d)
        where d in ('reaberto', 'recusado') and m <> 'retirado-cancelado'));
end
$$;
revoke execute on function ESQUEMA.efeito_retira(text, text[], text[]) from public;

reset check_function_bodies;
-- End of the copies.

create trigger reprocessamento_comando_reconhece before insert or update on reprocessamento_comando
    for each row execute function reprocessamento_comando_reconhece();

-- Each role may do with the new tables what it may do with the lists of replays. A reviewer binds its resends.
do $$
declare
    direito record;
begin
    for direito in
        select a.privilege_type as nome, 'efeito_devido, efeito_vinculo, reprocessamento_comando, reparo_plano' as tabelas,
            case when a.grantee = 0 then 'public' else quote_ident(pg_get_userbyid(a.grantee)) end as quem
        from pg_class c, aclexplode(c.relacl) a
        where c.oid = 'reprocessamento_efeito'::regclass and a.grantee <> c.relowner
            and a.privilege_type in ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
        union all
        select 'select, insert, update', 'efeito_vinculo', quote_ident(pg_get_userbyid(a.grantee))
        from pg_proc p, aclexplode(p.proacl) a
        where p.oid = 'efeito_decide(text, text, text, timestamptz, boolean, text, interval)'::regprocedure
            and a.grantee not in (0, p.proowner)
    loop
        execute format('grant %s on %s to %s', direito.nome, direito.tabelas, direito.quem);
    end loop;
end
$$;
