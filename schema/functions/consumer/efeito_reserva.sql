-- Reserves an effect, or says why it must not be sent. A repetition with the same token finds a reservation whose reply
-- was lost. Without enable_seqscan a session would keep the plans that it made for a small ledger.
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
