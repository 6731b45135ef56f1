-- A verdict remembers which rows of a fold it counts as faults, because they stay faults when later events build on them.
alter table ESQUEMA.verificacao add column linhas_contadas bigint[];
