-- The versions of a handler's code, each compared with the past.

create table mudanca (
    numero         bigint generated always as identity primary key,
    manipulador    text not null,
    codigo         text not null,
    estado         text not null default 'comparando'
        check (estado in ('comparando', 'igual', 'aberta', 'reparada', 'aceita', 'reconhecida', 'falhou')),
    desde          timestamptz,
    vista_em       timestamptz not null default clock_timestamp(),
    ultima_em      timestamptz not null default clock_timestamp(),
    substituida_em timestamptz,
    posicao        bigint not null,
    janela_de      timestamptz not null,
    janela_ate     timestamptz not null,
    dias           integer not null,
    duvidosa       boolean not null default false,
    achado         jsonb not null default '{}',
    restante       jsonb not null default '{}',
    omitido        jsonb not null default '{}',
    versoes        jsonb not null default '[]',
    eventos        bigint not null default 0,
    execucao_id    text,
    erro           text,
    aberta_em      timestamptz,
    concluida_em   timestamptz,
    aceito         jsonb,
    aceito_ate     bigint,
    aceita_em      timestamptz,
    decidida_por   text,
    decidida_em    timestamptz,
    nota           text,
    constraint mudanca_nota_check
        check (aceito is null and estado not in ('aceita', 'reconhecida') or coalesce(nota, '') ~ '\S'),
    constraint mudanca_aceita_check check (estado <> 'aceita' or aceito is not null)
);
create unique index mudanca_atual_idx on mudanca (manipulador) where substituida_em is null;
create index mudanca_manipulador_idx on mudanca (manipulador, numero);
create index mudanca_aceita_idx on mudanca (manipulador) where aceito is not null;

create table mudanca_dia (
    mudanca      bigint not null references mudanca,
    dia          timestamptz not null,
    fim          timestamptz not null,
    lidos        bigint not null,
    posicao      bigint not null,
    eventos      bigint not null,
    valores      bigint not null,
    forma        bigint not null,
    resultado    jsonb not null default '{}',
    lido_em      timestamptz not null,
    comparado_em timestamptz,
    contado_em   timestamptz not null,
    primary key (mudanca, dia)
);

alter table reprocessamento add column reescreve boolean not null default false;
alter table verificacao add column adiante jsonb, add column omitido jsonb, add column contada_em timestamptz,
    add column refazer boolean not null default false;
create index verificacao_adiante_idx on verificacao (numero) where adiante is not null;

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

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
        select execucao_id from ESQUEMA.verificacao where vigiada
        union
        select execucao_id from ESQUEMA.mudanca
        where substituida_em is null and estado = 'aberta' and execucao_id is not null)
$$;

-- Source: functions/replay/mudanca_decide.sql
create or replace function ESQUEMA.mudanca_decide() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp as $$
declare
    aceita boolean;
begin
    if tg_relid <> 'ESQUEMA.mudanca'::regclass then
        raise exception 'this function serves mudanca alone' using errcode = 'insufficient_privilege';
    end if;
    if tg_op = 'INSERT' then
        raise exception 'a new change of code has no decision' using errcode = 'insufficient_privilege';
    end if;
    aceita := (new.aceito, new.aceito_ate, new.aceita_em) is distinct from (old.aceito, old.aceito_ate, old.aceita_em);
    if new.manipulador <> old.manipulador or aceita and old.aceito is not null then
        raise exception 'what was accepted of change % does not change', old.numero using errcode = 'insufficient_privilege';
    end if;
    if old.estado not in ('aberta', 'falhou', 'comparando') or aceita and old.estado <> 'aberta'
            or old.substituida_em is not null then
        raise exception 'change % has no open finding', old.numero using errcode = 'check_violation';
    end if;
    new.decidida_por := session_user;
    new.decidida_em := clock_timestamp();
    if aceita then
        new.aceita_em := new.decidida_em;
        new.aceito_ate := (select coalesce(max(posicao), 0) from ESQUEMA.evento_arquivado);
    end if;
    perform ESQUEMA.efeito_revisao_acrescenta('change-' || old.numero, 'reconhecer',
        coalesce(current_setting('reprise.origem', true), ''), new.nota, false, old.estado,
        jsonb_strip_nulls(jsonb_build_object('handler', old.manipulador, 'found', old.restante - '{Examples,Hours}'::text[],
            'accepted', case when aceita then new.aceito end, 'up_to', case when aceita then new.aceito_ate end))::text,
        old.vista_em);
    return new;
end
$$;
revoke execute on function ESQUEMA.mudanca_decide() from public;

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

-- Source: functions/replay/reprocessamento_retido.sql
create or replace function ESQUEMA.reprocessamento_retido(r ESQUEMA.reprocessamento) returns text language sql stable
    set search_path = pg_catalog, pg_temp as $$
    select case
        when r.modo <> 'simular' then 'apply'
        when r.estado in ('enfileirado', 'executando', 'pausado') then 'unfinished'
        when exists (select from ESQUEMA.reprocessamento a where a.simulacao_id = r.id) then 'approved'
        when exists (select from ESQUEMA.mudanca m
            where m.execucao_id = r.id and m.substituida_em is null and m.estado = 'aberta') then 'finding'
        else (select case when v.estado = 'aberta' then 'finding' else 'lag' end from ESQUEMA.verificacao v
            where v.execucao_id = r.id and v.removida_em is null and v.vigiada)
    end
$$;

-- Source: functions/replay/reprocessamento_sem_codigo.sql
create or replace function ESQUEMA.reprocessamento_sem_codigo(significado jsonb) returns jsonb language sql immutable strict
    set search_path = pg_catalog, pg_temp as $$
    select significado - array(select k from jsonb_object_keys(significado) k
        where k ~ '^(handlers|commission)\.' and k !~ '\.(events|effects|state|ordered)$')
$$;

reset check_function_bodies;
-- End of the copies.

create trigger mudanca_decide before update on mudanca for each row
    when ((new.manipulador, new.aceito, new.aceito_ate, new.aceita_em, new.decidida_por, new.decidida_em, new.nota)
            is distinct from (old.manipulador, old.aceito, old.aceito_ate, old.aceita_em, old.decidida_por, old.decidida_em, old.nota)
        or new.estado = 'reconhecida' and old.estado <> 'reconhecida')
    execute function mudanca_decide();
create trigger mudanca_nova before insert on mudanca for each row
    when (num_nonnulls(new.aceito, new.aceito_ate, new.aceita_em, new.decidida_por, new.decidida_em, new.nota) > 0)
    execute function mudanca_decide();

create trigger reprocessamento_reescreve before update of reescreve on reprocessamento for each row
    when (new.reescreve <> old.reescreve) execute function reprocessamento_significa();

-- A runner gives its own configuration to a replay of a schedule that has not begun. Nobody has approved that one.
create or replace trigger reprocessamento_significa before update on reprocessamento for each row
    when (new.significado is distinct from old.significado
        and not (old.agenda is not null and old.planejado_em is null and old.simulacao_id is null
            and has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert')))
    execute function reprocessamento_significa();
create or replace trigger reprocessamento_simulado before update on reprocessamento for each row
    when (old.modo = 'simular' and (
        (new.manipulador, new.janela_de, new.janela_ate, new.posicao_de, new.posicao_ate, new.tipos, new.pedidos, new.limites)
            is distinct from
            (old.manipulador, old.janela_de, old.janela_ate, old.posicao_de, old.posicao_ate, old.tipos, old.pedidos, old.limites)
        or new.politica is distinct from old.politica and not (old.agenda is not null and old.planejado_em is null
            and has_any_column_privilege('ESQUEMA.efeito_aplicado'::text, 'insert'))))
    execute function reprocessamento_significa();

-- Roles that read or write verdicts may do the same with changes. Only those that send effects compare.
do $$
declare
    direito record;
begin
    for direito in
        select a.privilege_type as nome,
            case when a.grantee = 0 then 'public' else quote_ident(pg_get_userbyid(a.grantee)) end as quem,
            a.grantee <> 0 and has_any_column_privilege(a.grantee, 'efeito_aplicado', 'insert') as envia
        from pg_class c, aclexplode(c.relacl) a
        where c.oid = 'verificacao'::regclass and a.privilege_type in ('SELECT', 'UPDATE')
    loop
        if direito.nome = 'SELECT' then
            execute format('grant select on mudanca, mudanca_dia to %s', direito.quem);
        elsif direito.envia then
            execute format('grant insert, update on mudanca, mudanca_dia to %s', direito.quem);
            execute format('grant delete on mudanca_dia to %s', direito.quem);
        else
            execute format('grant update on mudanca to %s', direito.quem);
        end if;
    end loop;
end
$$;
