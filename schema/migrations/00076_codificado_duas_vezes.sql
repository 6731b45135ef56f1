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
    if jsonb_typeof(p_payload) = 'string' and p_payload #>> '{}' ~ '^(\{.*\}|\[.*\])$' then
        raise warning 'the payload of event % is a string that holds JSON: was it encoded twice?', quote_literal(p_id)
            using hint = 'In postgres.js pass sql.json(payload).';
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
    janela interval := p_janela_ms * interval '1 ms';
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
            pode_ter_saido = true, livre = false, reenvio = e.reenvio, conteudo = p_conteudo, conteudo_hash = resumo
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

reset check_function_bodies;
-- End of the copies.
