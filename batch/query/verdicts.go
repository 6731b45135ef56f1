package query

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// verdictObject is the row v of verificacao as a [record.Verdict].
const verdictObject = ` jsonb_build_object(
	'Replay', v.execucao_id, 'Schedule', v.agenda, 'Day', v.dia, 'State', v.estado, 'Events', v.eventos,
	'Measure', v.medida, 'Found', v.achado, 'Left', v.restante, 'Tolerance', v.tolerancia, 'JudgedAt', v.julgada_em,
	'OpenedAt', v.aberta_em, 'ClosedAt', v.fechada_em, 'AcknowledgedBy', v.reconhecida_por, 'Note', v.nota,
	'Removed', v.removida_em is not null) `

// verdictColumn is the verdict of the replay with the column id. Only the replay of a schedule can have one.
const verdictColumn = `
	case when agenda is not null then (select` + verdictObject + `from verificacao v
		where v.execucao_id = id and v.removida_em is null and v.estado <> 'pendente') end as verdict`

// schedulesSQL steps from schedule to schedule in the index, so its cost does not grow with the nights.
const schedulesSQL = `
	with recursive schedules as (
		select min(agenda) as name from verificacao
		union all
		select (select min(agenda) from verificacao where agenda > s.name) from schedules s where s.name is not null)`

// verdictsSQL takes these parameters. $1: how many of each schedule; $2: judged up to this time.
const verdictsSQL = schedulesSQL + `
	select` + verdictObject + `|| jsonb_build_object('Handler',
		(select checked.manipulador from reprocessamento checked where checked.id = v.execucao_id))
	from (
		select n.* from schedules s cross join lateral (
			select * from verificacao where agenda = s.name and julgada_em <= coalesce($2::timestamptz, 'infinity')
			order by dia desc, numero desc limit $1) n
		union
		(select * from verificacao where vigiada and julgada_em <= coalesce($2::timestamptz, 'infinity')
			order by numero desc limit 1000)) v
	order by v.agenda, v.dia, v.numero`

// Nights is how many verdicts of a schedule are charted.
const Nights = 30

// ReadVerdicts returns the newest verdicts of each schedule up to a time (nil: now), and older ones that are open or
// have lag. They are sorted by schedule and day.
func ReadVerdicts(ctx context.Context, q db.Querier, newest int, until *time.Time) ([]record.Verdict, error) {
	list, err := db.Collect(ctx, q, pgx.RowTo[record.Verdict], verdictsSQL, newest, until)
	if err != nil {
		return nil, fmt.Errorf("verdicts: %w", err)
	}
	all := make([]*record.Verdict, len(list))
	for i := range list {
		all[i] = &list[i]
	}
	return list, completeVerdicts(ctx, q, all)
}

// Verdicts is [ReadVerdicts] up to now.
func (s *Reader) Verdicts(ctx context.Context, newest int) ([]record.Verdict, error) {
	return ReadVerdicts(ctx, s.pool, newest, nil)
}

// BySchedule splits the result of [ReadVerdicts] into the last [Nights] verdicts of each schedule.
func BySchedule(list []record.Verdict) (groups [][]record.Verdict) {
	first := 0
	for i, v := range list {
		if end := i + 1; end == len(list) || list[end].Schedule != v.Schedule {
			groups, first = append(groups, list[max(first, end-Nights):end]), end
		}
	}
	return groups
}
