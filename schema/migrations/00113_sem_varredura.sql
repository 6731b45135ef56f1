-- The search for a repair's requests takes many effects at once.
drop function ESQUEMA.reparo_parecido(text, text, jsonb, boolean);

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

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
    passo text;
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.efeito_aplicado'::regclass then
        raise exception 'this function serves efeito_aplicado alone' using errcode = 'insufficient_privilege';
    end if;
    select exists (select from ESQUEMA.efeito_parada),
        exists (select from ESQUEMA.efeito_duvida),
        exists (select from ESQUEMA.reprocessamento r
            where r.id = new.execucao_id and (r.estado in ('pausado', 'cancelado') or r.revertido_em is not null)),
        exists (select from ESQUEMA.efeito_destino d where ESQUEMA.reparo_usou(d.destino))
    into paradas, duvida, detido, reparos;
    if not (paradas or duvida or detido or reparos) then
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
        p_outro_caminho boolean) returns table (lugar int, passo text)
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
            and (f.desfecho in ('aplicado', 'confirmado') or f.estado = 'incerto'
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

reset check_function_bodies;
-- End of the copies.
