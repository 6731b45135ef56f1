-- A handler's process may state the version of its code.
alter table ESQUEMA.mudanca add column versao text;
