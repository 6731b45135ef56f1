-- An approver has chosen to rewrite the rows of a fold whose histories are in doubt.
alter table reprocessamento add column historico_aceito boolean not null default false;

-- The version of a row that was ahead of its events at its last turn.
alter table rodizio_linha add column versao_adiante bigint;

-- How many rows a step has written, and the handlers for which all of those are known.
alter table reparo_transacao add column linhas jsonb, add column completa_para text[] not null default '{}';

-- Two destinations may be paths of one host.
create table destino_maquina (
    destino text primary key,
    maquina text not null
);

-- The function gains a parameter with a default, and a result.
drop function reparo_anota_transacao(text[], text[]);

-- Copies from schema/functions, written by scripts/migration.
set local check_function_bodies = off;

-- Source: functions/repair/destino_maquina_anota.sql
create or replace function ESQUEMA.destino_maquina_anota(p_maquinas jsonb) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp set jit = off as $$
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

-- Source: functions/repair/reparo_anota_transacao.sql
create or replace function ESQUEMA.reparo_anota_transacao(p_chaves text[], p_colunas text[], p_linhas jsonb default null,
        out anotada bigint, out em_curso bigint[])
    language plpgsql set search_path = pg_catalog, pg_temp set jit = off as $$
declare
    primeira bigint := pg_current_xact_id()::text::bigint;
    volta constant bigint := 4294967296;
    maior_busca constant bigint := 16777216;
    distancia bigint;
    escritas oid[];
    certas bigint[];
    achadas bigint[];
    disputadas oid[];
    tabela regclass;
begin
    begin
        insert into ESQUEMA.reparo_transacao (chaves, colunas) values ('{}', p_colunas)
        returning numero, (xmin::text::bigint - primeira % volta + volta) % volta into anotada, distancia;
    exception when unique_violation then
        raise;
    end;
    with trava as materialized (
        select pid = pg_backend_pid() as minha, pid, relation, mode, transactionid from pg_locks
    ), contada as materialized (
        select oid from pg_class
        where oid = any(array(select relation from trava where minha and mode = 'RowExclusiveLock'))
            and p_linhas ? format('%s.%I', relnamespace::regnamespace, relname)
    ), numeros as materialized (
        select n % volta as numero from generate_series(primeira, primeira + distancia - 1) n
        where n % volta >= 3 and pg_xact_status(n::text::xid8) = 'in progress'
        except select transactionid::text::bigint from trava where minha is not true and mode = 'ExclusiveLock'
    ), seguradas as materialized (
        select numero from numeros intersect select transactionid::text::bigint from trava where minha)
    select array(select numero from numeros), array(select numero from seguradas),
        array(select relation from trava where minha and mode = 'RowExclusiveLock' and relation is not null),
        case when exists (table numeros except table seguradas) then array(
            select relation from trava alheia
            where minha is not true and mode = 'RowExclusiveLock' and relation in (table contada)
                -- The other workers of the repair write in its name too.
                and not exists (select from pg_stat_activity sessao
                    where sessao.pid = alheia.pid and sessao.application_name = current_setting('application_name'))) end
    into em_curso, certas, escritas, disputadas;
    if coalesce(disputadas, '{}') = '{}' then
        certas := em_curso;
    else
        for tabela in
            select oid from pg_class
            where oid = any(escritas) and p_linhas ? format('%s.%I', relnamespace::regnamespace, relname)
                and pg_relation_size(oid) <= maior_busca and has_table_privilege(oid, 'select')
                and has_schema_privilege(relnamespace, 'usage')
        loop
            execute format('select array_agg(distinct xmin::text::bigint) from only %s where age(xmin) <= 0', tabela)
            into achadas;
            certas := array(select unnest(certas) union (select unnest(achadas) intersect select unnest(em_curso)));
        end loop;
    end if;
    update ESQUEMA.reparo_transacao set chaves = p_chaves, tabelas = escritas, transacoes = certas, linhas = p_linhas,
        apagou_de = array(select escrita from unnest(escritas) escrita where pg_stat_get_xact_tuples_deleted(escrita) > 0)
    where numero = anotada;
end
$$;

-- Source: functions/repair/reparo_antecipou.sql
create or replace function ESQUEMA.reparo_antecipou(p_evento text, p_tipo text, p_conteudo jsonb) returns text
    language sql stable set search_path = pg_catalog, pg_temp as $$
    select ESQUEMA.reparo_parecido(p_evento, p_tipo, p_conteudo, false)
$$;

-- Source: functions/repair/reparo_parecido.sql
create or replace function ESQUEMA.reparo_parecido(p_evento text, p_tipo text, p_conteudo jsonb, p_outro_caminho boolean)
    returns text
    language plpgsql stable set search_path = pg_catalog, pg_temp set jit = off set enable_seqscan = off as $$
declare
    alvo record;
    valores bigint[];
    palavras bigint[];
    finais bigint[];
    passo text;
begin
    for alvo in
        select caminho.destino, coalesce(d.comuns, '{}') as comuns, e.pedido_id, e.ocorrido_em
        from ESQUEMA.efeito_destino d join ESQUEMA.evento_arquivado e on e.id = p_evento, lateral (
            select d.destino where not p_outro_caminho
            union all
            select outro.destino from ESQUEMA.destino_maquina proprio join ESQUEMA.destino_maquina outro using (maquina)
            where p_outro_caminho and proprio.destino = d.destino and outro.destino <> d.destino) caminho
        where d.tipo_efeito = p_tipo
            and exists (select from ESQUEMA.reparo_valor v where v.destino = caminho.destino offset 0)
    loop
        select array_agg(valor) filter (where not palavra), array_agg(valor) filter (where palavra) into valores, palavras
        from ESQUEMA.reparo_valores(p_conteudo) where valor <> all(alvo.comuns);
        valores := coalesce(valores, palavras || array(select valor from ESQUEMA.reparo_valores(to_jsonb(p_evento))))
            || array(select valor from ESQUEMA.reparo_valores(to_jsonb(alvo.pedido_id)));
        -- The row of "order-18" has the id 18, but so do rows of other tables. Two addresses tell them apart.
        finais := array(select valor from ESQUEMA.reparo_valores(to_jsonb(substring(alvo.pedido_id from '[^-_/:]+$'))));
        select v.chave into passo
        from ESQUEMA.reparo_valor v, lateral (select * from ESQUEMA.efeito_aplicado where chave = v.chave offset 0) f
        where v.destino = alvo.destino and v.valor = any(valores || finais) and v.planejado_em >= alvo.ocorrido_em
            and (v.valor = any(valores) or (f.conteudo::text ~ '@' and p_conteudo::text ~ '@') is not true)
            and (f.desfecho in ('aplicado', 'confirmado') or f.estado = 'incerto'
                or (f.estado = 'reservado' and (not f.livre or f.pode_ter_saido)))
        limit 1;
        exit when found;
    end loop;
    return passo;
end
$$;

reset check_function_bodies;
-- End of the copies.

-- Whoever may note or read destinations may do so for their hosts.
do $$
declare
    direito record;
begin
    for direito in
        select 'select on destino_maquina' as nome, a.grantee from pg_class c, aclexplode(c.relacl) a
        where c.oid = 'efeito_destino'::regclass and a.grantee <> c.relowner and a.privilege_type = 'SELECT'
        union all
        select 'execute on function destino_maquina_anota', a.grantee from pg_proc p, aclexplode(p.proacl) a
        where p.oid = 'efeito_destino_anota(text[], text[])'::regprocedure and a.grantee <> p.proowner
    loop
        execute format('grant %s to %s', direito.nome,
            case when direito.grantee = 0 then 'public' else quote_ident(pg_get_userbyid(direito.grantee)) end);
    end loop;
end
$$;
