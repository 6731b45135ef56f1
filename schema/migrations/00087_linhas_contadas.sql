-- A verdict remembers which rows of a fold it counts as faults, because they stay faults when later events build on them.
alter table ESQUEMA.verificacao add column linhas_contadas bigint[];
-- A later check must have compared those rows before it replaces the verdict, except those that the table lacks.
alter table ESQUEMA.verificacao add column linhas_ausentes bigint[];

-- A check also compares a row that is behind its events, at the version that the row has.
alter table ESQUEMA.reprocessamento_diff add column antes_esperado jsonb;
