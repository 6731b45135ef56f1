// Package silence notices a live consumer that keeps no checkpoint and has stopped. It goes by the consumer's traces:
// effects in the ledger that no replay or seed has recorded, and rows that no apply has brought to their versions.
//
// For example, the last trace is a mail at 20:00. The pass at 22:00 finds later events that are over an hour old and
// lack their results, so it records the silence. A repair sends those mails, but leaves no trace of the consumer. The
// silence ends when the consumer processes another event.
package silence

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/kinds"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/record/timetable"
)

const (
	// firstSearched is how many events are searched at first. One of them has a trace while all is well.
	firstSearched = 100
	// mostSearched limits the search for a trace. It starts at the newest event.
	mostSearched = 20_000
	// mostSearchedUnheard is that limit for a handler that may have no live consumer at all.
	mostSearchedUnheard = 2_000
	// mostCompared is how many of the overdue events are asked whether they lack results.
	mostCompared = 500
)

// lastTrace is the stored record of a consumer.
type lastTrace struct {
	Now time.Time
	// EventAt and Position are those of the newest event with a trace. They are nil if none was ever found.
	EventAt  *time.Time
	Position *int64
	// ActiveAt is the latest time at which the consumer may have left that trace.
	ActiveAt *time.Time
	// IsJudged says that the silence is recorded, or that a person has declared the consumer gone.
	IsJudged bool
}

const (
	// lastTraceSQL returns no row for a consumer with a checkpoint, or one that was looked at a moment ago.
	lastTraceSQL = `
		select clock_timestamp() as now, trace.ocorrido_em as event_at, trace.posicao as position,
			trace.ativo_ate as active_at, coalesce(trace.calado or trace.esquecido, false) as is_judged
		from (select) always left join ao_vivo_rastro trace on trace.execucao_id = @consumer
		where not exists (select from reprocessamento_checkpoint where execucao_id = @consumer)
			and (trace.visto_em between @since and clock_timestamp()) is not true`
	// laterEventsSQL reads the events after the last trace, newest first. It goes by their times, because an import may
	// append old history to the archive.
	laterEventsSQL = `
		select * from (
			select posicao, id, tipo, pedido_id, versao, ocorrido_em from` + logrange.View + `
			where (ocorrido_em, posicao) > (coalesce(@event_at::timestamptz, '-infinity'), coalesce(@position::bigint, 0))
				and ocorrido_em <= @until
			order by ocorrido_em desc, posicao desc limit @most) newest
		where tipo = any(@types::text[])`
	laterKeysSQL     = `select posicao, pedido_id from (` + laterEventsSQL + `) later`
	overdueEventsSQL = `
		select min(ocorrido_em), max(ocorrido_em), min(posicao), max(posicao)
		from (` + laterEventsSQL + ` limit @compared) overdue`
	storeTraceSQL = `
		update ao_vivo_rastro set ocorrido_em = @event_at, posicao = @position, calado = false, esquecido = false,
			-- A row has no time. It was written after its event, and before this look.
			ativo_em = coalesce(@sent_at::timestamptz, @event_at), ativo_ate = coalesce(@sent_at::timestamptz, @now)
		where execucao_id = @consumer returning ativo_ate`
	storeLookSQL = `
		insert into ao_vivo_rastro (execucao_id, visto_em) values ($1, clock_timestamp())
		on conflict (execucao_id) do update set visto_em = excluded.visto_em`
	storeSilenceSQL = `update ao_vivo_rastro set calado = not esquecido where execucao_id = $1 and posicao = $2`
)

// newestTraceSQL finds the newest event with a trace. The template's value is the handler's state table, or nil.
var newestTraceSQL = state.ParseSQL(`
	with applies as materialized (
		select id from reprocessamento where manipulador = @handler and modo = 'aplicar'
			and (terminado_em < @event_at::timestamptz) is not true
		order by criado_em desc limit 100)
	select event.ocorrido_em, event.posicao, sent.at
	from (`+laterEventsSQL+` offset 0) event
	cross join lateral (
		select max(coalesce(primeira_tentativa_em, atualizado_em)) as at from (
			select entry.* from unnest(@kinds::text[]) kind,
				lateral (select * from efeito_aplicado where chave = event.id || ':' || kind offset 0) entry
			union all
			select * from efeito_aplicado
			where evento_id = event.id and tipo_efeito = any(@kinds) and chave <> evento_id || ':' || tipo_efeito) entry
		where not starts_with(execucao_id, 'semeadura/')
			and not exists (select from reprocessamento where id = entry.execucao_id offset 0)) sent
	where sent.at is not null
	{{- if .}}
		-- A key that does not fit the table's column could not even be cast.
		or (case when event.posicao in (select unnest(@fitting::bigint[])) then exists (
				select from {{.Name}} stored
				where {{.MatchEvent "stored" "event.pedido_id"}} and stored.{{.Version}} = event.versao offset 0) end
			and not exists (
				select from applies, lateral (select * from reprocessamento_diff
					where execucao_id = applies.id and pedido_id = event.pedido_id offset 0) diff
				where diff.depois_versao = event.versao and diff.antes_versao is distinct from event.versao))
	{{- end}}
	limit 1`, nil)

// Listen looks for a new trace of a handler's live consumer, unless that was done after the given time. It records a
// silence if the last trace is older than the tolerated lag, and later events that are as old lack their results.
func Listen(ctx context.Context, pool *pgxpool.Pool, watched timetable.Watch, since time.Time,
	newComparer func() (*past.Comparer, error),
) (err error) {
	look := consumerLook{consumer: record.LiveCheckpoint(watched.Handler)}
	look.lastTrace, err = db.One[lastTrace](ctx, roundtrip.Unprepared(pool), lastTraceSQL,
		pgx.StrictNamedArgs{"consumer": look.consumer, "since": since})
	if db.IsNoRows(err) {
		return nil
	}
	if err == nil {
		look.Comparer, err = newComparer()
	}
	if err == nil {
		err = db.LongTx(ctx, pool, func(tx pgx.Tx) error { return look.findTrace(ctx, tx) })
	}
	if err == nil {
		err = look.judgeSilence(ctx, cmp.Or(watched.Lag, lag.DefaultWithoutCheckpoint))
	}
	if err != nil {
		return fmt.Errorf("traces of the live consumer: %w", err)
	}
	return nil
}

type consumerLook struct {
	*past.Comparer
	lastTrace
	consumer string
}

func (l *consumerLook) laterEventsArgs(until time.Time) pgx.NamedArgs {
	most := mostSearched
	if l.Position == nil {
		most = mostSearchedUnheard
	}
	return pgx.NamedArgs{
		"event_at": l.EventAt, "position": l.Position, "until": until, "most": most, "types": l.Handler.Types(),
	}
}

// searchEvents moves the trace to the newest of some events that has one. It returns when that event's effect was sent,
// or pgx.ErrNoRows.
func (l *consumerLook) searchEvents(ctx context.Context, q db.Querier, args pgx.NamedArgs,
) (sentAt *time.Time, err error) {
	keys, err := db.Pairs[int64, string](ctx, q, laterKeysSQL, args)
	if err != nil || len(keys) == 0 {
		return nil, cmp.Or(err, pgx.ErrNoRows)
	}
	maps.DeleteFunc(keys, func(_ int64, key string) bool { return l.Table == nil || l.Table.CheckKey(key) != nil })
	args["fitting"] = slices.Collect(maps.Keys(keys))
	args["handler"] = l.Handler.Name()
	args["kinds"] = record.KindNames(l.Rules, kinds.Owned(l.Handler, l.Handlers, l.Rules)...)
	err = q.QueryRow(ctx, newestTraceSQL(l.Table), args).Scan(&l.EventAt, &l.Position, &sentAt)
	return sentAt, err
}

func (l *consumerLook) findTrace(ctx context.Context, tx pgx.Tx) error {
	if err := db.DisableSeqScan(ctx, tx); err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, storeLookSQL, l.consumer); err != nil {
		return err
	}
	newest := l.laterEventsArgs(l.Now)
	newest["most"] = firstSearched
	sentAt, err := l.searchEvents(ctx, tx, newest)
	if db.IsNoRows(err) {
		sentAt, err = l.searchEvents(ctx, tx, l.laterEventsArgs(l.Now))
	}
	if db.IsNoRows(err) {
		return nil
	}
	if err != nil {
		return err
	}
	l.IsJudged = false
	return tx.QueryRow(ctx, storeTraceSQL, pgx.StrictNamedArgs{
		"consumer": l.consumer, "event_at": l.EventAt, "position": l.Position, "sent_at": sentAt, "now": l.Now,
	}).Scan(&l.ActiveAt)
}

func (l *consumerLook) judgeSilence(ctx context.Context, toleratedLag time.Duration) error {
	deadline := l.Now.Add(-toleratedLag)
	if l.IsJudged || l.ActiveAt == nil || l.ActiveAt.After(deadline) {
		return nil
	}
	args := l.laterEventsArgs(deadline)
	args["compared"] = mostCompared
	var overdue record.Scope
	err := l.Pool.QueryRow(ctx, overdueEventsSQL, args).
		Scan(&overdue.From, &overdue.To, &overdue.FirstPos, &overdue.LastPos)
	if err != nil || overdue.From == nil {
		return err
	}
	overdue.To = new(overdue.To.Add(time.Microsecond))
	found, err := l.Run(ctx, past.Query{Scope: overdue, Lag: toleratedLag})
	if err != nil {
		return err
	}
	if lacking := found.Days[0].Differences(); lacking.Missing+lacking.Absent > 0 {
		_, err = l.Pool.Exec(ctx, storeSilenceSQL, l.consumer, l.Position)
	}
	return err
}
