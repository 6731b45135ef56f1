-- A reviewer selects the waiting effects of one tenant. Its name may be personal data, so the queue has only a digest.
alter table ESQUEMA.efeito_espera add column inquilino bytea;
