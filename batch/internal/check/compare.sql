-- Compares the results of a simulation with ledger and state as they are now, in one snapshot. It reads only what the
-- simulation found missing or different. The template's value is the handler's state table, or nil.
with simulation as materialized (
    select * from reprocessamento where id = @id
), applies as materialized (
    -- thorough: it went through all of its events, and suppressed nothing that the simulation would send.
    select a.*, a.estado in ('concluido', 'parcial') and a.revertido_em is null
        and not exists (select from reprocessamento_particao p where p.execucao_id = a.id and not p.concluida)
        and a.politica @> @sends::jsonb as thorough
    from reprocessamento a
    where a.modo = 'aplicar' and a.manipulador = @handler and a.terminado_em >= @queued
), wanted as materialized (
    select a.posicao, a.ocorrido_em, a.historico, k.chave, case when f.chave is not null then u.conteudo end as conteudo,
        -- The sender records it when it drops the follower of a discarded effect.
        f.estado = 'reservado' or f.chave is null and not exists (
            select from efeito_ocorrencia o where o.chave = k.chave and o.detalhe = 'retirado-sem-anterior' offset 0) as missing,
        f.estado <> 'reservado' and coalesce(f.desfecho, 'aplicado') in ('aplicado', 'confirmado')
            and coalesce(nullif(nullif(f.conteudo, 'null'), expurgo_marca()) <> nullif(u.conteudo, '')::jsonb,
                f.conteudo_hash <> sha256(convert_to(u.conteudo, 'UTF8'))) as differs
    from reprocessamento_efeito e
    cross join unnest(e.posicoes, e.partes, e.conteudos) u(posicao, parte, conteudo)
    cross join lateral (select * from evento_arquivado where posicao = u.posicao limit 1) a
    cross join lateral (
        -- The same bytes as ledger.PartKey.
        select a.id || ':' || e.tipo_efeito || case when u.parte <> '' then '~' || (
            select string_agg(case when c collate "C" ~ '[A-Za-z0-9_.~-]' then c when c = ' ' then '+'
                else regexp_replace(upper(encode(convert_to(c, 'UTF8'), 'hex')), '(..)', E'%\\1', 'g') end, '' order by n)
            from unnest(string_to_array(u.parte, null)) with ordinality p(c, n)) else '' end as chave offset 0) k
    left join lateral (select * from efeito_aplicado where chave = k.chave limit 1) f on true
    -- A reservation may have been given back since. A correction counts as the effect that it corrects.
    where e.execucao_id = @id and e.destino in ('applied', 'reserved') and e.tipo_efeito <> all(@corrections::text[])
        and u.conteudo is distinct from expurgo_marca()::text -- erased
    {{- if .}}
        and (f.chave is not null or e.tipo_efeito <> all(@if_written::text[]) or a.versao >= coalesce(
            (select c.{{.Version}} from {{.Name}} c where {{.MatchEvent "c" "a.pedido_id"}}),
            {{.Tombstone "a.pedido_id"}}, a.versao))
        and not {{.IsMarked "a.pedido_id"}}
    {{- end}}
), faults as (
    -- what: the name of a replay.Fault. undone: the live consumer would mend it by processing the event.
    -- unlisted: the wrong value came after the simulation, which therefore does not show it.
    select 'Missing' as what, posicao, ocorrido_em, historico, true as undone, null::numeric as amount, false as unlisted
    from wanted where missing

    union all
    select case when d.unwanted then 'Unwanted' else 'OtherValue' end, null, d.ocorrido_em, null, false, null,
        not exists (select from reprocessamento_divergencia where execucao_id = @id and chave = d.chave offset 0)
    from (
        select chave, nullif(conteudo, '')::jsonb as truth, ocorrido_em, false as unwanted from wanted where differs
        union
        select chave, enviaria,
            (select ocorrido_em from evento_arquivado where id = substring(chave from '^(.*):') limit 1),
            enviaria is null
        from reprocessamento_divergencia d
        -- What may have been sent with another value counts until it is known that it was not.
        where execucao_id = @id and not exists (
            select from evento_arquivado
            where id = substring(d.chave from '^(.*):') and (payload = expurgo_marca() and metadados_origem ? 'apagado'
                {{- if .}} or {{.IsMarked "evento_arquivado.pedido_id"}}{{end}})
            offset 0
        ) and (not em_duvida or (
            select pode_ter_saido and coalesce(desfecho, '') not in ('descartado', 'recusado')
                and (conteudo = d.enviaria) is not true
            from efeito_aplicado where chave = d.chave limit 1))) d
    where not exists (
        select from applies p
        cross join lateral (
            select * from reprocessamento_divergencia where execucao_id = p.id and chave = d.chave limit 1) c
        cross join lateral (select * from efeito_aplicado where chave = c.correcao limit 1) f
        where c.enviaria is not distinct from d.truth and f.desfecho in ('aplicado', 'confirmado'))

    union all
    select 'Failures', null, a.ocorrido_em, null, false, null, false
    from reprocessamento_falha f
    left join lateral (select * from evento_arquivado where posicao = f.posicao limit 1) a on true
    where f.execucao_id = @id and a.payload is distinct from expurgo_marca()
        and f.motivo_msg->>'codigo' is distinct from 'depois-de-expurgo' and not exists (
        select from applies p
        where p.thorough and p.faixa @> a.posicao and tstzrange(p.janela_de, p.janela_ate) @> a.ocorrido_em
            and (p.tipos = '{}' or a.tipo = any(p.tipos)) and (p.pedidos = '{}' or a.pedido_id = any(p.pedidos))
            and (a.pedido_id = any(p.pedidos_excluidos)) is not true
            and not exists (select from reprocessamento_falha where execucao_id = p.id and posicao = f.posicao))
    {{- if .}}

    union all
    select case when c.{{.Version}} is null then 'Absent' else 'Wrong' end, a.posicao, a.ocorrido_em, a.historico,
        c.{{.Version}} is distinct from d.depois_versao, d.depois::numeric - coalesce({{.MeasureStored "c"}}, 0),
        c.{{.Version}} = d.depois_versao and d.antes_versao is distinct from d.depois_versao
            -- The row has gone since. Only a new simulation can tell whether a later event has deleted it.
            or c.{{.Version}} is null and d.antes_versao is not null
    from reprocessamento_diff d
    left join lateral (select * from {{.Name}} c where {{.MatchEvent "c" "d.pedido_id"}} offset 0) c on true
    left join lateral (
        select * from evento_arquivado where pedido_id = d.pedido_id and versao = d.depois_versao limit 1) a on true
    where d.execucao_id = @id
        and (d.antes, d.antes_estado, d.antes_versao) is distinct from (d.depois, d.depois_estado, d.depois_versao)
        and (c.{{.Version}} is null and d.depois_estado is distinct from 'null'
                and ({{.Tombstone "d.pedido_id"}} > d.depois_versao) is not true
            or c.{{.Version}} <= d.depois_versao and (d.depois_estado = 'null' or
            {{- if .Integer}} {{.Stored "c"}} <> d.depois{{else}} {{.ImageStored "c"}} <> d.depois_estado{{end}}))
    {{- end}}
), judged as (
    select posicao, ocorrido_em, amount, unlisted, case when undone and {{lagCovers}} then 'lag' else what end as what
    from faults offset 0
)
select (select coalesce(jsonb_object_agg(what, found), '{}')
        from (select what, count(*) as found from judged where what <> 'lag' group by what) counted) as faults,
    count(distinct posicao) filter (where what = 'lag') as lag,
    coalesce(round(sum(amount) filter (where what <> 'lag'))::text, '') as amount,
    coalesce(round(sum(abs(amount)) filter (where what <> 'lag'))::text, '') as absolute,
    min(ocorrido_em) filter (where what <> 'lag' and isfinite(ocorrido_em)) as first,
    max(ocorrido_em) filter (where what <> 'lag' and isfinite(ocorrido_em)) as last,
    coalesce(bool_or(unlisted), false) as unlisted,
    exists (select from reprocessamento_efeito where execucao_id = @id) as listed,
    exists (
        select from applies p, simulation s
        where p.thorough and p.estado = 'concluido' and p.posicao_de is null and p.pedidos = '{}'
            and p.pedidos_excluidos is null
            and tstzrange(p.janela_de, p.janela_ate) @> tstzrange(s.janela_de, s.janela_ate)
            and (p.tipos = '{}' or s.tipos <> '{}' and p.tipos @> s.tipos)
            and exists (
                select from evento_arquivado a
                where a.ocorrido_em >= s.janela_de and a.ocorrido_em < s.janela_ate and p.faixa @> a.posicao
                    and (s.tipos = '{}' or a.tipo = any(s.tipos)))) as replayed
from judged
