-- Whether an effect fixes the values of its row in a repair file: it may have left with them, or a person has given it
-- up. An export tells only of what others have sent. It has no settings of its own, so that the planner can inline it.
create or replace function ESQUEMA.reparo_iniciou(f ESQUEMA.efeito_aplicado) returns boolean language sql immutable
    return not starts_with(f.execucao_id, 'semeadura/') and f.desfecho is distinct from 'recusado'
        and (f.estado <> 'reservado' or not f.livre or f.pode_ter_saido);
