-- Every reservation begins with an insert, whichever client makes it. This refuses one under an emergency stop (RP012)
-- or for an apply that is stopped (RP013). A new effect that may have left without a record becomes uncertain instead,
-- and so does one that a repair file may have sent under another key.
create or replace function ESQUEMA.efeito_aplicado_portao() returns trigger language plpgsql
    security definer set search_path = pg_catalog, pg_temp
    set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
declare
    paradas boolean;
    parada boolean;
    duvida boolean;
    detido boolean;
    reparos boolean;
    vizinhos_desde timestamptz;
    passo text;
begin
    if coalesce(pg_partition_root(tg_relid), tg_relid) is distinct from 'ESQUEMA.efeito_aplicado'::regclass then
        raise exception 'this function serves efeito_aplicado alone' using errcode = 'insufficient_privilege';
    end if;
    select exists (select from ESQUEMA.efeito_parada),
        exists (select from ESQUEMA.efeito_duvida),
        exists (select from ESQUEMA.reprocessamento r
            where r.id = new.execucao_id and (r.estado in ('pausado', 'cancelado') or r.revertido_em is not null)),
        exists (select from ESQUEMA.efeito_destino d where ESQUEMA.reparo_usou(d.destino)),
        (select r.criado_em from ESQUEMA.reprocessamento r where r.id = new.execucao_id and exists (
            select from ESQUEMA.efeito_destino d join ESQUEMA.destino_maquina proprio using (destino)
            join ESQUEMA.destino_maquina outro using (maquina)
            where outro.destino <> d.destino and ESQUEMA.reparo_usou(outro.destino)))
    into paradas, duvida, detido, reparos, vizinhos_desde;
    if not (paradas or duvida or detido or reparos or vizinhos_desde is not null) then
        -- The trigger's condition reads this, and spares the other rows of the statement a third of their cost.
        perform set_config('reprise.portao', new.execucao_id || statement_timestamp()::text, true);
        return new;
    end if;
    parada := paradas and exists (
        select from ESQUEMA.efeito_parada p where p.tipo_efeito = '' or new.tipo_efeito = any(p.nomes));
    if parada or detido then
        -- No call follows from a row that is settled. A reservation whose reply was lost is found, and not abandoned.
        if exists (select from ESQUEMA.efeito_aplicado f
                where f.chave = new.chave and (f.estado <> 'reservado' or f.dono = new.dono)) then
            return new;
        elsif parada then
            raise exception 'an emergency stop holds effects of kind %', quote_literal(new.tipo_efeito)
                using errcode = 'RP012', hint = 'nothing was sent: try again after reprise lift';
        elsif ESQUEMA.efeito_detido(new.execucao_id, new.chave) is not null then
            raise exception 'the apply % is paused, cancelled or reverted', quote_literal(new.execucao_id)
                using errcode = 'RP013';
        end if;
    end if;
    if reparos and exists (select from ESQUEMA.efeito_destino where tipo_efeito = new.tipo_efeito) then
        passo := (select parecido.passo
            from ESQUEMA.reparo_parecidos(new.tipo_efeito, array[new.evento_id], array[new.conteudo], false) parecido);
    end if;
    -- An approval asks about what repairs have sent by other paths of the host, but cannot know of a later one.
    if passo is null and vizinhos_desde is not null
            and exists (select from ESQUEMA.efeito_destino where tipo_efeito = new.tipo_efeito) then
        passo := (select parecido.passo from ESQUEMA.reparo_parecidos(
            new.tipo_efeito, array[new.evento_id], array[new.conteudo], true, vizinhos_desde) parecido);
    end if;
    if passo is not null and ESQUEMA.reparo_retem(new, passo) then
        return null;
    end if;
    if not duvida then
        return new;
    end if;
    -- What is in doubt are the kinds that events want; the replay says which of them a correction belongs to.
    -- An empty type or kind stands for any.
    insert into ESQUEMA.efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
    select new.chave, new.evento_id, new.tipo_efeito, 'incerto', d.execucao_id, d.motivo, clock_timestamp()
    from ESQUEMA.evento_arquivado e, ESQUEMA.efeito_duvida d, unnest(d.tipos, d.efeitos) t(tipo, efeito)
    where e.id = new.evento_id and t.tipo in (e.tipo, '')
      and ESQUEMA.efeito_duvida_cobre(d, e.ocorrido_em, e.posicao, e.pedido_id)
      and (t.efeito in (new.tipo_efeito, '') or d.motivo = 'restaurado' and exists ( -- no correction is older than the ledger
          select from ESQUEMA.reprocessamento r where r.id = new.execucao_id
            and new.tipo_efeito in (r.politica -> t.efeito ->> 'Correction', r.politica -> t.efeito ->> 'Retraction')))
    order by d.id limit 1
    on conflict (chave) do nothing; -- what the ledger knows is reserved, or not, as ever
    if found then
        return null;
    end if;
    return new;
end
$$;
revoke execute on function ESQUEMA.efeito_aplicado_portao() from public;
