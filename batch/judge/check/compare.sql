-- This statement compares the results of a simulation with ledger and state as they are now, in one snapshot. It reads
-- only what the simulation found missing or different. The template's value is the handler's state table, or nil.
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
        and version.estado in ('comparando', 'aberta')
), wanted as materialized (
    -- These are the effects that were unsent during the simulation, with their rows in the ledger now.
    select event.posicao, event.ocorrido_em, event.historico, named.chave,
        case when entry.chave is not null then effect.conteudo end as conteudo,
        -- An effect that was dropped because its prerequisite was discarded is not missing.
        entry.estado = 'reservado' or (entry.chave is null and not exists (
            select from efeito_ocorrencia logged
            where logged.chave = named.chave and logged.detalhe = 'retirado-sem-anterior' offset 0)) as missing,
        -- The contents are compared if the ledger has one, and else their hashes.
        entry.estado <> 'reservado' and coalesce(entry.desfecho, 'aplicado') in ('aplicado', 'confirmado')
            and coalesce(nullif(nullif(entry.conteudo, 'null'), expurgo_marca()) <> nullif(effect.conteudo, '')::jsonb,
                entry.conteudo_hash <> sha256(convert_to(effect.conteudo, 'UTF8'))) as differs
    from reprocessamento_efeito list
    cross join unnest(list.posicoes, list.partes, list.conteudos) effect(posicao, parte, conteudo)
    cross join lateral (select * from evento_arquivado where posicao = effect.posicao limit 1) event
    cross join lateral (
        -- This builds the effect's key, byte for byte as ledger.PartKey does.
        select event.id || ':' || list.tipo_efeito || case when effect.parte <> '' then '~' || (
            select string_agg(case when letter collate "C" ~ '[A-Za-z0-9_.~-]' then letter when letter = ' ' then '+'
                else regexp_replace(upper(encode(convert_to(letter, 'UTF8'), 'hex')), '(..)', E'%\\1', 'g') end,
                '' order by ordinal)
            from unnest(string_to_array(effect.parte, null)) with ordinality letters(letter, ordinal))
            else '' end as chave offset 0) named
    left join lateral (select * from efeito_aplicado where chave = named.chave limit 1) entry on true
    -- An effect that was in flight counts too, because its reservation may have been given back since.
    where list.execucao_id = @id
        and (list.destino in ('applied', 'reserved') or list.destino = 'suppressed' and list.tipo_efeito = any(@modeless::text[]))
        and (list.destino <> 'suppressed' or entry.chave is null)
        -- A missing correction is counted below, as the effect that it corrects.
        and list.tipo_efeito <> all(@corrections::text[])
        -- An effect that a purge has erased cannot be compared.
        and effect.conteudo is distinct from expurgo_marca()::text
    {{- if .}}
        -- The effect has not been superseded since, and its row is not marked as deleted.
        and (entry.chave is not null or list.tipo_efeito <> all(@if_written::text[]) or event.versao >= coalesce(
            (select stored.{{.Version}} from {{.Name}} stored where {{.MatchEvent "stored" "event.pedido_id"}}),
            {{.Tombstone "event.pedido_id"}}, event.versao))
        and not {{.IsMarked "event.pedido_id"}}
    {{- end}}
), differing as materialized (
    -- These rows differed during the simulation.
    select * from reprocessamento_diff
    where execucao_id = @id and (antes, antes_estado, antes_versao) is distinct from (depois, depois_estado, depois_versao)
), faults as (
    -- The column fault has the name of a replay.Fault. A fault may be lag if the live consumer would mend it by
    -- processing the event. It is unlisted if it arose after the simulation, which therefore does not show it.
    select 'Missing' as fault, posicao, ocorrido_em, historico, true as may_be_lag, null::numeric as amount, false as unlisted
    from wanted where missing

    union all
    select case when sent.unwanted then 'Unwanted' else 'OtherValue' end, null, sent.ocorrido_em, null, false, null,
        not exists (select from reprocessamento_divergencia where execucao_id = @id and chave = sent.chave offset 0)
    from (
        select chave, nullif(conteudo, '')::jsonb as expected, ocorrido_em, false as unwanted from wanted where differs
        union
        select chave, enviaria,
            (select ocorrido_em from evento_arquivado where id = substring(chave from '^(.*):') limit 1),
            enviaria is null
        from reprocessamento_divergencia listed
        where execucao_id = @id
            -- The event has not been erased, and its row is not marked as deleted.
            and not exists (
                select from evento_arquivado
                where id = substring(listed.chave from '^(.*):') and ({{isErased}}
                    {{- if .}} or {{.IsMarked "evento_arquivado.pedido_id"}}{{end}})
                offset 0)
            -- An effect that may have been sent with another value counts until it is known that it was not.
            and (not em_duvida or (
                select pode_ter_saido and coalesce(desfecho, '') not in ('descartado', 'recusado')
                    and (conteudo = listed.enviaria) is not true
                from efeito_aplicado where chave = listed.chave limit 1))) sent
    where not {{isCorrected}}

    union all
    select 'Failures', null, event.ocorrido_em, null, false, null, false
    from reprocessamento_falha failure
    left join lateral (select * from evento_arquivado where posicao = failure.posicao limit 1) event on true
    where failure.execucao_id = @id
        -- An event that cannot be computed because of a purge is no fault.
        and event.payload is distinct from expurgo_marca()
        and failure.motivo_msg->>'codigo' is distinct from 'depois-de-expurgo'
        -- A correction that is held for a person is counted above, as the effect that it corrects.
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
    {{- if .}}

    union all
    select case when stored.{{.Version}} is null or (behind.still_counts and {{lackedDueEvent}})
            then 'Absent' else 'Wrong' end,
        event.posicao, event.ocorrido_em, event.historico, (stored.{{.Version}} >= diff.depois_versao) is not true,
        diff.depois::numeric - coalesce({{.MeasureStored "stored"}}, 0),
        -- The consumer has written the row since the simulation.
        (stored.{{.Version}} = diff.depois_versao and diff.antes_versao is distinct from diff.depois_versao
                and not behind.still_counts)
            -- The row has gone since. Only a new simulation can tell whether a later event has deleted it.
            or (stored.{{.Version}} is null and diff.antes_versao is not null)
    from differing diff
    left join lateral (select * from {{.Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0) stored on true
    left join lateral (
        select * from evento_arquivado where pedido_id = diff.pedido_id and versao = {{comparedVersion}} limit 1) event on true
    -- The row of a fold was counted as behind, and has caught up with other values. They may be those of newly deployed
    -- code, or may have a fault in them, so the row counts as before until the deploy is decided.
    cross join lateral (
        select (stored.{{.Version}} = diff.depois_versao and diff.antes_versao is distinct from diff.depois_versao
            and event.posicao = any(@counted_rows::bigint[])
            -- A check with the new code shows such a fault only if the row lacked a due event before its waiting one.
            and exists (select from undecided_deploy where follows_check
                or (diff.antes_esperado->'Lagged' = 'true' and {{lackedDueEvent}}))) is true
            as still_counts) behind
    -- The row is missing now, and no later event has deleted it.
    where ((stored.{{.Version}} is null and diff.depois_estado is distinct from 'null'
                and ({{.Tombstone "diff.pedido_id"}} > diff.depois_versao) is not true)
            -- Or it has kept a wrong value while events without a state have raised its version.
            or diff.pedido_id = any(@raised_keys::text[])
            -- Or the row should be gone or have other values, and no later event has written it.
            or (stored.{{.Version}} <= diff.depois_versao and (diff.depois_estado = 'null' or
            {{- if .Integer}} {{.Stored "stored"}} <> diff.depois{{else}} {{.ImageStored "stored"}} <> diff.depois_estado{{end}})))
    {{- end}}
), seen as materialized (
    select posicao, ocorrido_em, amount, unlisted, case when may_be_lag and {{lagCovers}} then 'lag' else fault end as fault
    from faults
), carried as materialized (
    {{- if and . .Folds}}
    {{template "carried" .}}
    {{- else}}
    select posicao, ocorrido_em, amount, fault from seen where false
    {{- end}}
), wrong_behind as materialized (
    {{- if .}}
    -- These rows count as lag for the events that wait, and were wrong or missing at their due versions already.
    select event.posicao, event.ocorrido_em, due."Measure"::numeric - coalesce(diff.antes, 0) as amount,
        case when diff.antes_versao is null then 'Absent' else 'Wrong' end as fault
    from differing diff
    cross join jsonb_to_record(diff.antes_esperado) due("Version" bigint, "Measure" bigint, "State" jsonb, "Deleted" boolean)
    left join lateral (select * from {{.Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0) stored on true
    cross join lateral (
        select * from evento_arquivado
        where pedido_id = diff.pedido_id and versao = diff.depois_versao and {{lagCovers}} limit 1) event
    where diff.antes_esperado is not null
        and case when stored.{{.Version}} is null then not due."Deleted" and diff.depois_estado is distinct from 'null'
                and ({{.Tombstone "diff.pedido_id"}} > due."Version") is not true
            when stored.{{.Version}} <= due."Version" then due."Deleted" or
            {{- if .Integer}} {{.Stored "stored"}} <> due."Measure"{{else}} {{.ImageStored "stored"}} <> due."State"{{end}}
            -- A fold has carried the fault a part of the way.
            else stored.{{.Version}} < diff.depois_versao and event.posicao = any(@counted_rows::bigint[]) end
    {{- else}}
    select posicao, ocorrido_em, amount, fault from seen where false
    {{- end}}
), judged as (
    select * from seen
    union all
    select posicao, ocorrido_em, amount, false, fault from wrong_behind
    union all
    select posicao, ocorrido_em, amount, false, fault from carried where fault is not null
)
select (select coalesce(jsonb_object_agg(fault, found), '{}')
        from (select fault, count(*) as found from judged where fault <> 'lag' group by fault) counted) as faults,
    count(distinct posicao) filter (where fault = 'lag') as lag,
    coalesce(round(sum(amount) filter (where fault <> 'lag'))::text, '') as amount,
    coalesce(round(sum(abs(amount)) filter (where fault <> 'lag'))::text, '') as absolute,
    {{if and . .CurrencyColumn}}({{template "by currency" .}}){{else}}null::jsonb{{end}} as by_currency,
    min(ocorrido_em) filter (where fault <> 'lag' and isfinite(ocorrido_em)) as first,
    max(ocorrido_em) filter (where fault <> 'lag' and isfinite(ocorrido_em)) as last,
    coalesce(bool_or(unlisted), false) as unlisted,
    exists (select from carried where fault = 'Wrong') as carried_forward,
    exists (select from carried where fault is null) as unknown,
    -- An unlisted fault needs no such memory, because its day is checked again at once.
    {{if and . .Folds}}array(
        select posicao from judged where fault in ('Wrong', 'Absent') and unlisted is not true and posicao is not null
        order by posicao limit 10000){{else}}null::bigint[]{{end}} as counted_rows,
    {{if and . .Folds}}array(
        select posicao from judged where fault = 'Absent' and posicao is not null and not exists (
            select from evento_arquivado event, {{.Name}} stored
            where event.posicao = judged.posicao and {{.MatchEvent "stored" "event.pedido_id"}} offset 0)
        order by posicao limit 10000){{else}}null::bigint[]{{end}} as absent_rows,
    exists (select from reprocessamento_efeito where execucao_id = @id) as listed,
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
                    and (checked.tipos = '{}' or event.tipo = any(checked.tipos)))) as replayed
from judged
