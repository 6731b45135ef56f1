package deploy

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/past"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// version is the current change of a handler, with its days.
type version struct {
	change.Change
	*watched
	facts
	earlier []change.Version
	days    []day
}

// facts are what decides which of a version's days are due.
type facts struct {
	Number      int64
	Position    int64 // the archive's last when it was first seen; later events are the nightly checks'
	Now         time.Time
	AcceptedAt  *time.Time
	ConcludedAt *time.Time
	Repaired    *time.Time // the last sign of an apply of the handler that has ended, or of a decision
	Reverted    *time.Time
}

// day is a row of mudanca_dia.
type day struct {
	From, To          time.Time
	Read              int64 // its events
	Result            result
	ReadAt, CountedAt time.Time
	ComparedAt        *time.Time
}

// result is the comparison of a day. A day that is only printed has none.
type result struct {
	Events           int64                   `json:",omitempty"`
	Values, Presence change.Tally            `json:",omitzero"`
	Omitted          change.Omitted          `json:",omitzero"`
	Unsettled        int64                   `json:",omitempty"`
	Differed         bool                    `json:",omitempty"` // now or at an earlier comparison
	Against          map[int64]past.Likeness `json:",omitempty"` // by earlier version
}

const (
	factsSQL = `
		select numero as number, posicao as position, clock_timestamp() as now, aceita_em as accepted_at,
			concluida_em as concluded_at,
			greatest(a.ended, (select criado_em from efeito_revisao order by id desc limit 1)) as repaired, a.reverted
		from mudanca m, lateral (
			select max(greatest(terminado_em, atualizado_em)) as ended, max(revertido_em) as reverted
			from reprocessamento
			where m.aberta_em is not null and manipulador = m.manipulador and modo = 'aplicar' and terminado_em is not null) a
		where manipulador = $1 and substituida_em is null and codigo = $2 and erro is null`
	daysSQL = `
		select dia as from, fim as to, lidos as read, resultado as result, lido_em as read_at, contado_em as counted_at,
			comparado_em as compared_at
		from mudanca_dia where mudanca = $1 order by dia desc`
	countSQL = `
		update mudanca_dia set contado_em = clock_timestamp() where mudanca = $1 and dia = $2
		returning lidos < (select count(*) from evento_arquivado where ocorrido_em >= dia and ocorrido_em < fim)`
	// A version that was replaced meanwhile keeps no examples.
	keepSQL = `
		insert into mudanca_dia as d (mudanca, dia, fim, lidos, posicao, eventos, valores, forma, resultado, lido_em,
			contado_em, comparado_em)
		select numero, @from, @to, @read, @last, @events, @values, @shape, @result::jsonb,
			@at::timestamptz, @at::timestamptz, case when @compared then @at::timestamptz end
		from mudanca where numero = @change and substituida_em is null
		on conflict (mudanca, dia) do update
		set (fim, lidos, posicao, eventos, valores, forma, lido_em, contado_em) = (
				excluded.fim, excluded.lidos, excluded.posicao, excluded.eventos, excluded.valores, excluded.forma,
				excluded.lido_em, excluded.contado_em),
			resultado = case when @compared then excluded.resultado else d.resultado end,
			comparado_em = coalesce(excluded.comparado_em, d.comparado_em)
		where d.lido_em <= excluded.lido_em or d.lido_em > clock_timestamp()`
)

// read reads a handler's current change, if this process has its code.
func (w *Watcher) read(ctx context.Context, q db.Querier, h *watched) (v version, err error) {
	v.watched = h
	v.facts, err = db.One[facts](ctx, q, factsSQL, h.Handler, h.Code)
	if err != nil {
		return v, err
	}
	v.Change, err = query.ReadChange(ctx, q, change.Change{Number: v.facts.Number}.Name())
	if err != nil {
		return v, err
	}
	v.earlier, err = past.Versions(ctx, q, h.Handler, v.facts.Number)
	if err != nil {
		return v, err
	}
	v.days, err = db.Collect(ctx, q, pgx.RowToStructByName[day], daysSQL, v.facts.Number)
	return v, err
}

// due is what a day needs.
type due int

const (
	nothing due = iota
	count       // to see whether it has gained events
	reprint     // for later versions
	compare
)

// compareDays works the days that are due, newest first. done is false if the round ended before the last.
func (w *Watcher) compareDays(ctx context.Context, r Round, v version, effects *ledger.Ledger) (done bool, err error) {
	today := schedule.DayOf(v.Now, v.zone)
	oldest := today.Add(-v.Watch.Days).Start()
	for d := today; !d.Start().Before(v.From); d = d.Add(-1) {
		from, to := d.Window()
		was := day{From: from, To: to}
		if i := slices.IndexFunc(v.days, func(d day) bool { return d.From.Equal(from) }); i >= 0 {
			was = v.days[i]
		}
		need := v.needs(was, r.Since)
		if need == nothing || need < compare && from.Before(oldest) && v.State != change.Comparing {
			continue
		}
		if r.Yield != nil && !r.Yield(ctx) {
			return false, nil
		}
		if need == count {
			var grown bool
			err := db.LongTx(ctx, w.Pool, func(tx pgx.Tx) error {
				return tx.QueryRow(ctx, countSQL, v.facts.Number, from).Scan(&grown)
			})
			if err != nil && !db.IsNoRows(err) {
				return false, err
			}
			if !grown {
				continue
			}
		}
		if err := w.compareDay(ctx, v, was, need == compare, effects); err != nil {
			return false, err
		}
		failpoint.Hit(failpoint.AfterComparedDay)
	}
	return true, nil
}

// needs returns what a day needs. Each look costs time for each event, so large days wait longer between two: 30
// seconds for each 10,000 events, as verdicts do.
func (v version) needs(d day, since time.Time) due {
	inside, ended := d.From.Before(v.To), !d.To.After(v.Now)
	rested := func(at time.Time) bool {
		return at.Add(time.Duration(d.Read/10_000)*30*time.Second).Before(since) || at.After(v.Now)
	}
	after := func(at *time.Time) bool {
		return at != nil && d.ComparedAt != nil && at.After(*d.ComparedAt) && !at.After(v.Now)
	}
	open := v.State == change.Open && d.Result.Differed
	switch {
	case d.ReadAt.IsZero() && inside && v.Since != nil:
		return compare
	case d.ReadAt.IsZero() && (inside || ended):
		return reprint
	case d.ReadAt.IsZero():
		return nothing
	case d.Result.Differed && (after(v.AcceptedAt) || after(v.Reverted)), open && after(v.Repaired):
		return compare
	case d.ComparedAt != nil && rested(*d.ComparedAt) && (open && d.Result.Unsettled > 0 || v.awaitsConsumer(d)),
		open && v.Now.Sub(*d.ComparedAt) > 24*time.Hour:
		return compare
	case ended && rested(d.CountedAt):
		return count
	}
	return nothing
}

// awaitsConsumer reports whether a day that the change counts has events that were lag. After a day the nightly checks
// have seen those.
func (v version) awaitsConsumer(d day) bool {
	values, _ := v.counts(d)
	return values && d.Result.Omitted.Lag > 0 && v.Now.Sub(v.SeenAt) < 24*time.Hour
}

func (w *Watcher) compareDay(ctx context.Context, v version, was day, compares bool, effects *ledger.Ledger) error {
	h, err := w.Store.Handlers().Get(v.Change.Handler)
	if err != nil {
		return err
	}
	table, err := w.Store.Table(ctx, h)
	if err != nil {
		return err
	}
	var known []past.Known
	if compares && was.ComparedAt == nil {
		known, err = past.KnownOf(ctx, w.Pool, v.earlier, was.From, was.To)
		if err != nil {
			return err
		}
	}
	first := int64(-replay.MaxPosition)
	own := past.Probe{From: was.From, To: was.To, UpTo: math.MaxInt64}
	c := past.Comparer{
		Pool: w.Pool, Ledger: effects, Handler: h, Handlers: w.Store.Handlers(), Table: table, Rules: w.Rules,
	}
	found, err := c.Run(ctx, past.Query{
		Scope:      replay.Scope{From: &was.From, To: &was.To},
		Within:     &replay.Scope{From: &v.From, To: &v.To, FirstPos: &first, LastPos: &v.Position},
		PrintsOnly: !compares, Probes: append(past.ProbesOf(known), own), Lag: v.Lag,
	})
	if err != nil {
		return err
	}
	var now result
	if compares { // the earlier versions' prints may be gone by a later comparison
		now = result{
			Events: found.Compared, Values: found.Values, Presence: found.Presence, Omitted: found.Omitted,
			Unsettled: found.Unsettled, Against: was.Result.Against,
			Differed: was.Result.Differed || found.Values.Count()+found.Presence.Count() > 0,
		}
	}
	for _, k := range known {
		if now.Against == nil {
			now.Against = map[int64]past.Likeness{}
		}
		now.Against[k.Version] = found.Likeness(k)
	}
	sum := found.Print(own)
	_, err = w.Pool.Exec(ctx, keepSQL, pgx.NamedArgs{
		"change": v.facts.Number, "from": was.From, "to": was.To, "read": found.Events, "last": found.LastPosition,
		"events": sum.Events, "values": sum.Values, "shape": sum.Shape, "result": db.JSON(now), "at": found.At,
		"compared": compares,
	})
	return err
}
