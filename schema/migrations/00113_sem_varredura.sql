-- The search for a repair's requests takes many effects at once.
drop function ESQUEMA.reparo_parecido(text, text, jsonb, boolean);

-- A queue is often empty when it is analyzed. The planner then took this index for a search by position too, and read
-- all of it each time. Only a query that names a partition can use it now.
drop index ESQUEMA.efeito_espera_fila_idx;
create index efeito_espera_fila_idx on ESQUEMA.efeito_espera (particao, fila, execucao_id, vez, posicao)
    where particao is not null;

-- A repair finds its plans and their applies by the beginning of the plan's id, several times in each run.
create index reprocessamento_plano_idx on ESQUEMA.reprocessamento (coalesce(simulacao_id, id) text_pattern_ops);

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/consumer/efeito_conclui.sql
create or replace function ESQUEMA.efeito_conclui(p_chave text, p_dono uuid, p_resposta text default null) returns text
    language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    recibo jsonb := ESQUEMA.efeito_resposta(p_resposta);
    e ESQUEMA.efeito_aplicado;
begin
    if current_setting('synchronous_commit') = 'off' then
        set local synchronous_commit = on;
    end if;
    for passo in 1..2 loop -- the second for a row that was lost
        update ESQUEMA.efeito_aplicado a
        set estado = 'concluido', desfecho = 'aplicado', resultado = recibo, reenvio = false, reservada_ate = null,
            quarentena_ate = null, deduplicador = null, atualizado_em = clock_timestamp()
        -- "is true" keeps the planner from the index of all reservations.
        where a.chave = p_chave and (a.dono = p_dono::text and a.estado = 'reservado') is true;
        if found then
            return 'aplicado';
        end if;
        e := ESQUEMA.efeito_travado(p_chave, p_dono);
    end loop;
    if e.dono = p_dono::text and e.estado = 'concluido' and e.desfecho is distinct from 'recusado' then
        return 'aplicado';
    end if;
    insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe, resposta)
    values (p_chave, e.execucao_id, p_dono, 'resposta-tardia', 'conclusao: ', recibo);
    return 'resposta-tardia';
end
$$;

-- Source: functions/consumer/efeito_falha.sql
create or replace function ESQUEMA.efeito_falha(
    p_chave text, p_dono uuid, p_falha text, p_motivo text default null, p_detalhe text default null,
    p_resposta text default null, p_espera_ms bigint default null, p_prazo_ms bigint default null,
    p_tentativas int default null, out situacao text, out motivo text)
    language plpgsql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    e ESQUEMA.efeito_aplicado := ESQUEMA.efeito_travado(p_chave, p_dono);
    agora timestamptz := clock_timestamp();
    quarentena interval := coalesce(date_part('epoch', e.quarentena_ate - e.tentativa_em), 300) * interval '1 s';
    causa text := left(coalesce(nullif(p_motivo, ''), 'erro-desconhecido'), 128); -- 512 bytes at most
    texto text := concat_ws(': ', causa, left(nullif(p_detalhe, ''), 4096));
    recibo jsonb := ESQUEMA.efeito_resposta(p_resposta);
begin
    if (p_falha in ('nao-enviado', 'recusado', 'falha-ambigua')) is not true then
        raise invalid_parameter_value using message = 'a failure is nao-enviado, recusado or falha-ambigua';
    end if;
    if current_setting('synchronous_commit') = 'off' then
        set local synchronous_commit = on;
    end if;
    if p_falha = 'recusado' then
        recibo := jsonb_build_object('motivo', causa)
            || case when recibo is null then '{}' else jsonb_build_object('resposta', recibo) end;
    end if;
    if e.dono is distinct from p_dono::text or e.estado <> 'reservado' then
        if not exists (select from ESQUEMA.efeito_ocorrencia o where o.chave = p_chave and o.dono = p_dono::text
                and (o.tipo = p_falha or p_falha = 'recusado' and starts_with(o.detalhe, 'recusa-apos-duvida'))) then
            situacao := 'resposta-tardia';
            insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe, resposta)
            values (p_chave, e.execucao_id, p_dono, situacao, p_falha || ': ' || texto, recibo);
            return;
        end if;
    else
        -- The refusal of one request says nothing about an earlier one.
        if p_falha = 'recusado' and (e.anterior_viva or e.tentativas > 1 and not e.reenvio) then
            p_falha := 'falha-ambigua';
            causa := 'recusa-apos-duvida';
            texto := causa || ': ' || texto;
            recibo := recibo -> 'resposta';
        end if;
        if p_falha = 'nao-enviado' then
            update ESQUEMA.efeito_aplicado a
            set dono = null, livre = true, tentativas = e.tentativas - 1, pode_ter_saido = e.tentativas > 1,
                atualizado_em = agora
            where a.chave = p_chave returning * into strict e;
        elsif p_falha = 'recusado' then
            update ESQUEMA.efeito_aplicado a
            set estado = 'concluido', desfecho = 'recusado', resultado = recibo, reenvio = false, reservada_ate = null,
                quarentena_ate = null, deduplicador = null, atualizado_em = agora
            where a.chave = p_chave returning * into strict e;
        else
            e.motivo := case
                when e.ao_falhar <> 'liberar' or causa = 'recusa-apos-duvida' then causa
                when coalesce(p_tentativas, 5) <= e.tentativas then 'tentativas-esgotadas'
                when e.deduplica_ate < agora + (coalesce(p_prazo_ms, 10000) + 10000) * interval '1 ms'
                    then 'janela-encerrada' end;
            update ESQUEMA.efeito_aplicado a
            set estado = case when e.motivo is null then 'reservado' else 'incerto' end, livre = e.motivo is null,
                motivo = e.motivo, quarentena_ate = agora + quarentena,
                consultar_em = case when e.ao_falhar = 'consultar' then agora + interval '1 minute' end,
                espera = least((e.deduplica_ate - agora) / 2, case when causa = 'anterior-em-curso'
                    then quarentena + interval '10 s' else coalesce(p_espera_ms, 0) * interval '1 ms' end),
                dono = null, reenvio = false, atualizado_em = agora
            where a.chave = p_chave returning * into strict e;
        end if;
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, dono, tipo, detalhe, resposta)
        values (p_chave, e.execucao_id, p_dono, p_falha, texto, recibo);
    end if;
    situacao := case when e.estado = 'incerto' then 'incerto' when e.desfecho = 'recusado' then 'recusado'
        else 'em-andamento' end;
    motivo := coalesce(e.motivo, case when p_falha = 'nao-enviado' then p_falha else causa end);
end
$$;

-- Source: functions/ledger/efeito_aplicado_apagada.sql
create or replace function ESQUEMA.efeito_aplicado_apagada() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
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

-- Source: functions/ledger/efeito_aplicado_decidido.sql
create or replace function ESQUEMA.efeito_aplicado_decidido() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
declare
    verbo text := case new.desfecho when 'confirmado' then 'confirmar' when 'descartado' then 'descartar' else 'reenviar' end;
begin
    -- A late success only says that the provider accepted what an export has shown as failed since.
    if tg_op = 'UPDATE' and old.motivo in ('falhou-depois', 'pode-ter-falhado', 'falhou-corrigido')
            and new.estado = 'concluido' and coalesce(new.desfecho, 'aplicado') = 'aplicado' then
        return null;
    end if;
    if tg_op = 'UPDATE' and (new.desfecho in ('confirmado', 'descartado') and new.desfecho is distinct from old.desfecho
            or new.reenvio and not old.reenvio
            or old.estado = 'incerto' and new.estado = 'reservado') is not true then
        return new;
    end if;
    if tg_op = 'UPDATE'
       and current_user = (select pg_get_userbyid(proowner) from pg_proc
                           where oid = 'ESQUEMA.efeito_decide(text,text,text,timestamptz,boolean,text,interval)'::regprocedure)
       and exists (select from ESQUEMA.efeito_revisao r
                   where r.chave = new.chave and r.versao_vista = old.atualizado_em and r.decisao = verbo) then
        return new;
    end if;
    raise exception 'what is uncertain is settled, or sent once more, by efeito_decide alone (%)', quote_literal(new.chave)
        using errcode = 'insufficient_privilege';
end
$$;

-- Source: functions/ledger/efeito_aplicado_desfeito.sql
create or replace function ESQUEMA.efeito_aplicado_desfeito() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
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

-- Source: functions/ledger/efeito_aplicado_pedido.sql
create or replace function ESQUEMA.efeito_aplicado_pedido() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp
    set plan_cache_mode = force_generic_plan
    set enable_seqscan = off set jit = off as $$
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.efeito_aplicado'::regclass then
        raise exception 'this function serves efeito_aplicado alone' using errcode = 'insufficient_privilege';
    end if;
    new.pedido := coalesce((select left(a.pedido_id, 256) from ESQUEMA.evento_arquivado a where a.id = new.evento_id), '');
    return new;
end
$$;
revoke execute on function ESQUEMA.efeito_aplicado_pedido() from public;

-- Source: functions/ledger/efeito_aplicado_portao.sql
create or replace function ESQUEMA.efeito_aplicado_portao() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
declare
    paradas boolean;
    parada boolean;
    duvida boolean;
    detido boolean;
    reparos boolean;
    vizinhos_desde timestamptz;
    passo text;
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.efeito_aplicado'::regclass then
        raise exception 'this function serves efeito_aplicado alone' using errcode = 'insufficient_privilege';
    end if;
    select exists (select from ESQUEMA.efeito_parada),
        exists (select from ESQUEMA.efeito_duvida),
        exists (select from ESQUEMA.reprocessamento r
            where r.id = new.execucao_id and (r.estado in ('pausado', 'cancelado') or r.revertido_em is not null)),
        exists (select from ESQUEMA.efeito_destino d where ESQUEMA.reparo_usou(d.destino)),
        (select r.criado_em from ESQUEMA.reprocessamento r where r.id = new.execucao_id and exists (
            select from ESQUEMA.efeito_destino d join ESQUEMA.destino_maquina proprio using (destino)
            join ESQUEMA.destino_maquina outro using (maquina)
            where outro.destino <> d.destino and ESQUEMA.reparo_usou(outro.destino)))
    into paradas, duvida, detido, reparos, vizinhos_desde;
    if not (paradas or duvida or detido or reparos or vizinhos_desde is not null) then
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
    if reparos and exists (select from ESQUEMA.efeito_destino where tipo_efeito = new.tipo_efeito) then
        passo := (select parecido.passo
            from ESQUEMA.reparo_parecidos(new.tipo_efeito, array[new.evento_id], array[new.conteudo], false) parecido);
    end if;
    -- An approval asks about what repairs have sent by other paths of the host, but cannot know of a later one.
    if passo is null and vizinhos_desde is not null
            and exists (select from ESQUEMA.efeito_destino where tipo_efeito = new.tipo_efeito) then
        passo := (select parecido.passo from ESQUEMA.reparo_parecidos(
            new.tipo_efeito, array[new.evento_id], array[new.conteudo], true, vizinhos_desde) parecido);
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

-- Source: functions/ledger/efeito_aplicado_tardia.sql
create or replace function ESQUEMA.efeito_aplicado_tardia() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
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

-- Source: functions/purge/expurgo_reabre.sql
create or replace function ESQUEMA.expurgo_reabre() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp
    set plan_cache_mode = force_generic_plan
    set enable_seqscan = off set jit = off as $$
begin
    if tg_relid = 'ESQUEMA.efeito_ocorrencia'::regclass then
        update ESQUEMA.efeito_aplicado set expurgo = '' where chave = new.chave and expurgo <> '';
    elsif coalesce(pg_partition_root(tg_relid), tg_relid) = 'ESQUEMA.efeito_aplicado'::regclass then
        new.expurgo := '';
    elsif coalesce(pg_partition_root(tg_relid), tg_relid) = 'ESQUEMA.evento_arquivado'::regclass then
        update ESQUEMA.efeito_aplicado set expurgo = '' where chave = any(ESQUEMA.expurgo_chaves(array[old.id])) and expurgo <> '';
    else
        raise exception 'this function serves ledger and archive alone' using errcode = 'insufficient_privilege';
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.expurgo_reabre() from public;

-- Source: functions/repair/destino_maquina_anota.sql
create or replace function ESQUEMA.destino_maquina_anota(p_maquinas jsonb) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
begin
    insert into ESQUEMA.destino_maquina (destino, maquina)
    select key, value from jsonb_each_text(p_maquinas) order by 1 on conflict do nothing;
    perform ESQUEMA.efeito_destino_amostra(d.tipo_efeito, '{}', '{}')
    from ESQUEMA.efeito_destino d join ESQUEMA.destino_maquina proprio using (destino)
    where d.comuns is null and exists (
        select from ESQUEMA.destino_maquina outro
        where outro.maquina = proprio.maquina and outro.destino <> proprio.destino
            and exists (select from ESQUEMA.reparo_valor v where v.destino = outro.destino offset 0));
end
$$;
revoke execute on function ESQUEMA.destino_maquina_anota(jsonb) from public;

-- Source: functions/repair/efeito_destino_amostra.sql
create or replace function ESQUEMA.efeito_destino_amostra(p_tipo text, p_pedidos text[], p_conteudos text[]) returns void
    language sql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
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
    language sql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
    insert into ESQUEMA.efeito_destino (tipo_efeito, destino)
    select * from unnest(p_tipos, p_destinos) order by 1, 2 on conflict do nothing;
    select distinct tipo_efeito from ESQUEMA.efeito_destino d
    where tipo_efeito = any(p_tipos) and ESQUEMA.reparo_usou(d.destino);
$$;
revoke execute on function ESQUEMA.efeito_destino_anota(text[], text[]) from public;

-- Source: functions/repair/reparo_anota_chamadas.sql
create or replace function ESQUEMA.reparo_anota_chamadas(p_destino text, p_planejado timestamptz, p_chaves text[],
        p_conteudos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off as $$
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

-- Source: functions/repair/reparo_antecipou.sql
create or replace function ESQUEMA.reparo_antecipou(p_evento text, p_tipo text, p_conteudo jsonb) returns text
    language sql stable set search_path = pg_catalog, pg_temp as $$
    select passo from ESQUEMA.reparo_parecidos(p_tipo, array[p_evento], array[p_conteudo], false)
$$;

-- Source: functions/repair/reparo_parecidos.sql
create or replace function ESQUEMA.reparo_parecidos(p_tipo text, p_eventos text[], p_conteudos jsonb[],
        p_outro_caminho boolean, p_desde timestamptz default '-infinity') returns table (lugar int, passo text)
    language plpgsql stable set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off
    set plan_cache_mode = force_generic_plan as $$
begin
    return query with alvo as materialized (
        select caminho.destino, coalesce(d.comuns, '{}') as comuns
        from ESQUEMA.efeito_destino d, lateral (
            select d.destino where not p_outro_caminho
            union all
            select outro.destino from ESQUEMA.destino_maquina proprio join ESQUEMA.destino_maquina outro using (maquina)
            where p_outro_caminho and proprio.destino = d.destino and outro.destino <> d.destino) caminho
        where d.tipo_efeito = p_tipo and ESQUEMA.reparo_usou(caminho.destino))
    select distinct on (efeito.numero) efeito.numero::int, parecido.chave
    from alvo, unnest(p_eventos, p_conteudos) with ordinality efeito(evento, conteudo, numero),
    lateral (select pedido_id, ocorrido_em from ESQUEMA.evento_arquivado where id = efeito.evento offset 0) e,
    lateral (
        select coalesce(array_agg(valor) filter (where not palavra), array_agg(valor) filter (where palavra)
                || array(select valor from ESQUEMA.reparo_valores(to_jsonb(efeito.evento))))
            || array(select valor from ESQUEMA.reparo_valores(to_jsonb(e.pedido_id))) as valores,
            -- The row of "order-18" has the id 18, but so do rows of other tables. Two addresses tell them apart.
            array(select valor
                from ESQUEMA.reparo_valores(to_jsonb(substring(e.pedido_id from '[^-_/:]+$')))) as finais
        from ESQUEMA.reparo_valores(efeito.conteudo) where valor <> all(alvo.comuns) offset 0) marcas,
    lateral (
        select v.chave from unnest(valores || finais) marca, lateral (
            select chave from ESQUEMA.reparo_valor
            where destino = alvo.destino and valor = marca and planejado_em >= e.ocorrido_em offset 0) v,
            lateral (select * from ESQUEMA.efeito_aplicado where chave = v.chave offset 0) f
        where (marca = any(valores) or (f.conteudo::text ~ '@' and efeito.conteudo::text ~ '@') is not true)
            and f.atualizado_em >= p_desde and (f.desfecho in ('aplicado', 'confirmado') or f.estado = 'incerto'
                or (f.estado = 'reservado' and (not f.livre or f.pode_ter_saido)))
        limit 1) parecido
    order by efeito.numero, parecido.chave;
end
$$;

-- Source: functions/repair/reparo_usou.sql
create or replace function ESQUEMA.reparo_usou(p_destino text) returns boolean
    language plpgsql stable set search_path = pg_catalog, pg_temp set enable_seqscan = off set enable_bitmapscan = off
    set jit = off set plan_cache_mode = force_generic_plan as $$
begin
    return exists (select from ESQUEMA.reparo_valor where destino = p_destino);
end
$$;

-- Source: functions/repair/reparo_valores.sql
create or replace function ESQUEMA.reparo_valores(p_conteudo jsonb) returns table (valor bigint, palavra boolean)
    language sql immutable
begin atomic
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
    group by 1;
end;

-- Source: functions/review/efeito_decide.sql
create or replace function ESQUEMA.efeito_decide(p_chave text, p_decisao text, p_nota text, p_vista timestamptz, p_forcar boolean,
        p_origem text, p_espera interval,
        out situacao text, out estado text, out restante float8, out id bigint, out revisor text, out forcada boolean, out motivo text,
        out criado_em timestamptz, out hash_anterior bytea, out hash bytea)
    language plpgsql security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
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
        -- The search for debts is dear, and this spares it a row that exists.
        and not exists (select from ESQUEMA.efeito_aplicado where chave = p_chave)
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
    select * into recusado from (select * from ESQUEMA.efeito_aplicado where chave = p_chave offset 0) e
    where e.chave = p_chave and e.desfecho = 'recusado' and case p_decisao
        when 'reenviar' then e.conteudo is distinct from ESQUEMA.expurgo_marca()
        else true end;
    if found then
        linha.motivo := 'recusado';
        -- Earlier versions took the refusal of a retry for final. The attempt before it may have acted: that needs force.
        linha.quarentena := (p_decisao <> 'confirmar' and recusado.tentativas > 1 and recusado.anterior_viva is null)::int;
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
            -- Later effects must not quote a refusal as the answer. Its occurrence keeps it.
            resultado = case when p_decisao <> 'confirmar' or recusado.chave is null then e.resultado end,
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

-- Source: functions/review/efeito_revisao_acrescenta.sql
create or replace function ESQUEMA.efeito_revisao_acrescenta(p_chave text, p_decisao text, p_origem text, p_nota text, p_forcada boolean,
        p_estado text, p_motivo text, p_vista timestamptz)
    returns ESQUEMA.efeito_revisao language plpgsql set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
declare
    anterior bytea;
    agora timestamptz;
    nova ESQUEMA.efeito_revisao;
begin
    perform ESQUEMA.efeito_revisao_espera();
    select hash into anterior from ESQUEMA.efeito_revisao order by id desc limit 1;
    anterior := coalesce(anterior, '');
    agora := clock_timestamp();
    insert into ESQUEMA.efeito_revisao (chave, decisao, revisor, origem, nota, forcada, estado_antes, motivo_antes, versao_vista,
        criado_em, hash_anterior, hash)
    values (p_chave, p_decisao, session_user, p_origem, p_nota, p_forcada, p_estado, p_motivo, p_vista, agora, anterior,
        ESQUEMA.efeito_revisao_hash(anterior, array[p_chave, p_decisao, session_user::text, p_origem, p_nota, p_forcada::text,
            p_estado, coalesce('+' || p_motivo, '-'), ESQUEMA.efeito_revisao_instante(p_vista), ESQUEMA.efeito_revisao_instante(agora)]))
    returning * into nova;
    return nova;
end
$$;
revoke execute on function ESQUEMA.efeito_revisao_acrescenta(text, text, text, text, boolean, text, text, timestamptz) from public;

-- Source: functions/waiting/efeito_espera_atras.sql
create or replace function ESQUEMA.efeito_espera_atras(p_chave text) returns bigint
    language plpgsql stable set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
begin
    if not exists (select from ESQUEMA.efeito_espera) then
        return 0;
    end if;
    return (select count(distinct w.chave)
    from ESQUEMA.efeito_espera_execucoes() x(id),
        (select * from ESQUEMA.efeito_aplicado where chave = p_chave offset 0) f,
        lateral (select * from ESQUEMA.evento_arquivado where id = f.evento_id offset 0) a,
        lateral (select posicao from ESQUEMA.evento_arquivado
            where pedido_id = a.pedido_id and versao >= a.versao and x.id is not null offset 0) e,
        lateral (select * from ESQUEMA.efeito_espera where execucao_id = x.id and posicao = e.posicao offset 0) w
    where (f.estado <> 'concluido' or f.desfecho = 'recusado') and f.tipo_efeito = any(w.segue)
      and (e.posicao = a.posicao) = (w.atras_posicao = w.posicao));
end
$$;

reset check_function_bodies;
-- End of the copies.
