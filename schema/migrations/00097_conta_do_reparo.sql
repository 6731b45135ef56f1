-- The account of a repair file. Its next run fills these columns, so nothing is computed here.
alter table reparo
    add column significado jsonb,
    add column textos      jsonb not null default '[]',
    add column colunas     jsonb not null default '{}',
    add column leitura     jsonb,
    add column conta       jsonb,
    add column conta_em    timestamptz;

-- One planned row in that account. It has none of the row's values, so a purge leaves it alone.
create table reparo_linha (
    posicao   bigint primary key,
    situacao  text not null default 'unsent',
    desfechos jsonb not null default '{}',
    arquivos  jsonb not null default '{}',
    saiu_de   text[] not null default '{}',
    ausencia  text check (ausencia in ('alheia', 'suspeita')),
    consulta  text,
    refaz     boolean not null default false,
    refeita   boolean not null default false
);

alter table reparo_plano add column paradas jsonb not null default '[]';
alter table efeito_vinculo add column enviado_sob jsonb;

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/repair/reparo_corrige.sql
create or replace function ESQUEMA.reparo_corrige(p_chave text, p_linha text, p_valores jsonb) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    evento record;
    dele ESQUEMA.reparo;
    mantidos jsonb;
    novo jsonb;
begin
    select e.* into strict evento
    from ESQUEMA.efeito_aplicado f join ESQUEMA.evento_arquivado e on e.id = f.evento_id where f.chave = p_chave;
    select * into strict dele from ESQUEMA.reparo r where evento.posicao between r.primeira and r.primeira + 999999999
    for update;
    -- An approval needs a lock on its simulation, so none can come between this look and the commit.
    perform from ESQUEMA.reprocessamento r where r.manipulador = dele.nome for update;
    if exists (select from ESQUEMA.reprocessamento r where r.manipulador = dele.nome
            and r.modo = 'aplicar' and r.estado in ('enfileirado', 'executando', 'pausado')) then
        raise exception 'an apply of repair % is at work', quote_literal(dele.nome) using errcode = 'object_in_use';
    end if;
    perform from ESQUEMA.efeito_aplicado f where f.chave = p_chave and not (f.pode_ter_saido and f.desfecho is null)
        and (f.desfecho = 'recusado' or (f.estado = 'reservado' and f.livre and f.reaberto)) for update;
    if not found or evento.versao % 2 = 0 or not evento.payload ? 'values' or jsonb_typeof(p_valores) <> 'object'
            or p_valores ? 'id' then
        raise exception 'only a refused step takes new values, and neither an undo nor an id does'
            using errcode = 'invalid_parameter_value';
    end if;
    select jsonb_object_agg(f.tipo_efeito, f.conteudo) into mantidos
    from jsonb_object_keys(dele.passos) tipo, ESQUEMA.efeito_aplicado f
    where f.chave = evento.id || ':' || tipo and f.conteudo is not null
        and ESQUEMA.reparo_iniciou(f.execucao_id, f.estado, f.desfecho, f.livre, f.pode_ter_saido);
    novo := evento.payload || jsonb_build_object('set', coalesce(evento.payload -> 'set', '{}')
        || jsonb_build_object(p_linha, coalesce(evento.payload -> 'set' -> p_linha, '{}') || p_valores));
    if mantidos is not null then
        novo := novo || jsonb_build_object('kept', mantidos);
    end if;
    -- If the resend is taken back, efeito_desfaz restores the values from before it.
    if (evento.payload -> 'unset' ? p_chave) is not true then
        novo := novo || jsonb_build_object('unset', jsonb_build_object(p_chave,
            case when evento.payload ? 'set' then jsonb_build_object('set', evento.payload -> 'set') else '{}' end));
    end if;
    perform ESQUEMA.reparo_emenda(evento.posicao, evento.tipo, novo);
end
$$;
revoke execute on function ESQUEMA.reparo_corrige(text, text, jsonb) from public;

-- Source: functions/repair/reparo_desfeito.sql
create or replace function ESQUEMA.reparo_desfeito(p_evento text, p_tipo text) returns boolean language sql stable
    set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
    select exists (
        select from ESQUEMA.evento_arquivado feito
        join ESQUEMA.evento_arquivado volta on (volta.pedido_id, volta.versao) = (feito.pedido_id, feito.versao + 1)
        join ESQUEMA.efeito_aplicado f on f.chave = volta.id || ':' || p_tipo || '.undo'
        where feito.id = p_evento and feito.posicao < 0 and f.desfecho in ('aplicado', 'confirmado'))
$$;

-- Source: functions/repair/reparo_emenda.sql
create or replace function ESQUEMA.reparo_emenda(p_posicao bigint, p_tipo text, p_payload jsonb) returns void
    language sql set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
    update ESQUEMA.evento_arquivado e set payload = p_payload where e.posicao = p_posicao;
    update ESQUEMA.reparo r set listas = jsonb_set(r.listas, array[split_part(p_tipo, '.', 2)],
        r.listas -> split_part(p_tipo, '.', 2)
            || jsonb_build_object('ChangedAt', clock_timestamp(), 'MendedAt', clock_timestamp()))
    where p_posicao between r.primeira and r.primeira + 999999999;
$$;
revoke execute on function ESQUEMA.reparo_emenda(bigint, text, jsonb) from public;

-- Source: functions/repair/reparo_recomeca.sql
create or replace function ESQUEMA.reparo_recomeca(p_nome text) returns boolean
    language plpgsql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    primeira bigint;
    ultima bigint;
begin
    select r.primeira, r.primeira + 999999999 into strict primeira, ultima from ESQUEMA.reparo r where r.nome = p_nome
    for update;
    -- An approval needs a lock on its simulation, so none can come between this look and the commit.
    perform from ESQUEMA.reprocessamento r where r.manipulador = p_nome for update;
    if exists (select from ESQUEMA.reprocessamento r where r.manipulador = p_nome and r.modo = 'aplicar')
        or exists (select from ESQUEMA.evento_arquivado e where e.posicao between primeira and ultima
            and e.payload = ESQUEMA.expurgo_marca()) then
        return false;
    end if;
    delete from ESQUEMA.evento_arquivado e where e.posicao between primeira and ultima;
    delete from ESQUEMA.reparo_linha l where l.posicao between primeira and ultima;
    update ESQUEMA.reparo r set listas = '{}' where r.nome = p_nome;
    return true;
end
$$;
revoke execute on function ESQUEMA.reparo_recomeca(text) from public;

-- Source: functions/repair/reparo_repetidos.sql
create or replace function ESQUEMA.reparo_repetidos(p_nome text, p_posicoes bigint[], p_tipos text[])
    returns table (posicao bigint, tipo text, anterior text, igual boolean)
    language sql stable set search_path = pg_catalog, pg_temp set jit = off as $$
    with gemeo as materialized (
        select meu.tipo, outro.tipo as anterior, dono.nome, mesma.igual
        from ESQUEMA.reparo este, jsonb_each(este.passos) meu(tipo, fatos),
            ESQUEMA.reparo dono, jsonb_each(dono.passos) outro(tipo, fatos),
            lateral (select outro.fatos -> 'Signatures' ? coalesce(meu.fatos ->> 'Signature', meu.fatos -> 'Signatures' ->> -1)
                as igual) mesma
        where este.nome = p_nome and outro.tipo <> meu.tipo and meu.tipo = any(p_tipos)
            and not meu.fatos @> '{"IsUndo": true}' and not outro.fatos @> '{"IsUndo": true}'
            and (mesma.igual or (dono.nome <> p_nome and outro.fatos -> 'Addresses' ? (meu.fatos ->> 'Address')))
    ), aprovado as materialized (
        -- What another repair's apply has yet to send counts as sent, because nothing else stands between the two.
        select unnest(lista.posicoes) as posicao, lista.tipo_efeito
        from ESQUEMA.reprocessamento r join ESQUEMA.reprocessamento_efeito lista on lista.execucao_id = r.simulacao_id
        where r.modo = 'aplicar' and r.estado in ('enfileirado', 'executando', 'pausado') and lista.destino = 'applied'
            and (r.manipulador, lista.tipo_efeito) in (select nome, anterior from gemeo where nome <> p_nome))
    select distinct pedido.posicao, gemeo.tipo, gemeo.anterior, gemeo.igual
    from gemeo join unnest(p_posicoes, p_tipos) pedido(posicao, tipo) on pedido.tipo = gemeo.tipo
    cross join lateral (select pedido_id from ESQUEMA.evento_arquivado e where e.posicao = pedido.posicao offset 0) meu
    cross join lateral (
        -- Odd versions are the row or group itself, and even ones its undo.
        select * from ESQUEMA.evento_arquivado e
        where e.pedido_id = gemeo.nome || substr(meu.pedido_id, length(p_nome) + 1) and e.versao % 2 = 1
            and (gemeo.nome <> p_nome or e.posicao = pedido.posicao) offset 0) outro
    left join lateral (
        select * from ESQUEMA.efeito_aplicado f where f.chave = outro.id || ':' || gemeo.anterior offset 0) efeito on true
    where case when efeito.chave is not null
            then efeito.desfecho in ('aplicado', 'confirmado') or efeito.estado = 'incerto'
                or (efeito.estado = 'reservado' and (not efeito.livre or efeito.pode_ter_saido))
            -- After a restore, the ledger gets the effect only when its own repair runs again.
            else gemeo.nome <> p_nome and outro.payload <> '{}' and exists (
                select from ESQUEMA.efeito_duvida d
                where d.motivo = 'restaurado' and gemeo.anterior = any(d.efeitos)
                    and ESQUEMA.efeito_duvida_cobre(d, outro.ocorrido_em, outro.posicao, outro.pedido_id))
            end
        and not ESQUEMA.reparo_desfeito(outro.id, gemeo.anterior)
        or (efeito.desfecho is null and (outro.posicao, gemeo.anterior) in (select * from aprovado))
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
        resultado = case when e.resultado ? 'recibo_informado' then e.resultado->'resposta' else e.resultado end,
        motivo = coalesce(desfeita.motivo_antes, 'erro-desconhecido'),
        quarentena_ate = coalesce(e.quarentena_ate, case when not desfeita.forcada then desfeita.criado_em end),
        atualizado_em = registro.criado_em -- a new version: nobody has seen it, nor asked for a decision about it
    where e.chave = linha.chave;
end
$$;
revoke execute on function ESQUEMA.efeito_desfaz(bigint, text, text) from public;

reset check_function_bodies;
-- End of the copies.

-- The new table and functions get the privileges of their like, without a new run of reprise roles.
do $$
declare
    direito record;
begin
    for direito in
        select a.privilege_type || ' on reparo_linha' as qual, a.grantee from pg_class c, aclexplode(c.relacl) a
        where c.oid = 'reparo_aceite'::regclass and a.privilege_type in ('SELECT', 'INSERT', 'UPDATE', 'DELETE')
        union all
        select 'execute on function reparo_corrige(text, text, jsonb)', a.grantee from pg_proc p, aclexplode(p.proacl) a
        where p.oid = 'efeito_recibo(text, jsonb, text, text)'::regprocedure and a.grantee <> 0
        union all
        select 'execute on function reparo_recomeca(text)', a.grantee from pg_proc p, aclexplode(p.proacl) a
        where p.oid = 'reparo_regrava(text, bigint[], text[], timestamptz[])'::regprocedure and a.grantee <> 0
    loop
        execute format('grant %s to %s', direito.qual,
            case when direito.grantee = 0 then 'public' else quote_ident(pg_get_userbyid(direito.grantee)) end);
    end loop;
end
$$;
