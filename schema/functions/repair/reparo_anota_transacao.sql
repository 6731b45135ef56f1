-- Notes the transaction of some steps, so that the rows which it has written can be told by their xmin. p_linhas says, by
-- the qualified name of each table, how many rows it has inserted or updated there.
--
-- A savepoint or a function's exception block writes under a number of its own, between that of the transaction and that
-- of the block here. em_curso has those numbers that are in progress, and that no other session holds. A row that this
-- transaction can see, and that has one of them, is its own. But a savepoint that another session has released is in
-- progress too, and a later reader could not tell it from ours. So if such a session writes one of the tables, a number
-- that we do not hold is stored only if a row shows it to be ours. A large table is not searched for that.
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
