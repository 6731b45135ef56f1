-- Forgets the planned rows of a repair file, so that its next plan can give them another sequence. Their ids stay the
-- same. It returns false, and does nothing, once any plan was approved or any row erased.
create or replace function ESQUEMA.reparo_recomeca(p_nome text) returns boolean
    language plpgsql security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off set jit = off as $$
declare
    primeira bigint;
    ultima bigint;
begin
    select r.primeira, r.primeira + 999999999 into strict primeira, ultima from ESQUEMA.reparo r where r.nome = p_nome
    for update;
    -- An approval needs a lock on its simulation, so none can come between this look and the commit.
    perform from ESQUEMA.reprocessamento r where r.manipulador = p_nome for update;
    if exists (select from ESQUEMA.reprocessamento r where r.manipulador = p_nome and r.modo = 'aplicar')
        or exists (select from ESQUEMA.evento_arquivado e where e.posicao between primeira and ultima
            and e.payload = ESQUEMA.expurgo_marca()) then
        return false;
    end if;
    delete from ESQUEMA.evento_arquivado e where e.posicao between primeira and ultima;
    delete from ESQUEMA.reparo_linha l where l.posicao between primeira and ultima;
    update ESQUEMA.reparo r set listas = '{}' where r.nome = p_nome;
    return true;
end
$$;
revoke execute on function ESQUEMA.reparo_recomeca(text) from public;
