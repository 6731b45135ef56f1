-- A fold builds on its row, so a later event carries a fault forward. This statement takes the keys whose rows have
-- moved beyond the simulated events, and returns those that were faulty. Their fault is null if a new check can tell
-- whether they are right.
{{template "with applies"}}, counted as materialized (
    select event.pedido_id from unnest(@counted_rows::bigint[]) listed(posicao)
    cross join lateral (select * from evento_arquivado where posicao = listed.posicao limit 1) event
), suspected as materialized (
    select * from (
        -- A row that an earlier comparison found mended must not count again when it moves on.
        select *, pedido_id in (select pedido_id from counted)
            or (@counts_all_rows::boolean and antes_versao = depois_versao) as was_counted
        from unnest(@keys::text[]) moved(key), lateral (
            select * from reprocessamento_diff where execucao_id = @id and pedido_id = moved.key offset 0) diff
        where (antes, antes_estado) is distinct from (depois, depois_estado)) diff
    where was_counted or exists (select from applies where revertido_em is not null)
), moved_on as materialized (
    select diff.was_counted, diff.pedido_id, stored.{{.Version}} as stored_version,
        not {{lackedDueEvent}} as had_wrong_values,
        -- A revert has put back the wrong values that an apply had repaired.
        exists (
            select from applies apply
            cross join lateral (
                select * from reprocessamento_diff
                where execucao_id = apply.id and pedido_id = diff.pedido_id offset 0) repaired
            where apply.revertido_em is not null and stored.{{.Version}} = repaired.antes_versao
                and (diff.antes_versao = diff.depois_versao or repaired.antes_versao = repaired.depois_versao)
                and {{if .Integer}}{{.Stored "stored"}} = repaired.antes
                    {{- else}}{{.ImageStored "stored"}} = repaired.antes_estado{{end}}) as was_restored
    from suspected diff
    cross join lateral (select * from {{.Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0) stored
    -- No apply has folded the key again since. Such an apply has written the row, or has found it right.
    where not exists (
            select from applies apply
            where apply.revertido_em is null and (exists (
                    select from reprocessamento_diff where execucao_id = apply.id and pedido_id = diff.pedido_id offset 0)
                or (apply.simulacao_id = @id and apply.estado = 'concluido' and apply.pedidos = '{}'
                    and (diff.pedido_id = any(apply.pedidos_excluidos)) is not true)))
)
select pedido_id,
    case when had_wrong_values or was_restored then 'Wrong'
        -- A row that was behind may have caught up, or its consumer may have skipped an event. It goes on counting
        -- while a new check could not tell which: a deploy is undecided, or the archive lacks the row's last event.
        when exists (select from undecided_deploy) or not exists (
            select from evento_arquivado where pedido_id = moved_on.pedido_id and versao = moved_on.stored_version offset 0)
        then 'Absent' end as fault
from moved_on
where was_counted or was_restored
