-- Release 0.6.0 gave the parameters of a repair file's statements no types. A repair that it has planned keeps that, so
-- that all its rows get the same results. Migration 97 came with the next release, whose plans set "significado".
alter table reparo add column sem_tipos boolean not null default false;

update reparo set sem_tipos = true
where significado is null
    or criado_em < (select min(tstamp) at time zone 'UTC' from reprise_migracao where version_id = 97);
