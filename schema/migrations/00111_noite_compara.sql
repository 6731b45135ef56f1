-- A check compares its day first, and simulates only the keys that differ or lag.
alter table ESQUEMA.reprocessamento add column pedidos_simulados text[], add column concordes jsonb;
alter table ESQUEMA.verificacao add column comparado jsonb;

-- An approved apply writes only the rows of those keys, so they are part of what its approver has seen.
create trigger reprocessamento_recorta before update of pedidos_simulados, concordes on ESQUEMA.reprocessamento
    for each row when (old.estado = 'concluido'
        and (new.pedidos_simulados, new.concordes) is distinct from (old.pedidos_simulados, old.concordes))
    execute function ESQUEMA.reprocessamento_significa();
