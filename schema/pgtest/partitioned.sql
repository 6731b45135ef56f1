-- Partitions the archive and the ledger of a test's database. It is not for production: the archive must end by position
-- 1,000, and the new tables get neither the grants nor the storage settings of the old ones.

-- The archive, by range of positions. What it holds becomes the first partition, as it is: nothing is copied.
alter table evento_arquivado rename to evento_arquivado_ate_1000;
create table evento_arquivado (like evento_arquivado_ate_1000 including defaults) partition by range (posicao);
alter table evento_arquivado add primary key (posicao);
-- A unique index of a partitioned table must include its key. These two are unique in each partition that had them, and
-- index look-ups across all; two events of one id, or of one version of an order, in two partitions are for the source
-- of the archive to rule out.
create index on evento_arquivado (id);
create index on evento_arquivado (pedido_id, versao);
create index on evento_arquivado (ocorrido_em, posicao);
alter table evento_arquivado attach partition evento_arquivado_ate_1000 for values from (minvalue) to (1001);
create table evento_arquivado_ate_2000 partition of evento_arquivado for values from (1001) to (2001);
create unique index on evento_arquivado_ate_2000 (id);
create unique index on evento_arquivado_ate_2000 (pedido_id, versao);
create table evento_arquivado_resto partition of evento_arquivado default;
-- Its triggers are as the migrations make them.
do $$
declare d record;
begin
    for d in select tgname, pg_get_triggerdef(oid) as def from pg_trigger
             where tgrelid = 'evento_arquivado_ate_1000'::regclass and not tgisinternal loop
        execute format('drop trigger %I on evento_arquivado_ate_1000', d.tgname);
        execute replace(d.def, 'evento_arquivado_ate_1000', 'evento_arquivado');
    end loop;
end
$$;

-- The ledger, by hash of the key: the one arbiter of who may call is still its primary key.
alter table efeito_aplicado rename to efeito_aplicado_antes;
create table efeito_aplicado (like efeito_aplicado_antes including defaults including constraints) partition by hash (chave);
create table efeito_aplicado_0 partition of efeito_aplicado for values with (modulus 4, remainder 0);
create table efeito_aplicado_1 partition of efeito_aplicado for values with (modulus 4, remainder 1);
create table efeito_aplicado_2 partition of efeito_aplicado for values with (modulus 4, remainder 2);
create table efeito_aplicado_3 partition of efeito_aplicado for values with (modulus 4, remainder 3);
insert into efeito_aplicado select * from efeito_aplicado_antes;
-- Indexes and triggers are as the migrations make them, but for their names.
do $$
declare d text;
begin
    for d in select pg_get_indexdef(indexrelid) from pg_index where indrelid = 'efeito_aplicado_antes'::regclass and not indisprimary loop
        execute replace(regexp_replace(d, 'INDEX \S+ ON', 'INDEX ON'), 'efeito_aplicado_antes', 'efeito_aplicado');
    end loop;
    for d in select pg_get_triggerdef(oid) from pg_trigger where tgrelid = 'efeito_aplicado_antes'::regclass and not tgisinternal loop
        execute replace(d, 'efeito_aplicado_antes', 'efeito_aplicado');
    end loop;
end
$$;
drop table efeito_aplicado_antes;
alter table efeito_aplicado add primary key (chave);
-- A statement that empties a partition meets its own triggers only.
do $$
declare d text;
begin
    for d in select inhrelid::regclass::text from pg_inherits where inhparent = 'efeito_aplicado'::regclass loop
        execute format('create trigger efeito_aplicado_esvaziado before truncate on %s
            for each statement execute function efeito_aplicado_guardado()', d);
    end loop;
end
$$;
