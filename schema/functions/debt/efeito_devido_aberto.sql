-- Whether nobody has taken care of a recorded debt. The ledger decides that, so a debt opens again if the reservation
-- that a later run made for it is withdrawn.
create or replace function ESQUEMA.efeito_devido_aberto(d ESQUEMA.efeito_devido) returns boolean language plpgsql stable
    set search_path = pg_catalog, pg_temp set enable_seqscan = off as $$
declare
    politica jsonb;
    evento text := substring(d.chave from '^(.*):');
    anterior text := d.tipo_efeito;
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
    -- A person who discards an effect also gives up those that come after it. No run withdraws the follower of an
    -- effect that was owed itself, so the chain is followed here.
    select r.politica into politica from ESQUEMA.reprocessamento r where r.id = d.execucao_id;
    for passo in 1..100 loop
        anterior := politica -> anterior ->> 'After';
        exit when anterior is null;
        if exists (select from ESQUEMA.efeito_aplicado f where f.desfecho = 'descartado'
                and f.chave in (evento || ':' || anterior, ESQUEMA.efeito_chave(evento, anterior, d.parte))) then
            return false;
        end if;
    end loop;
    return (select (o.tipo, o.detalhe) = ('retirada', 'retirado-sem-anterior') from ESQUEMA.efeito_ocorrencia o
        where o.chave = d.chave order by o.id desc limit 1) is not true;
end
$$;
