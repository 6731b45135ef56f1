-- Withdraws effects that must not leave any more, each for its reason.
--   it cannot have left    its row is deleted, so that it counts as never sent for every client
--   it may have left       it becomes uncertain
--   it was refused         it is refused again, or stays so, with motivo 'retirado': it holds no key and needs nobody.
--                          A cancellation ends only the resend, because another run may still want the effect
--   it has no row          only the record is written
-- An effect that is in flight or settled stays as it is. p_execucao is the run that asks.
create or replace function ESQUEMA.efeito_retira(p_execucao text, p_chaves text[], p_motivos text[]) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp
    set plan_cache_mode = force_custom_plan set jit = off as $$
declare
    chaves text[];
    motivos text[];
    destinos text[];
begin
    -- After a restore the ledger cannot tell what has left: the recovery settles these rows.
    if not exists (select from ESQUEMA.efeito_continuidade c, ESQUEMA.efeito_servidor() s
            where (c.sistema, c.linha) = (s.sistema, s.linha)) then
        return;
    end if;
    with alvo as materialized (
        select u.chave, u.motivo, coalesce(f.execucao_id, p_execucao) as execucao, case
            when f.chave is null then case when not exists (select from ESQUEMA.efeito_aplicado where chave = u.chave)
                and (select (o.tipo, o.detalhe) = ('retirada', u.motivo) from ESQUEMA.efeito_ocorrencia o
                    where o.chave = u.chave order by o.id desc limit 1) is not true then 'ausente' end
            when f.desfecho = 'recusado' then case when f.motivo is null then 'recusado' end
            when f.estado <> 'reservado' or not (f.livre or v.vencida) then null
            -- A row that a person has decided about stays, so that the chain of decisions still agrees with the ledger.
            when not f.pode_ter_saido and f.reenvio and f.reaberto is not true then 'incerto'
            when not f.pode_ter_saido then case when f.reaberto then 'reaberto' else 'apagado' end
            -- A team's own consumer may be about to retry its effect, by rules that Reprise does not know.
            when f.reenvio or v.vencida or f.execucao_id <> 'ao-vivo' or exists (
                select from ESQUEMA.efeito_espera_execucoes() x(id), ESQUEMA.evento_arquivado e, ESQUEMA.efeito_espera w
                where e.id = f.evento_id and (w.execucao_id, w.posicao, w.chave) = (x.id, e.posicao, f.chave))
                then 'incerto' end as destino
        from (select distinct on (chave) * from unnest(p_chaves, p_motivos) n(chave, motivo) order by chave) u
            -- Who holds the lock is reserving it, or deciding about it.
            left join lateral (select * from ESQUEMA.efeito_aplicado where chave = u.chave for update skip locked) f on true,
            lateral (select coalesce(f.reservada_ate, f.atualizado_em + interval '5 minutes') < clock_timestamp() as vencida) v
    ), registro as (
        insert into ESQUEMA.efeito_ocorrencia (chave, execucao_id, tipo, detalhe)
        select chave, execucao, 'retirada', motivo from alvo where destino is not null
    )
    select array_agg(chave), array_agg(motivo), array_agg(destino) into chaves, motivos, destinos
    from alvo where destino <> 'ausente';
    if chaves is null then
        return;
    end if;

    delete from ESQUEMA.efeito_aplicado
    where chave = any(array(select c from unnest(chaves, destinos) u(c, d) where d = 'apagado'));
    update ESQUEMA.efeito_aplicado f
    set estado = 'incerto', motivo = u.m, dono = null, livre = false, reenvio = false, atualizado_em = clock_timestamp(),
        quarentena_ate = coalesce(f.quarentena_ate, coalesce(f.tentativa_em, f.atualizado_em) + interval '5 minutes')
    from unnest(chaves, motivos, destinos) u(c, m, d) where u.d = 'incerto' and f.chave = u.c and f.chave = any(chaves);
    update ESQUEMA.efeito_aplicado f
    set estado = 'concluido', desfecho = 'recusado', livre = false, reenvio = false, pode_ter_saido = true, tentativas = 1,
        reservada_ate = null, quarentena_ate = null, atualizado_em = clock_timestamp(),
        resultado = (select o.resposta from ESQUEMA.efeito_ocorrencia o
            where o.chave = f.chave and o.tipo = 'recusado' order by o.id desc limit 1)
    where chave = any(array(select c from unnest(chaves, destinos) u(c, d) where d = 'reaberto'));
    update ESQUEMA.efeito_aplicado set motivo = 'retirado'
    where chave = any(array(select c from unnest(chaves, motivos, destinos) u(c, m, d)
        where d in ('reaberto', 'recusado') and m <> 'retirado-cancelado'));
end
$$;
revoke execute on function ESQUEMA.efeito_retira(text, text[], text[]) from public;
