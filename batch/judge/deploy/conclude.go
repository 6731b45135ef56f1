package deploy

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/record/replayid"
)

const (
	storeFindingSQL = `
		update mudanca set estado = @state::text, duvidosa = @doubted, eventos = @events, omitido = @omitted::jsonb,
			duvida = @reason, versoes = @versions::jsonb, concluida_em = clock_timestamp(),
			-- An acknowledged finding keeps the differences that its reviewer saw.
			restante = case when @state = 'reconhecida' then restante else @remaining::jsonb end,
			achado = case when @state = 'aberta' and aberta_em is null
				then (@remaining::jsonb - 'Examples') || jsonb_build_object('Purged', @purged::bigint) else achado end,
			aberta_em = case when @state = 'aberta' and estado <> 'aberta' then clock_timestamp() else aberta_em end
		where numero = @change`

	// forgetExamplesSQL removes the examples of differing values from a change's days once they are no longer needed.
	// The examples may hold personal data.
	forgetExamplesSQL = `
		update mudanca_dia set resultado = resultado #- '{Values,Examples}' #- '{Presence,Examples}'
		where mudanca = @change
			and (resultado #> '{Values,Examples}' is not null or resultado #> '{Presence,Examples}' is not null)
			-- An open finding keeps the examples of the days that the deploy may have changed.
			and not (@is_open and dia = any(@changed_days::timestamptz[]))`

	// hasUsableSimulationSQL reports whether approving the change's present simulation can still repair its finding.
	hasUsableSimulationSQL = `
		select exists (select from mudanca version
			join reprocessamento simulation on simulation.id = version.execucao_id
			where version.numero = @change and simulation.estado <> 'cancelado'
				-- The simulation's time window includes all events whose results differ.
				and simulation.janela_de <= @first and simulation.janela_ate > @last
				-- Nobody has accepted members of the change since the simulation began.
				and (version.aceita_em < simulation.iniciado_em) is not false
				-- Nobody has overridden a row or lifted an override since, nor taken back an apply of the simulation.
				and not exists (
					select from excecao
					where manipulador = version.manipulador and mudanca is null and vigente_em is not null
						and greatest(vigente_em, suspensa_em) between simulation.iniciado_em and clock_timestamp())
				and not exists (
					select from reprocessamento where simulacao_id = simulation.id and revertido_em is not null)
				and not ` + debt.HasNewWorkSQL + `
				-- A simulation is used up once it has been applied and all effects are settled. Any remaining
				-- differences then need a new simulation. The last subquery below has the exceptions.
				and (not @all_settled or not exists (select from reprocessamento where simulacao_id = simulation.id)
					or exists (
					select from reprocessamento apply where apply.simulacao_id = simulation.id
						-- The simulation stays usable until the final result of its apply is known. The result is still
						-- unknown in three cases: the apply is running, it ended after the differences were counted, or
						-- it is a canary that can be continued.
						and (apply.terminado_em is null or apply.terminado_em > @compared_at
							or (apply.estado <> 'cancelado' and apply.estado <> 'concluido'
								and reprocessamento_situacao(apply) = 'aberto' and apply.limites ? 'Effects')))))`

	linkSimulationSQL = `update mudanca set execucao_id = $2 where numero = $1`
)

// concludeChange derives a change's finding from its compared days, and stores it. It reports whether the runner may
// have new work as a result, and names the simulation that a new one has replaced.
func (w *Watcher) concludeChange(ctx context.Context, watched *watchedHandler) (
	hasNewWork bool, outdated string, err error,
) {
	err = db.InTx(ctx, w.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, lockHandlerSQL, watched.Handler); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, lockCurrentVersionSQL, watched.Handler); err != nil {
			return err
		}
		v, err := w.readCurrentVersion(ctx, tx, watched)
		if err != nil {
			return err
		}
		// The finding must not be based on outdated comparisons. If a day has to be compared again, for example after a
		// decision or an apply, the finding is left for a later call.
		isOutdated := func(day storedDay) bool { return v.needOfDay(day, time.Time{}) == needsComparison }
		hasNewWork = slices.ContainsFunc(v.days, isOutdated)
		if hasNewWork {
			return nil
		}
		finding := v.sumUpDays()
		state := v.nextState(finding.Differences)
		hasNewWork, err = w.storeFinding(ctx, tx, v, finding, state)
		if err != nil {
			return err
		}
		referred, err := v.referToChecks(ctx, tx, w.Reader)
		if err != nil {
			return err
		}
		checksRevert, err := v.checkRevertedDays(ctx, tx)
		hasNewWork = hasNewWork || referred || checksRevert
		if err != nil || state != change.Open || finding.Differences.First == nil {
			return err
		}
		queued, err := w.ensureSimulation(ctx, tx, v, finding)
		if queued {
			hasNewWork = true
			outdated = v.Simulation
		}
		return err
	})
	if db.IsNoRows(err) {
		return false, "", nil
	}
	return hasNewWork, outdated, err
}

func (v codeVersion) followsConclusion(at *time.Time) bool {
	return at != nil && (v.ConcludedAt == nil || at.After(*v.ConcludedAt))
}

// isRecorded reports whether the stored finding already has the given state, and is newer than every decision, revert
// and comparison.
func (v codeVersion) isRecorded(state change.State) bool {
	wasComparedSince := func(day storedDay) bool { return v.followsConclusion(day.ComparedAt) }
	return state == v.State && !v.followsConclusion(v.DecidedAt) && !v.wasRevertedSinceConclusion() &&
		!slices.ContainsFunc(v.days, wasComparedSince)
}

// storeFinding stores the finding, unless the stored one is up to date. If the finding's state has changed, or a person
// has decided about it since it was last stored, storeFinding also updates the verdicts of the handler's checks. It
// returns true in that case.
func (w *Watcher) storeFinding(ctx context.Context, tx pgx.Tx, v codeVersion, finding deployFinding,
	state change.State,
) (bool, error) {
	if v.isRecorded(state) {
		return false, nil
	}
	ruling := v.rulingOn(finding)
	if _, err := tx.Exec(ctx, storeFindingSQL, pgx.StrictNamedArgs{
		"change": v.Number, "state": state, "events": finding.Events, "omitted": db.JSON(finding.Omitted),
		"versions": db.JSON(append([]change.Version{}, finding.Versions...)), "remaining": db.JSON(finding.Differences),
		"doubted": ruling.IsDoubted(), "reason": string(ruling.Reason), "purged": v.countPurged(finding.Differences),
	}); err != nil {
		return false, err
	}
	args := pgx.StrictNamedArgs{"change": v.Number, "is_open": state == change.Open, "changed_days": finding.begins}
	if _, err := tx.Exec(ctx, forgetExamplesSQL, args); err != nil {
		return false, err
	}
	if state == v.State && !v.followsConclusion(v.DecidedAt) {
		return false, nil
	}
	if state == change.Open {
		w.Log.Warn("a changed handler gives other results for the past", "handler", v.Change.Handler, "results",
			finding.Differences.Count())
	}
	deployed := check.Deploy{
		Handler: v.Change.Handler, SeenAt: v.SeenAt, AcceptedAt: v.AcceptedAt,
		Begins: finding.begins, Ends: finding.ends,
	}
	// Days before v.From were not compared, so no digest shows whether the deploy changed their results. If the deploy
	// may have changed any compared day, all days before v.From count as changed too.
	if len(finding.begins) > 0 {
		deployed.Begins = append(deployed.Begins, time.Time{})
		deployed.Ends = append(deployed.Ends, v.From)
	}
	if state == change.Open {
		deployed.UnsettledSince = new(v.earlier.UnsettledSince(v.SeenAt))
	}
	return true, check.Outdate(ctx, tx, deployed)
}

// ensureSimulation queues a simulation for an open finding, unless a usable simulation already exists. A person can
// then approve the simulation to repair the finding.
func (w *Watcher) ensureSimulation(ctx context.Context, tx pgx.Tx, v codeVersion,
	finding deployFinding,
) (queued bool, err error) {
	from := finding.Differences.First.Truncate(time.Second)
	to := finding.Differences.Last.Truncate(time.Second).Add(time.Second)
	compared := v.Now
	for _, day := range v.days {
		if day.Result.Differed && day.ComparedAt.Before(compared) {
			compared = *day.ComparedAt
		}
	}
	var serves bool
	err = tx.QueryRow(ctx, hasUsableSimulationSQL, pgx.StrictNamedArgs{
		"change": v.Number, "first": finding.Differences.First, "last": finding.Differences.Last,
		"all_settled": finding.unsettled == 0, "compared_at": compared,
	}).Scan(&serves)
	if err != nil || serves {
		return false, err
	}
	name := v.Name()
	if v.Simulation != "" {
		name = replayid.After(v.Simulation)
	}
	r, err := w.Queue.QueueIn(ctx, tx, record.Request{
		ID: name, Handler: v.Change.Handler, Priority: 4,
		Scope: record.Scope{From: &from, To: &to, Zone: v.zone.String()},
	})
	if err == nil {
		_, err = tx.Exec(ctx, linkSimulationSQL, v.Number, r.ID)
	}
	return err == nil, err
}

// removeSimulation removes a simulation that nobody will approve any more. One that was approved stays.
func (w *Watcher) removeSimulation(ctx context.Context, id string) error {
	r, err := w.Reader.Replay(ctx, id)
	if err == nil && r.FinishedAt == nil {
		_, err = w.Queue.Cancel(ctx, id)
	}
	if err == nil {
		_, err = w.Queue.Delete(ctx, id, nil)
	}
	if errors.Is(err, record.ErrNotFound) || errors.Is(err, record.ErrNotAllowed) || errors.Is(err, record.ErrState) {
		return nil
	}
	return err
}

const (
	obsoleteSimulationsSQL = `
		select execucao_id from mudanca
		where manipulador = @handler and substituida_em is not null and estado = 'aberta' and execucao_id is not null
			-- The simulation of the present finding learns from these which rows were wrong before they were raised.
			and not exists (
				select from mudanca present join reprocessamento simulation on simulation.id = present.execucao_id
				where present.manipulador = @handler and present.substituida_em is null
					and simulation.terminado_em is null)`
	unlinkSimulationSQL = `update mudanca set execucao_id = null where manipulador = $1 and execucao_id = $2`
	pruneDigestsSQL     = `
		delete from mudanca_dia day using mudanca version
		where version.manipulador = @handler and day.mudanca = version.numero
			and day.fim < clock_timestamp() - @age::interval
			-- The current version keeps the days that make up its finding.
			and (version.substituida_em is not null or day.dia >= version.janela_ate)
			-- A further deploy is compared with all days of an undecided one, and needs the earlier digests of those.
			and not exists (
				select from mudanca present
				where present.manipulador = @handler and present.substituida_em is null
					and present.estado in ('comparando', 'aberta', 'falhou')
					and day.fim > present.janela_de and day.dia < present.janela_ate)`
)

// removeObsolete removes obsolete simulations and digests. A simulation for repairing a deploy's finding is obsolete
// once newer code has replaced that deploy. A digest is obsolete once its day is too old for any future deploy to
// compare.
func (w *Watcher) removeObsolete(ctx context.Context, watched *watchedHandler) error {
	abandoned, err := db.Collect(ctx, roundtrip.Unprepared(w.Pool), pgx.RowTo[string], obsoleteSimulationsSQL,
		pgx.StrictNamedArgs{"handler": watched.Handler})
	if err != nil {
		return err
	}
	for _, id := range abandoned {
		if err := w.removeSimulation(ctx, id); err != nil {
			return err
		}
		if _, err := w.Pool.Exec(ctx, unlinkSimulationSQL, watched.Handler, id); err != nil {
			return err
		}
	}
	_, err = w.Pool.Exec(ctx, pruneDigestsSQL, pgx.QueryExecModeExec,
		pgx.StrictNamedArgs{"handler": watched.Handler, "age": time.Duration(watched.Days+2) * 24 * time.Hour})
	return err
}
