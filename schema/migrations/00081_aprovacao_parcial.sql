-- An approval may leave keys out of its apply. They are a part of what was approved, so they never change.
alter table reprocessamento add column pedidos_excluidos text[]
    constraint reprocessamento_pedidos_excluidos_check
    check (pedidos_excluidos is null or modo = 'aplicar' and simulacao_id is not null
        and cardinality(pedidos_excluidos) > 0 and array_position(pedidos_excluidos, null) is null);

create trigger reprocessamento_exclui before update of pedidos_excluidos on reprocessamento for each row
    when (new.pedidos_excluidos is distinct from old.pedidos_excluidos) execute function reprocessamento_significa();

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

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
                and (a.pedido_id = any(new.pedidos_excluidos)) is not true
                and not exists (select from ESQUEMA.reprocessamento_falha f where f.execucao_id = new.id and f.posicao = a.posicao)
                and not exists (select from ESQUEMA.evento_arquivado b where b.pedido_id = a.pedido_id and b.versao > a.versao));
    return null;
end
$$;
revoke execute on function ESQUEMA.excecao_regrava() from public;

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
    corrigem text[] := array(
        select id from unnest(ESQUEMA.expurgo_poupa()) id
        where exists (select from ESQUEMA.reprocessamento_divergencia d where d.execucao_id = id and d.correcao is not null));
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
    if corrigem <> '{}' then
        chaves := array(
            select a.chave from ESQUEMA.efeito_aplicado a where a.chave = any(chaves) and a.evento_id not in (
                select e.id from ESQUEMA.expurgo_retidos(ids, corrigem) retido
                join ESQUEMA.evento_arquivado e on e.posicao = retido.posicao where retido.motivo = 'replay'));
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

-- Source: functions/replay/reprocessamento_atribui.sql
create or replace function ESQUEMA.reprocessamento_atribui() returns trigger language plpgsql
    set search_path = pg_catalog, pg_temp as $$
declare
    simulacao ESQUEMA.reprocessamento;
begin
    if tg_op = 'INSERT' then
        new.pedido_por := session_user;
        if new.simulacao_id is not null then
            select * into simulacao from ESQUEMA.reprocessamento s where s.id = new.simulacao_id;
            if ESQUEMA.reprocessamento_sem_codigo(simulacao.significado) = ESQUEMA.reprocessamento_sem_codigo(new.significado) then
                simulacao.significado := new.significado;
            end if;
            simulacao.pedidos_excluidos := new.pedidos_excluidos;
            if simulacao.politica <> new.politica and jsonb_typeof(new.politica) = 'object' then
                simulacao.politica := ESQUEMA.reprocessamento_suprime(simulacao.politica, array(
                    select tipo from jsonb_each(new.politica) k(tipo, regra) where regra ->> 'Mode' = 'suprimir'));
            end if;
            if simulacao.modo is distinct from 'simular' or ESQUEMA.reprocessamento_resumo(simulacao) <> ESQUEMA.reprocessamento_resumo(new) then
                raise exception '% is not the simulation of just what % is about', new.simulacao_id, new.id
                    using errcode = 'check_violation';
            end if;
            new.pedido_por := simulacao.pedido_por;
            new.reescreve := simulacao.reescreve;
            new.aprovado_por := session_user;
            new.aprovado_em := clock_timestamp();
        else
            new.aprovado_por := null;
            new.aprovado_em := null;
        end if;
        return new;
    end if;
    if (new.id, new.modo, new.pedido_por, new.aprovado_por, new.aprovado_em, new.simulacao_id)
       is distinct from (old.id, old.modo, old.pedido_por, old.aprovado_por, old.aprovado_em, old.simulacao_id) then
        raise exception 'who asked for % and who approved it does not change', quote_literal(old.id) using errcode = 'insufficient_privilege';
    end if;
    if new.modo = 'aplicar' and new.estado in ('enfileirado', 'executando') and not ESQUEMA.reprocessamento_liberado(new) then
        raise exception 'the apply % is not approved by a second person', quote_literal(new.id)
            using errcode = 'RP001', hint = 'queue a simulation, and let another role approve it';
    end if;
    return new;
end
$$;

-- Source: functions/replay/reprocessamento_resumo.sql
create or replace function ESQUEMA.reprocessamento_resumo(r ESQUEMA.reprocessamento) returns bytea language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select sha256(convert_to((jsonb_build_array(r.manipulador, extract(epoch from r.janela_de), extract(epoch from r.janela_ate),
        r.posicao_de, r.posicao_ate, r.tipos, r.pedidos, r.politica, r.limites)
        || case when r.significado is null then '[]' else jsonb_build_array(r.significado) end
        || case when r.pedidos_excluidos is null then '[]' else jsonb_build_array(r.pedidos_excluidos) end)::text, 'UTF8'))
$$;

-- Source: functions/replay/reprocessamento_suprime.sql
create or replace function ESQUEMA.reprocessamento_suprime(p_politica jsonb, p_tipos text[]) returns jsonb language sql immutable
    set search_path = pg_catalog, pg_temp as $$
    select coalesce(p_politica || jsonb_object_agg(tipo, (p_politica -> tipo) || '{"Mode": "suprimir"}'), p_politica)
    from unnest(p_tipos) tipo where p_politica -> tipo ->> 'Mode' = 'aplicar'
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
            case when p_unicas and min(u.conteudo) = max(u.conteudo) then nullif(min(u.conteudo), '') end as conteudo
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
    if cardinality(posteriores) > 0 and r.estado = 'parcial'
        and not exists (select from ESQUEMA.reprocessamento_particao p where p.execucao_id = r.id and not p.concluida)
        and not exists (select from ESQUEMA.efeito_espera w where w.execucao_id = r.id)
        -- These reasons for a partial end are about other events than the failed ones.
        and not exists (select from jsonb_array_elements(r.resumo_msg) motivo
            where motivo ->> 'codigo' in ('pendentes', 'lacuna-aberta', 'sem-politica', 'sem-correcao'))
        and exists (select from ESQUEMA.reprocessamento_falha f where f.execucao_id = r.id)
        and not exists (
            select from ESQUEMA.reprocessamento_falha f
            where f.execucao_id = r.id and not exists (
                select from unnest(posteriores) n, ESQUEMA.evento_arquivado e
                where e.posicao = f.posicao and n.faixa @> e.posicao and tstzrange(n.janela_de, n.janela_ate) @> e.ocorrido_em
                  and (n.tipos = '{}' or e.tipo = any(n.tipos)) and (n.pedidos = '{}' or e.pedido_id = any(n.pedidos))
                  and (e.pedido_id = any(n.pedidos_excluidos)) is not true
                  and not exists (select from ESQUEMA.reprocessamento_falha o where o.execucao_id = n.id and o.posicao = e.posicao)
                offset 0)) then
        return 'reparado';
    end if;
    return 'aberto';
end
$$;

reset check_function_bodies;
-- End of the copies.

-- Whoever may put effects in doubt after a restore may do so for the approved ones too.
do $$
declare
    quem text;
begin
    for quem in
        select quote_ident(pg_get_userbyid(a.grantee)) from pg_proc p, aclexplode(p.proacl) a
        where p.oid = 'efeito_duvida_anota(bigint, text[], text[], text[])'::regprocedure and a.grantee <> 0
    loop
        execute format('grant execute on function efeito_duvida_aprovados(boolean) to %s', quem);
    end loop;
end
$$;
