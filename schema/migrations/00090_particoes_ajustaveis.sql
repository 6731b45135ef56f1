-- A replay for which nobody has named a number of partitions gets fewer if its scope is small.
alter table ESQUEMA.reprocessamento add column particoes_ajustaveis boolean not null default false;
