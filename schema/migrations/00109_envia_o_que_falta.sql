-- Seeds and people say for which events the ledger has all that was sent of a kind.
create table ESQUEMA.efeito_cobertura (
    id bigint generated always as identity primary key,
    tipo_efeito text not null,
    periodo tstzrange not null,
    posicoes int8range,
    tipos text[],
    pedidos text[],
    semeadura bigint,
    nota text not null default '',
    declarada_por text not null default session_user,
    declarada_em timestamptz not null default clock_timestamp(),
    unique (tipo_efeito, semeadura)
);

insert into ESQUEMA.efeito_cobertura (tipo_efeito, periodo, semeadura, declarada_por, declarada_em)
select semeado.tipo_efeito, semeado.periodo, registro.id, registro.revisor, registro.criado_em
from ESQUEMA.efeito_revisao registro join (
    select efeito.execucao_id, efeito.tipo_efeito, tstzrange(min(momento), max(momento), '[]') as periodo
    from ESQUEMA.efeito_aplicado efeito left join ESQUEMA.evento_arquivado evento on evento.id = efeito.evento_id,
        coalesce(evento.ocorrido_em, efeito.primeira_tentativa_em) momento
    where exists (select from ESQUEMA.efeito_revisao where chave = 'semeadura')
        and starts_with(efeito.execucao_id, 'semeadura/') and momento is not null
    group by 1, 2) semeado on semeado.execucao_id = 'semeadura/' || registro.id
where registro.chave = 'semeadura';

-- The search for a consumer's first record goes on from here, so that it does not read Reprise's own sends again.
create table ESQUEMA.efeito_sem_consumidor (
    tipo_efeito text primary key,
    ate timestamptz not null
);

-- An approver's answer holds for the keys that the approval has shown. The status names those without an answer.
create table ESQUEMA.reprocessamento_aceite (
    execucao_id text not null references ESQUEMA.reprocessamento on delete cascade,
    nome text not null,
    pedido_id text not null,
    aceito boolean not null default true,
    nota text,
    reconhecido_por text,
    primary key (execucao_id, nome, pedido_id)
);

create index reprocessamento_aceite_retido_idx on ESQUEMA.reprocessamento_aceite (execucao_id)
    where not aceito and nota is null;

insert into ESQUEMA.reprocessamento_aceite
select aplicacao.id, 'history', linha.pedido_id
from ESQUEMA.reprocessamento aplicacao join ESQUEMA.reprocessamento_diff linha on linha.execucao_id = aplicacao.simulacao_id
where aplicacao.historico_aceito and aplicacao.estado not in ('concluido', 'cancelado')
    and (linha.antes, linha.antes_estado) is distinct from (linha.depois, linha.depois_estado);

alter table ESQUEMA.reprocessamento drop column historico_aceito;

-- A failure that consists of held effects is over once the ledger has them all.
alter table ESQUEMA.reprocessamento_falha add column efeitos text[];

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/consumer/efeito_reserva.sql
create or replace function ESQUEMA.efeito_reserva(
    p_evento text, p_tipo text, p_conteudo jsonb, p_dono uuid default null, p_ambiente text default null,
    p_ao_falhar text default null, p_parte text default null, p_execucao text default null,
    p_prazo_ms bigint default null, p_janela_ms bigint default null, p_tentativas int default null,
    p_validade_ms bigint default null, p_quarentena_ms bigint default null, p_marca text default null,
    out situacao text, out chave text, out dono uuid, out inicio_ms double precision, out tentativa int,
    out anterior_viva boolean, out reaberto boolean, out motivo text, out desfecho text, out resultado jsonb,
    out marca text)
    language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    politica text := coalesce(p_ao_falhar, 'manter');
    execucao text := coalesce(p_execucao, 'ao-vivo');
    chamada interval := (coalesce(p_prazo_ms, 10000) + 10000) * interval '1 ms'; -- with ledger.DefaultMargin
    validade interval := coalesce(p_validade_ms, 300000) * interval '1 ms';
    quarentena interval := coalesce(p_quarentena_ms * interval '1 ms', validade);
    -- Most providers forget a key within days, and a retry after that would act a second time.
    janela interval := coalesce(p_janela_ms * interval '1 ms', case when politica = 'liberar' then interval '24 hours' end);
    resumo bytea := sha256(convert_to(ESQUEMA.efeito_canonico(p_conteudo, 0), 'UTF8'));
    erro text;
    lugar record;
    agora timestamptz;
    e ESQUEMA.efeito_aplicado;
begin
    chave := ESQUEMA.efeito_chave(p_evento, p_tipo, p_parte);
    erro := case
        when p_conteudo is null then 'an effect needs its content: replays compare it'
        when octet_length(execucao) not between 1 and 512 then 'the id of an execution takes 1 to 512 bytes'
        when politica not in ('liberar', 'manter', 'consultar') then 'the policy is liberar, manter or consultar'
        when p_prazo_ms <= 0 or p_tentativas <= 0 then 'the timeout and the maximum of attempts must be positive'
        when chamada >= validade then 'the lease must be longer than the timeout and a margin of 10 s'
        when chamada > quarentena then 'the quarantine must cover the timeout and a margin of 10 s'
        when janela is not null and politica <> 'liberar' then 'a deduplication window needs the policy liberar'
        when chamada >= janela then 'the deduplication window must be longer than the timeout and a margin of 10 s'
        end;
    if erro is not null then
        raise invalid_parameter_value using message = format('effect %L: %s', chave, erro);
    end if;
    if jsonb_typeof(p_conteudo) = 'string' and p_conteudo #>> '{}' ~ '^(\{.*\}|\[.*\])$' then
        raise warning 'the content of effect % is a string that holds JSON: was it encoded twice?', quote_literal(chave)
            using hint = 'Replays will find it sent with another value. In postgres.js pass sql.json(content).';
    end if;
    p_ambiente := ESQUEMA.efeito_ambiente(p_ambiente);
    p_marca := coalesce(nullif(p_marca, ''), '0/0');
    lugar := ESQUEMA.efeito_continua(split_part(p_marca, '/', 2)::bigint, split_part(p_marca, '/', 1)::int);
    marca := lugar.vez || '/' || lugar.marca;
    if current_setting('synchronous_commit') = 'off' then -- a crash would forget the reservation
        set local synchronous_commit = on;
    end if;

    p_dono := coalesce(p_dono, gen_random_uuid());
    agora := clock_timestamp();
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, criado_em, atualizado_em,
        dono, primeira_tentativa_em, tentativa_em, ao_falhar, conteudo, conteudo_hash, deduplica_ate, reservada_ate,
        quarentena_ate)
    values (chave, p_evento, p_tipo, 'reservado', execucao, agora, agora, p_dono, agora, agora, politica, p_conteudo,
        resumo, agora + janela, agora + validade, agora + quarentena)
    on conflict do nothing;
    if found then
        situacao := 'minha';
        dono := p_dono;
        inicio_ms := date_part('epoch', validade - chamada) * 1000;
        tentativa := 1;
        anterior_viva := false;
        reaberto := false;
        return;
    end if;

    select * into e from ESQUEMA.efeito_aplicado a where a.chave = efeito_reserva.chave;
    if e.estado = 'reservado' then -- a redelivered event locks, and so writes, nothing
        select * into e from ESQUEMA.efeito_aplicado a where a.chave = e.chave for update;
    end if;
    agora := clock_timestamp();
    situacao := case e.estado when 'concluido' then 'ja-registrado' when 'incerto' then 'incerto' else 'em-andamento' end;
    if e.estado is distinct from 'reservado' then
        motivo := e.motivo;
        desfecho := case when e.estado = 'concluido' then coalesce(e.desfecho, 'aplicado') end;
        resultado := nullif(e.resultado, ESQUEMA.expurgo_marca());
        return;
    end if;
    if e.livre or e.dono is distinct from p_dono::text then
        if not e.livre and coalesce(e.reservada_ate, e.atualizado_em + interval '5 minutes') >= agora then
            return;
        end if;
        -- What may have left keeps the policy and the window of its first attempt; the original statements store none.
        if not e.pode_ter_saido or e.ao_falhar is null then
            e.deduplica_ate := case when e.pode_ter_saido then e.criado_em else agora end + janela;
            e.ao_falhar := politica;
        end if;
        e.reenvio := e.livre and e.reenvio;
        motivo := case
            when not e.pode_ter_saido then null
            when e.reenvio then case when resumo <> e.conteudo_hash then 'conteudo-difere' end
            when e.ao_falhar <> 'liberar' then 'abandonada'
            when e.tentativas >= coalesce(p_tentativas, 5) then 'tentativas-esgotadas'
            when e.deduplica_ate < agora + chamada then 'janela-encerrada'
            when e.conteudo_hash <> resumo then 'conteudo-difere'
            when e.atualizado_em + e.espera > agora then 'aguarda-tentativa' end;
        if motivo is not null then
            if not e.reenvio and motivo <> 'aguarda-tentativa' then
                situacao := 'a-revisar';
            end if;
            return;
        end if;
        update ESQUEMA.efeito_aplicado a
        set execucao_id = execucao, atualizado_em = agora, dono = p_dono, tentativas = e.tentativas + 1,
            primeira_tentativa_em = coalesce(e.primeira_tentativa_em, agora), tentativa_em = agora,
            ao_falhar = e.ao_falhar, deduplica_ate = e.deduplica_ate, reservada_ate = agora + validade,
            quarentena_ate = greatest(e.quarentena_ate, agora + quarentena),
            anterior_viva = (e.pode_ter_saido and e.quarentena_ate > agora) is true, espera = null,
            contexto = case when e.pode_ter_saido then e.contexto end, -- a column of migration 68
            motivo = null, pode_ter_saido = true, livre = false, reenvio = e.reenvio, conteudo = p_conteudo, conteudo_hash = resumo
        where a.chave = e.chave returning * into strict e;
    end if;
    situacao := 'minha';
    dono := p_dono;
    inicio_ms := 1000 * date_part('epoch',
        least(e.reservada_ate, case when e.tentativas > 1 and not e.reenvio then e.deduplica_ate end) - agora - chamada);
    tentativa := e.tentativas;
    anterior_viva := e.anterior_viva is true;
    reaberto := e.reaberto is true;
end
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
    -- These did not arrive, and their contents are outdated: see efeito_falta.
    return query
    select f.execucao_id, f.chave, e.posicao, f.tipo_efeito, ''::text, f.motivo, f.atualizado_em
    from ESQUEMA.efeito_aplicado f, lateral (select * from ESQUEMA.evento_arquivado where id = f.evento_id offset 0) e
    where f.estado = 'reservado' and f.livre and f.motivo = 'desatualizado' and (p_chave is null or f.chave = p_chave);
end
$$;

-- Source: functions/ledger/efeito_aplicado_retomada.sql
create or replace function ESQUEMA.efeito_aplicado_retomada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
begin
    -- Such a consumer takes a reservation for stale after five minutes.
    if (old.estado = 'reservado' and new.atualizado_em - old.atualizado_em > interval '5 minutes') is not true then
        return new;
    end if;
    -- Other clients change one of these.
    if (new.dono, new.tentativas, new.tentativa_em, new.pode_ter_saido, new.livre)
        is distinct from (old.dono, old.tentativas, old.tentativa_em, old.pode_ter_saido, old.livre) then
        return new;
    end if;
    if not old.livre and old.reservada_ate > clock_timestamp() then
        return null;
    end if;
    if old.pode_ter_saido and (old.ao_falhar in ('manter', 'consultar') or old.deduplica_ate < clock_timestamp()) then
        return null;
    end if;
    new.dono := null;
    new.tentativas := old.tentativas + 1;
    new.tentativa_em := clock_timestamp();
    new.reservada_ate := null;
    if old.quarentena_ate is not null then -- that of the earlier attempt would let a person decide beside this one
        new.quarentena_ate := greatest(old.quarentena_ate, new.tentativa_em + interval '5 minutes');
    end if;
    new.pode_ter_saido := true;
    new.livre := false;
    new.motivo := null;
    new.reenvio := false; -- a person's permission is for one send
    return new;
end
$$;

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
        -- The values that a reviewer has given to the step of a repair file go with its resend.
        perform ESQUEMA.reparo_emenda(a.posicao, a.tipo, (a.payload - 'set' - 'unset') || (a.payload -> 'unset' -> linha.chave))
        from ESQUEMA.evento_arquivado a where a.id = linha.evento_id and a.posicao < 0 and a.payload -> 'unset' ? linha.chave;
        return;
    end if;
    update ESQUEMA.efeito_aplicado e
    set estado = 'incerto', desfecho = null, livre = false, reenvio = false,
        -- A resend that had become a debt may have left after all.
        pode_ter_saido = e.pode_ter_saido or e.motivo is not distinct from 'desatualizado',
        reaberto = case when e.motivo is distinct from 'desatualizado' then e.reaberto end,
        resultado = case when e.resultado ? 'recibo_informado' then e.resultado->'resposta' else e.resultado end,
        motivo = coalesce(desfeita.motivo_antes, 'erro-desconhecido'),
        quarentena_ate = coalesce(e.quarentena_ate, case when not desfeita.forcada then desfeita.criado_em end),
        atualizado_em = registro.criado_em -- a new version: nobody has seen it, nor asked for a decision about it
    where e.chave = linha.chave;
end
$$;
revoke execute on function ESQUEMA.efeito_desfaz(bigint, text, text) from public;

-- Source: functions/review/efeito_falta.sql
create or replace function ESQUEMA.efeito_falta(p_chave text, p_memoria interval) returns boolean
    language sql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
    with devido as (
        update ESQUEMA.efeito_aplicado e
        set motivo = 'desatualizado', reaberto = true, pode_ter_saido = false, tentativas = 0
        where e.chave = p_chave and e.estado = 'reservado' and e.livre and e.reenvio and e.pode_ter_saido
            and (p_memoria = interval '0'
                or greatest(e.tentativa_em, e.primeira_tentativa_em, e.criado_em) + p_memoria < clock_timestamp())
        returning e.chave)
    select exists (select from devido)
$$;
revoke execute on function ESQUEMA.efeito_falta(text, interval) from public;

-- Source: functions/seed/semeadura_cobre.sql
create or replace function ESQUEMA.semeadura_cobre(p_registro bigint, p_tipo text, p_de timestamptz, p_ate timestamptz)
    returns void language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
begin
    perform ESQUEMA.semeadura_consta(p_registro);
    insert into ESQUEMA.efeito_cobertura as coberto (tipo_efeito, periodo, semeadura)
    select p_tipo, tstzrange(p_de, p_ate, '[]'), p_registro where p_de <= p_ate
    on conflict (tipo_efeito, semeadura) do update set periodo = range_merge(coberto.periodo, excluded.periodo);
end
$$;
revoke execute on function ESQUEMA.semeadura_cobre(bigint, text, timestamptz, timestamptz) from public;

-- Source: functions/seed/semeadura_grava.sql
create or replace function ESQUEMA.semeadura_grava(p_registro bigint, p_chaves text[], p_eventos text[], p_tipos text[], p_conteudos text[],
        p_saidas timestamptz[], out novos bigint, out resolvidos bigint, out iguais bigint, out outros bigint, out pendentes bigint,
        out arquivados bigint, out divergem text[])
    language plpgsql security definer set search_path = pg_catalog, pg_temp set plan_cache_mode = force_custom_plan as $$
begin
    if p_registro is not null then
        perform ESQUEMA.semeadura_consta(p_registro);
        perform ESQUEMA.semeadura_cobre(p_registro, n.tipo_efeito, min(momento), max(momento))
        from unnest(p_eventos, p_tipos, p_saidas) n(evento_id, tipo_efeito, saida),
            coalesce((select a.ocorrido_em from ESQUEMA.evento_arquivado a where a.id = n.evento_id), n.saida) momento
        group by n.tipo_efeito;
    end if;
    with lote as materialized (
        select n.*, e.estado,
            -- An older export still shows a message as sent that a newer one has shown as failed.
            ESQUEMA.efeito_falhou_depois(e.chave, e.motivo) is not true and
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

-- Source: functions/waiting/reprocessamento_situacao.sql
create or replace function ESQUEMA.reprocessamento_situacao(r ESQUEMA.reprocessamento) returns text language plpgsql stable
    set search_path = pg_catalog, pg_temp as $$
declare
    posteriores ESQUEMA.reprocessamento[];
begin
    if r.estado = 'cancelado' or r.revertido_em >= r.terminado_em then
        return 'retirado';
    elsif r.estado in ('concluido', 'pausado') then
        return r.estado;
    elsif r.terminado_em is null then
        return 'aberto';
    end if;
    posteriores := array(
        select n from ESQUEMA.reprocessamento n
        where n.terminado_em > r.terminado_em and n.planejado_em >= r.terminado_em
          and n.modo = 'aplicar' and n.manipulador = r.manipulador
          and n.estado in ('concluido', 'parcial') and (n.revertido_em >= n.terminado_em) is not true
          and (n.faixa && r.faixa or isempty(n.faixa) or isempty(r.faixa)) is not false
          and not exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = n.id and not p.concluida)
          and not exists (select from jsonb_each(nullif(r.politica, 'null')) k(tipo, regra)
              where k.regra ->> 'Mode' = 'aplicar' and n.politica -> k.tipo ->> 'Mode' is distinct from 'aplicar'));
    if exists (
        select from unnest(posteriores) n
        where tstzrange(n.janela_de, n.janela_ate) @> tstzrange(r.janela_de, r.janela_ate)
          and (n.posicao_de is null
              or int8range(n.posicao_de, n.posicao_ate, '[]') @> coalesce(r.faixa, int8range(r.posicao_de, r.posicao_ate, '[]')))
          and (n.tipos = '{}' or r.tipos <> '{}' and n.tipos @> r.tipos)
          and (n.pedidos = '{}' or r.pedidos <> '{}' and n.pedidos @> r.pedidos)
          and coalesce(r.pedidos_excluidos, '{}') @> coalesce(n.pedidos_excluidos, '{}')) then
        return 'reparado';
    end if;
    if r.estado = 'parcial'
        and not exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = r.id and not p.concluida)
        and not exists (select from ESQUEMA.efeito_espera w where w.execucao_id = r.id)
        -- These reasons for a partial end are about other events than those below.
        and not exists (select from jsonb_array_elements(r.resumo_msg) motivo
            where motivo ->> 'codigo' in ('pendentes', 'lacuna-aberta', 'sem-politica'))
        and (
            with pendente as (
                -- An event has failed. If it only has held effects, somebody may have sent or discarded those since.
                select f.posicao, f.efeitos is not null and not exists (
                    select from unnest(f.efeitos) retido where not exists (
                        select from ESQUEMA.efeito_aplicado where chave = retido and estado <> 'reservado' offset 0)
                    ) as resolvido
                from ESQUEMA.reprocessamento_falha f where f.execucao_id = r.id
                union all
                -- An effect could not be corrected, because nobody knew whether it had arrived.
                select (select posicao from ESQUEMA.evento_arquivado where id = efeito.evento_id),
                    efeito.estado = 'concluido' and d.correcao is null
                        and (efeito.desfecho in ('descartado', 'recusado') or efeito.conteudo = d.enviaria)
                from ESQUEMA.reprocessamento_divergencia d
                    left join lateral (select * from ESQUEMA.efeito_aplicado where chave = d.chave offset 0) efeito on true
                where d.execucao_id = r.id and d.em_duvida and r.resumo_msg @> '[{"codigo": "sem-correcao"}]')
            select bool_and(resolvido is true or exists (
                select from unnest(posteriores) n, ESQUEMA.evento_arquivado e
                where e.posicao = pendente.posicao and n.faixa @> e.posicao
                  and tstzrange(n.janela_de, n.janela_ate) @> e.ocorrido_em
                  and (n.tipos = '{}' or e.tipo = any(n.tipos)) and (n.pedidos = '{}' or e.pedido_id = any(n.pedidos))
                  and (e.pedido_id = any(n.pedidos_excluidos)) is not true
                  -- The later apply reports by itself what it could not correct.
                  and not exists (select from ESQUEMA.reprocessamento_falha o where o.execucao_id = n.id and o.posicao = e.posicao)
                offset 0))
            from pendente) then
        return 'reparado';
    end if;
    return 'aberto';
end
$$;

-- Source: functions/restore/efeito_duvida_aprovados.sql
create or replace function ESQUEMA.efeito_duvida_aprovados(p_unicas boolean) returns bigint
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
    n bigint;
begin
    perform ESQUEMA.efeito_em_duvida();
    insert into ESQUEMA.efeito_aplicado
        (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate, conteudo, conteudo_hash)
    select chave, evento, tipo, 'incerto', 'recuperacao', 'restaurado', clock_timestamp(),
        conteudo::jsonb, sha256(convert_to(conteudo, 'UTF8'))
    from (
        select ESQUEMA.efeito_chave(e.id, l.tipo_efeito, coalesce(u.parte, '')) as chave, e.id as evento, l.tipo_efeito as tipo,
            case when p_unicas and min(u.conteudo) = max(u.conteudo) and bool_and(exists (
                select from jsonb_each(r.politica) k(tipo, regra)
                where l.tipo_efeito in (k.regra ->> 'Correction', k.regra ->> 'Retraction')))
            then nullif(min(u.conteudo), '') end as conteudo
        from ESQUEMA.reprocessamento r
        join ESQUEMA.reprocessamento_efeito l on l.execucao_id = r.simulacao_id and l.destino = 'applied'
        cross join unnest(l.posicoes, l.partes, l.conteudos) u(posicao, parte, conteudo)
        cross join lateral (select * from ESQUEMA.evento_arquivado a where a.posicao = u.posicao offset 0) e
        where r.modo = 'aplicar' and r.estado <> 'concluido' and ESQUEMA.reprocessamento_duvidoso(r)
            and r.politica -> l.tipo_efeito ->> 'Mode' = 'aplicar' and (e.pedido_id = any(r.pedidos_excluidos)) is not true
            and e.payload <> ESQUEMA.expurgo_marca() and u.conteudo is distinct from ESQUEMA.expurgo_marca()::text
        group by 1, 2, 3) aprovado
    order by 1 on conflict (chave) do nothing;
    get diagnostics n = row_count;
    return n;
end
$$;
revoke execute on function ESQUEMA.efeito_duvida_aprovados(boolean) from public;

reset check_function_bodies;
-- End of the copies.

-- Each role gets the rights that it has on the objects of the same purpose.
do $$
declare
    direito record;
begin
    for direito in
        select a.privilege_type || ' on ESQUEMA.' || tabela as nome, a.grantee
        from pg_class c, aclexplode(c.relacl) a,
            unnest('{efeito_cobertura, efeito_sem_consumidor, reprocessamento_aceite}'::text[]) tabela
        where c.oid = 'ESQUEMA.efeito_devido'::regclass and a.grantee <> c.relowner
        union all
        select direito_novo, a.grantee from pg_proc p, aclexplode(p.proacl) a,
            unnest(array['insert, delete on ESQUEMA.efeito_cobertura',
                'execute on function ESQUEMA.semeadura_cobre']) direito_novo
        where p.oid = 'ESQUEMA.semeadura_registra(text, text, text)'::regprocedure and a.grantee <> p.proowner
        union all
        select 'execute on function ESQUEMA.efeito_falta', a.grantee from pg_proc p, aclexplode(p.proacl) a
        where p.oid in ('ESQUEMA.semeadura_registra(text, text, text)'::regprocedure,
            'ESQUEMA.efeito_retira(text, text[], text[])'::regprocedure) and a.grantee <> p.proowner
    loop
        execute format('grant %s to %s', direito.nome,
            case when direito.grantee = 0 then 'public' else quote_ident(pg_get_userbyid(direito.grantee)) end);
    end loop;
end
$$;
