{{- /* These templates read what has happened to a check since its simulation ran. */ -}}

{{define "with applies"}}
with simulation as materialized (
    select * from reprocessamento where id = @id
), applies as materialized (
    -- An apply is thorough if it went through all of its events, and suppressed nothing that the simulation would send.
    select apply.*, apply.estado in ('concluido', 'parcial') and apply.revertido_em is null
        and not exists (select from reprocessamento_particao part where part.execucao_id = apply.id and not part.concluida)
        and apply.politica @> @sends::jsonb as thorough
    from reprocessamento apply
    -- The simulation has already seen the work of applies that ended before it was queued.
    where apply.modo = 'aplicar' and apply.manipulador = @handler and apply.terminado_em >= @queued
), undecided_deploy as materialized (
    select version.vista_em > simulation.planejado_em as follows_check from mudanca version, simulation
    where version.manipulador = @handler and version.substituida_em is null
        and version.estado in ('comparando', 'aberta'))
{{end}}

{{define "since"}}
{{template "with applies"}}
select count(*) as failures,
    min(ocorrido_em) filter (where isfinite(ocorrido_em)) as first_failure,
    max(ocorrido_em) filter (where isfinite(ocorrido_em)) as last_failure,
    (select bool_or(follows_check) from undecided_deploy) as deploy_follows,
    exists (select from reprocessamento_efeito where execucao_id = @id) as has_effect_lists,
    exists (
        select from applies apply, simulation checked
        -- The apply is done, and its scope includes all of the check's.
        where apply.thorough and apply.estado = 'concluido' and apply.posicao_de is null and apply.pedidos = '{}'
            and apply.pedidos_excluidos is null
            and tstzrange(apply.janela_de, apply.janela_ate) @> tstzrange(checked.janela_de, checked.janela_ate)
            and (apply.tipos = '{}' or (checked.tipos <> '{}' and apply.tipos @> checked.tipos))
            -- An apply over an empty day does not show that the day's events have arrived.
            and exists (
                select from evento_arquivado event
                where event.ocorrido_em >= checked.janela_de and event.ocorrido_em < checked.janela_ate
                    and apply.faixa @> event.posicao
                    and (checked.tipos = '{}' or event.tipo = any(checked.tipos)))) as was_replayed
from reprocessamento_falha failure
left join lateral (select * from evento_arquivado where posicao = failure.posicao limit 1) event on true
where failure.execucao_id = @id
    -- An event that cannot be computed because of a purge is no fault.
    and event.payload is distinct from expurgo_marca()
    and failure.motivo_msg->>'codigo' is distinct from 'depois-de-expurgo'
    -- A correction that is held for a person counts as the effect that it corrects.
    and failure.motivo_msg->>'codigo' is distinct from 'correcao-retida'
    -- No thorough apply has processed the event since without failing on it.
    and not exists (
        select from applies apply
        where apply.thorough and apply.faixa @> event.posicao
            and tstzrange(apply.janela_de, apply.janela_ate) @> event.ocorrido_em
            and (apply.tipos = '{}' or event.tipo = any(apply.tipos))
            and (apply.pedidos = '{}' or event.pedido_id = any(apply.pedidos))
            and (event.pedido_id = any(apply.pedidos_excluidos)) is not true
            and not exists (select from reprocessamento_falha where execucao_id = apply.id and posicao = failure.posicao))
{{end}}
