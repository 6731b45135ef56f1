-- A slot that should have queued an apply, and did not, keeps what it was to cover. Earlier slots stay without.
alter table ESQUEMA.agenda_disparo
    add column dia date,
    add column janela tstzrange,
    add column manipulador text,
    add column tipos text[];

create index agenda_disparo_devido_idx on ESQUEMA.agenda_disparo (tarefa, dia) where dia is not null;

-- A person's decision that such a day needs no apply.
create table ESQUEMA.agenda_decisao (
    id bigint generated always as identity primary key,
    tarefa text not null,
    dia date not null,
    nota text not null check (nota <> ''),
    papel text not null default session_user,
    criada_em timestamptz not null default clock_timestamp()
);

create trigger importacao_atribui before insert on ESQUEMA.agenda_decisao
    for each row execute function ESQUEMA.importacao_atribui();
create trigger somente_acrescimo before update or delete or truncate on ESQUEMA.agenda_decisao
    for each statement execute function ESQUEMA.somente_acrescimo();

-- What a source has found that it may have missed, while it went on.
alter table ESQUEMA.fonte add column achados jsonb;

do $$
declare
    direito record;
begin
    for direito in
        select a.privilege_type as nome, a.grantee from pg_class c, aclexplode(c.relacl) a
        where c.oid = 'agenda_disparo'::regclass and a.grantee <> c.relowner and a.privilege_type in ('SELECT', 'INSERT')
    loop
        execute format('grant %s on agenda_decisao to %s', direito.nome,
            case when direito.grantee = 0 then 'public' else quote_ident(pg_get_userbyid(direito.grantee)) end);
    end loop;
end
$$;
