-- Whether nobody has taken care of a recorded debt. The ledger decides that, so a debt opens again if the reservation
-- that a later run made for it is withdrawn.
create or replace function ESQUEMA.efeito_devido_aberto(d ESQUEMA.efeito_devido) returns boolean language plpgsql stable
    set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
begin
    -- A refusal that was withdrawn shows in no other list.
    if exists (select from ESQUEMA.efeito_aplicado f
            where f.chave = d.chave and (f.desfecho = 'recusado' and f.motivo = 'retirado') is not true) then
        return false;
    end if;
    if exists (select from ESQUEMA.evento_arquivado e
            where e.posicao = d.posicao and e.payload = ESQUEMA.expurgo_marca() and e.metadados_origem ? 'apagado') then
        return false;
    end if;
    -- A person who discards an effect also gives up those that come after it.
    return (select (o.tipo, o.detalhe) = ('retirada', 'retirado-sem-anterior') from ESQUEMA.efeito_ocorrencia o
        where o.chave = d.chave order by o.id desc limit 1) is not true;
end
$$;
