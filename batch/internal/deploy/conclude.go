package deploy

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/check"
	"reprise.dev/reprise/batch/internal/past"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
)

// recent returns the versions that the new one is measured against: the last settled one, and all after it. What
// differs from the record under each of them too is not the change's doing, and belongs to the nightly checks.
func (v version) recent() []change.Version {
	for i, earlier := range slices.Backward(v.earlier) {
		if earlier.Settled {
			return v.earlier[i:]
		}
	}
	return v.earlier
}

// counts reports which differences of a day count for the change: other values, and results that one side lacks.
func (v version) counts(d day) (values, presence bool) {
	evidence := false
	for _, earlier := range v.recent() {
		var anywhere []past.Likeness
		for _, other := range v.days {
			anywhere = append(anywhere, other.Result.Against[earlier.Number])
		}
		has := func(l past.Likeness) bool { return slices.Contains(anywhere, l) }
		evidence = evidence || has(past.Equal) || has(past.EqualSoFar)
		switch d.Result.Against[earlier.Number] {
		case past.Equal, past.NoResults:
		case past.OtherShape:
			values, presence = true, true
		case past.OtherValues:
			values = true
		case past.OtherEvents:
			values, presence = true, presence || has(past.OtherShape)
		default: // it has not seen all of these events: they are as its other days
			values = values || has(past.OtherValues) || has(past.OtherShape)
			presence = presence || has(past.OtherShape)
		}
	}
	return values || !evidence, presence
}

// summary is what the days of a version add up to.
type summary struct {
	change.Comparison
	unsettled    int64
	begins, ends []time.Time // of the days that count
}

func (v version) sum() summary {
	s := summary{Comparison: change.Comparison{Versions: slices.Clone(v.earlier)}}
	for _, d := range v.days {
		if from, _ := schedule.DayOf(d.From, v.zone).Window(); d.ComparedAt == nil || !from.Equal(d.From) {
			continue // or it is from before a change of the time zone
		}
		s.Events += d.Result.Events
		s.Omitted.Add(d.Result.Omitted)
		for i, earlier := range s.Versions {
			s.Versions[i].Stance = d.Result.Against[earlier.Number].After(earlier.Stance)
		}
		values, presence := v.counts(d)
		if values {
			s.Differences.Add(d.Result.Values)
			s.unsettled += d.Result.Unsettled
			s.begins, s.ends = append(s.begins, d.From), append(s.ends, d.To)
		}
		if presence {
			s.Differences.Add(d.Result.Presence)
		}
	}
	s.Versions = past.Telling(s.Versions)
	if v.AcceptedAt == nil && v.Found.Count() == v.Found.Unproven { // else its differences were seen, and are gone
		s.Prove()
	}
	return s
}

// next is the state machine of a change, but for the decisions of people.
func (v version) next(left change.Tally) change.State {
	switch {
	case v.State == change.Acknowledged && left.Count() <= v.Differences.Count():
		return change.Acknowledged
	case left.Count() > 0:
		return change.Open
	case v.AcceptedAt != nil:
		return change.Accepted
	case v.OpenedAt != nil:
		return change.Repaired
	}
	return change.Harmless
}

const (
	// An acknowledged finding keeps what its reviewer saw.
	concludeSQL = `
		update mudanca set estado = @state::text, duvidosa = @doubted, eventos = @events, omitido = @omitted::jsonb,
			versoes = @versions::jsonb, concluida_em = clock_timestamp(),
			restante = case when @state = 'reconhecida' then restante else @left::jsonb end,
			achado = case when @state = 'aberta' and aberta_em is null then @left::jsonb - 'Examples' else achado end,
			aberta_em = case when @state = 'aberta' and estado <> 'aberta' then clock_timestamp() else aberta_em end
		where numero = @change`
	forgetExamplesSQL = `
		update mudanca_dia set resultado = resultado #- '{Values,Examples}' #- '{Presence,Examples}'
		where mudanca = $1 and (resultado #> '{Values,Examples}' is not null or resultado #> '{Presence,Examples}' is not null)
			and not ($2 and dia = any($3::timestamptz[]))`
	// The simulation serves while it covers the range and nothing has overtaken it. A canary's may still go on. $4: all
	// that its applies sent is settled.
	servesSQL = `
		select exists (select from mudanca m join reprocessamento s on s.id = m.execucao_id
			where m.numero = $1 and s.estado <> 'cancelado' and s.janela_de <= $2 and s.janela_ate > $3
				and (m.aceita_em < s.iniciado_em) is not false
				and (not $4 or not exists (select from reprocessamento where simulacao_id = s.id) or exists (
					select from reprocessamento a where a.simulacao_id = s.id and (a.terminado_em is null
						or a.terminado_em > $5
						or a.estado <> 'cancelado' and a.estado <> 'concluido' and reprocessamento_situacao(a) = 'aberto'
							and a.limites ? 'Effects'))))`
	simulatedSQL = `update mudanca set execucao_id = $2 where numero = $1`
)

// conclude derives a change's finding from its days. It reports whether that may give the queue work.
func (w *Watcher) conclude(ctx context.Context, h *watched) (moved bool, err error) {
	var outdated string // a simulation
	err = db.InTx(ctx, w.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, turnSQL, h.Handler); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, currentSQL, h.Handler); err != nil {
			return err
		}
		v, err := w.read(ctx, tx, h)
		if err != nil {
			return err
		}
		// A person has decided, or an apply has ended, since some day was compared.
		moved = slices.ContainsFunc(v.days, func(d day) bool { return v.needs(d, time.Time{}) == compare })
		if moved {
			return nil
		}
		s := v.sum()
		state := v.next(s.Differences)
		moved, err = w.record(ctx, tx, v, s, state)
		if err != nil || state != change.Open || s.Differences.First == nil {
			return err
		}
		queued, err := w.simulate(ctx, tx, v, s)
		if queued {
			moved, outdated = true, v.Simulation
		}
		return err
	})
	if db.IsNoRows(err) {
		return false, nil
	}
	if err == nil && outdated != "" {
		err = w.drop(ctx, outdated)
	}
	return moved, err
}

// record stores the finding if a day has been compared since the last time. It reports whether its state is new.
func (w *Watcher) record(ctx context.Context, tx pgx.Tx, v version, s summary, state change.State) (bool, error) {
	newer := func(at *time.Time) bool { return at != nil && (v.ConcludedAt == nil || at.After(*v.ConcludedAt)) }
	decided := newer(v.DecidedAt)
	if state == v.State && !decided && !slices.ContainsFunc(v.days, func(d day) bool { return newer(d.ComparedAt) }) {
		return false, nil
	}
	if _, err := tx.Exec(ctx, concludeSQL, pgx.NamedArgs{
		"change": v.facts.Number, "state": state, "events": s.Events, "omitted": db.JSON(s.Omitted),
		"versions": db.JSON(append([]change.Version{}, s.Versions...)), "left": db.JSON(s.Differences),
		"doubted": state == change.Open && !s.Backed() && v.AcceptedAt == nil,
	}); err != nil {
		return false, err
	}
	if _, err := tx.Exec(ctx, forgetExamplesSQL, v.facts.Number, state == change.Open, s.begins); err != nil {
		return false, err
	}
	if state == v.State && !decided {
		return false, nil
	}
	if state == change.Open {
		w.Log.Warn("a changed handler gives other results for the past", "handler", v.Change.Handler, "results",
			s.Differences.Count())
	}
	return true, check.Outdate(ctx, tx, v.Change.Handler, v.SeenAt, v.AcceptedAt, s.begins, s.ends)
}

// simulate queues the simulation whose approval repairs the range of an open finding, unless it has one that serves.
func (w *Watcher) simulate(ctx context.Context, tx pgx.Tx, v version, s summary) (queued bool, err error) {
	from, to := s.Differences.First.Truncate(time.Second), s.Differences.Last.Truncate(time.Second).Add(time.Second)
	compared := v.Now
	for _, d := range v.days {
		if d.Result.Differed && d.ComparedAt.Before(compared) {
			compared = *d.ComparedAt
		}
	}
	var serves bool
	err = tx.QueryRow(ctx, servesSQL, v.facts.Number, s.Differences.First, s.Differences.Last, s.unsettled == 0,
		compared).Scan(&serves)
	if err != nil || serves {
		return false, err
	}
	r, err := w.Store.QueueIn(ctx, tx, replay.Request{
		ID: v.Name(), Handler: v.Change.Handler, Priority: 4,
		Scope: replay.Scope{From: &from, To: &to, Zone: v.zone.String()},
	})
	if err == nil {
		_, err = tx.Exec(ctx, simulatedSQL, v.facts.Number, r.ID)
	}
	return err == nil, err
}

// drop removes a simulation that nobody will approve any more. One that was approved stays.
func (w *Watcher) drop(ctx context.Context, id string) error {
	r, err := w.Store.Replay(ctx, id)
	if err == nil && r.FinishedAt == nil {
		_, err = w.Store.Cancel(ctx, id)
	}
	if err == nil {
		_, err = w.Store.Delete(ctx, id, nil)
	}
	if errors.Is(err, replay.ErrNotFound) || errors.Is(err, replay.ErrNotAllowed) || errors.Is(err, replay.ErrState) {
		return nil
	}
	return err
}

const (
	abandonedSQL = `
		select execucao_id from mudanca
		where manipulador = $1 and substituida_em is not null and estado = 'aberta' and execucao_id is not null`
	droppedSQL = `update mudanca set execucao_id = null where manipulador = $1 and execucao_id = $2`
	// The current version keeps the days of its finding.
	pruneSQL = `
		delete from mudanca_dia d using mudanca m
		where m.manipulador = $1 and d.mudanca = m.numero and d.fim < clock_timestamp() - $2::interval
			and (m.substituida_em is not null or d.dia >= m.janela_ate)`
)

// tidy removes the simulations of findings that a deploy has replaced, and the prints that no new version can use.
func (w *Watcher) tidy(ctx context.Context, h *watched) error {
	abandoned, err := db.Collect(ctx, w.Pool, pgx.RowTo[string], abandonedSQL, h.Handler)
	if err != nil {
		return err
	}
	for _, id := range abandoned {
		if err := w.drop(ctx, id); err != nil {
			return err
		}
		if _, err := w.Pool.Exec(ctx, droppedSQL, h.Handler, id); err != nil {
			return err
		}
	}
	_, err = w.Pool.Exec(ctx, pruneSQL, h.Handler, time.Duration(h.Days+2)*24*time.Hour)
	return err
}
