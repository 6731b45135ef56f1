-- An operator can slow the calls of a running apply, as they can its rows.
alter table reprocessamento
    add column chamadas_por_segundo bigint not null default 0 check (chamadas_por_segundo >= 0),
    add column chama_apos timestamptz;
