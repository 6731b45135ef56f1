-- Whether an effect fixes the values of its row in a repair file: it may have left with them, or a person has given it
-- up. An export tells only of what others have sent. It has no settings of its own, so that the planner can inline it.
-- It takes columns and not the row, whose type would keep a team from replacing the table by a partitioned one.
create or replace function ESQUEMA.reparo_iniciou(p_execucao text, p_estado text, p_desfecho text, p_livre boolean,
        p_pode_ter_saido boolean) returns boolean language sql immutable
    return not starts_with(p_execucao, 'semeadura/') and p_desfecho is distinct from 'recusado'
        and (p_estado <> 'reservado' or not p_livre or p_pode_ter_saido);
