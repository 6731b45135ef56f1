-- Notes the transaction of some steps, so that the rows which it has written can be told by their xmin. A savepoint or
-- a function's exception block writes under a number of its own, between that of the transaction and that of the block
-- here. Of those, the ones that have ended or that another session holds are not ours.
create or replace function ESQUEMA.reparo_anota_transacao(p_chaves text[], p_colunas text[]) returns void
    language plpgsql set search_path = pg_catalog, pg_temp set jit = off as $$
declare
    primeira bigint := pg_current_xact_id()::text::bigint;
    volta constant bigint := 4294967296;
    anotada bigint;
    distancia bigint;
begin
    begin
        insert into ESQUEMA.reparo_transacao (chaves, colunas) values ('{}', p_colunas)
        returning numero, (xmin::text::bigint - primeira % volta + volta) % volta into anotada, distancia;
    exception when unique_violation then
        raise;
    end;
    with trava as materialized (select pid = pg_backend_pid() as minha, relation, mode, transactionid from pg_locks),
        escrita as (select relation from trava where minha and mode = 'RowExclusiveLock' and relation is not null)
    update ESQUEMA.reparo_transacao set chaves = p_chaves, tabelas = array(select relation from escrita),
        apagou_de = array(select relation from escrita where pg_stat_get_xact_tuples_deleted(relation) > 0),
        transacoes = array(
            select n % volta from generate_series(primeira, primeira + distancia) n
            where n % volta >= 3 and pg_xact_status(n::text::xid8) = 'in progress'
            except select transactionid::text::bigint from trava where minha is not true and mode = 'ExclusiveLock')
    where numero = anotada;
end
$$;
