-- Which positions a source has archived, so that its events can be taken back while nothing refers to them.
create table ESQUEMA.fonte_trecho (
    fonte text not null,
    de bigint not null,
    ate bigint not null,
    primary key (fonte, de),
    check (de <= ate)
);

alter table ESQUEMA.fonte_decisao drop constraint fonte_decisao_decisao_check,
    add constraint fonte_decisao_decisao_check check (decisao in ('aceitar', 'dispensar', 'esquecer', 'reiniciar'));
