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
	"reprise.dev/reprise/batch/internal/roundtrip"
	"reprise.dev/reprise/batch/replay"
)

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
func (w *Watcher) conclude(ctx context.Context, h *watchedHandler) (moved bool, err error) {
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
		isOutdated := func(d storedDay) bool { return v.needs(d, time.Time{}) == needsComparison }
		moved = slices.ContainsFunc(v.days, isOutdated)
		if moved {
			return nil
		}
		f := v.finding()
		state := v.nextState(f.Differences)
		moved, err = w.record(ctx, tx, v, f, state)
		if err != nil {
			return err
		}
		referred, err := v.referToChecks(ctx, tx)
		moved = moved || referred
		if err != nil || state != change.Open || f.Differences.First == nil {
			return err
		}
		queued, err := w.simulate(ctx, tx, v, f)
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

func (v codeVersion) followsConclusion(at *time.Time) bool {
	return at != nil && (v.ConcludedAt == nil || at.After(*v.ConcludedAt))
}

// isRecorded reports whether the stored finding has a state, and has taken in every decision and comparison.
func (v codeVersion) isRecorded(state change.State) bool {
	wasComparedSince := func(d storedDay) bool { return v.followsConclusion(d.ComparedAt) }
	return state == v.State && !v.followsConclusion(v.DecidedAt) && !slices.ContainsFunc(v.days, wasComparedSince)
}

// record stores the finding if a day has been compared since the last time. It reports whether its state is new.
func (w *Watcher) record(ctx context.Context, tx pgx.Tx, v codeVersion, f finding, state change.State) (bool, error) {
	if v.isRecorded(state) {
		return false, nil
	}
	if _, err := tx.Exec(ctx, concludeSQL, pgx.NamedArgs{
		"change": v.Number, "state": state, "events": f.Events, "omitted": db.JSON(f.Omitted),
		"versions": db.JSON(append([]change.Version{}, f.Versions...)), "left": db.JSON(f.Differences),
		"doubted": v.isDoubted(f),
	}); err != nil {
		return false, err
	}
	if _, err := tx.Exec(ctx, forgetExamplesSQL, v.Number, state == change.Open, f.begins); err != nil {
		return false, err
	}
	if state == v.State && !v.followsConclusion(v.DecidedAt) {
		return false, nil
	}
	if state == change.Open {
		w.Log.Warn("a changed handler gives other results for the past", "handler", v.Change.Handler, "results",
			f.Differences.Count())
	}
	deployed := check.Deploy{
		Handler: v.Change.Handler, SeenAt: v.SeenAt, AcceptedAt: v.AcceptedAt, Begins: f.begins, Ends: f.ends,
	}
	// No digest speaks for the days before the span, so a deploy that changed other days may have changed those too.
	if len(f.begins) > 0 {
		deployed.Begins = append(deployed.Begins, time.Time{})
		deployed.Ends = append(deployed.Ends, v.From)
	}
	if state == change.Open {
		deployed.UnsettledSince = new(v.earlier.UnsettledSince(v.SeenAt))
	}
	return true, check.Outdate(ctx, tx, deployed)
}

// simulate queues the simulation whose approval repairs the range of an open finding, unless it has one that serves.
func (w *Watcher) simulate(ctx context.Context, tx pgx.Tx, v codeVersion, f finding) (queued bool, err error) {
	from, to := f.Differences.First.Truncate(time.Second), f.Differences.Last.Truncate(time.Second).Add(time.Second)
	compared := v.Now
	for _, d := range v.days {
		if d.Result.Differed && d.ComparedAt.Before(compared) {
			compared = *d.ComparedAt
		}
	}
	var serves bool
	err = tx.QueryRow(ctx, servesSQL, v.Number, f.Differences.First, f.Differences.Last, f.unsettled == 0,
		compared).Scan(&serves)
	if err != nil || serves {
		return false, err
	}
	r, err := w.Store.QueueIn(ctx, tx, replay.Request{
		ID: v.Name(), Handler: v.Change.Handler, Priority: 4,
		Scope: replay.Scope{From: &from, To: &to, Zone: v.zone.String()},
	})
	if err == nil {
		_, err = tx.Exec(ctx, simulatedSQL, v.Number, r.ID)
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

// tidy removes the simulations of findings that a deploy has replaced, and the digests that no new version can use.
func (w *Watcher) tidy(ctx context.Context, h *watchedHandler) error {
	abandoned, err := db.Collect(ctx, roundtrip.Unprepared(w.Pool), pgx.RowTo[string], abandonedSQL, h.Handler)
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
	_, err = w.Pool.Exec(ctx, pruneSQL, pgx.QueryExecModeExec, h.Handler, time.Duration(h.Days+2)*24*time.Hour)
	return err
}
