-- Each pass asks for a handler's last revert, which may have brought back the faults of an earlier deploy.
create index reprocessamento_revertido_idx on ESQUEMA.reprocessamento (manipulador, revertido_em)
    where revertido_em is not null;
