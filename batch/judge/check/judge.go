package check

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/sifted"
	"reprise.dev/reprise/batch/replay"
)

const insertVerdictSQL = `
	insert into verificacao (execucao_id, agenda, dia, tolerancia)
	select id, agenda, coalesce(janela_de, criado_em), @tolerance::jsonb from reprocessamento
	-- Only a simulation that a schedule has queued is a check.
	where id = @check and agenda is not null and modo = 'simular'
	on conflict (execucao_id) where removida_em is null do nothing`

// Expect gives a replay a pending verdict, if it is the simulation of a schedule and has none yet.
func Expect(ctx context.Context, tx pgx.Tx, id string, t record.Tolerance) error {
	if _, err := tx.Exec(ctx, insertVerdictSQL, pgx.StrictNamedArgs{"check": id, "tolerance": db.JSON(t)}); err != nil {
		return fmt.Errorf("check %s: %w", id, err)
	}
	return nil
}

const (
	// lockSimulationSQL keeps the simulation from being resumed or removed. To avoid deadlocks, every transaction locks
	// a simulation before its verdict.
	lockSimulationSQL = `select from reprocessamento where id = $1 for key share`

	lockVerdictSQL = `
		select tolerancia, linhas_contadas, adiante, linhas_ignoradas, agenda,
			exists (select from reparo), ` + hasRepairNewsSQL + `, ` + archive.RejectingSourceSQL + `
		from verificacao
		where execucao_id = @check and removida_em is null and estado <> 'substituida' for update`

	storeVerdictSQL = `
		update verificacao
		-- Wrong values that were written after the simulation are not listed in it, so approving it would not repair
		-- them. The first time that such values are found, the day is marked for a new check.
		set refazer = refazer or (@state = 'aberta' and @unlisted and sem_lista_em is null)
				-- Only a new simulation can tell whether the row of a fold has caught up, or has skipped an event.
				or (estado = 'aberta' and @unknown)
				-- The verdict opens again, as after a revert, and its simulation knows nothing of a later decision.
				or (@state = 'aberta' and estado in ('reparada', 'em-ordem', 'reconhecida') and exists (
					select from reprocessamento simulation join excecao decision using (manipulador)
					where simulation.id = @check
						and decision.vigente_em between simulation.planejado_em and clock_timestamp()))
				-- The rejects are settled, and may have become events.
				or (omitido ? 'Rejecting' and not @omitted::jsonb ? 'Rejecting') is true,
			linhas_contadas = @counted_rows, linhas_ausentes = @absent_rows,
			linhas_ignoradas = nullif(@skipped_rows::jsonb, 'null'), adiante = nullif(@ahead_rows::jsonb, 'null'),
			comparado = coalesce(nullif(@compared::jsonb, 'null'), comparado),
			sem_lista_em = case when @state = 'aberta' and @unlisted then coalesce(sem_lista_em, clock_timestamp()) end,
			estado = @state::text, eventos = @events, medida = @measure, achado = @found, restante = @remaining,
			omitido = nullif((coalesce(omitido, '{}') - 'Changed' - 'Rejecting') || @omitted::jsonb, '{}'),
			julgada_em = coalesce(julgada_em, clock_timestamp()), revista_em = clock_timestamp(),
			aberta_em = case when @state = 'aberta' and estado <> @state then clock_timestamp() else aberta_em end,
			-- The column relatar says that people have yet to be notified. They are notified when the verdict opens.
			-- If it opened because the simulation was unfinished, they are notified again of the next result that
			-- keeps it open.
			relatar = @state = 'aberta' and (relatar or estado <> @state
				or (restante ? 'Unfinished' and not @omitted::jsonb ? 'Rejecting')),
			fechada_em = case when estado = @state then fechada_em when @state = 'reparada' then clock_timestamp() end,
			-- An acknowledgement ends with any change of state.
			reconhecida_por = case when estado = @state then reconhecida_por end,
			nota = case when estado = @state then nota end
		where execucao_id = @check and removida_em is null`
)

// Judge compares a check's simulation with the ledger and the state, and stores the verdict. It acts only if the given
// replay is a check and has ended.
func Judge(ctx context.Context, tx pgx.Tx, reader *query.Reader, id string) error {
	if err := judgeCheck(ctx, tx, reader, id); err != nil {
		return fmt.Errorf("verdict of %s: %w", id, err)
	}
	return nil
}

// endedCheck is a check whose simulation has ended, with its verdict so far.
type endedCheck struct {
	record.Replay
	verdict record.Verdict
	// countedRows has the rows of a fold that the last comparison counted as faults.
	countedRows []int64
	// aheadRows and skippedRows are those of the last comparison too.
	aheadRows, skippedRows map[string]int64
	// hasRepairNews says that a repair file may have done something since the last comparison.
	hasRepairFiles, hasRepairNews bool
	// day is nil if the simulation has gone through all keys.
	day *sifted.Check
	// rules are those of the simulation, with what the configuration has added since.
	rules map[string]record.Rule
	// rejectingSource has rejected messages of unknown key. It is empty if there is none.
	rejectingSource string
	// modelessKinds were suppressed only because this host's configuration gives them no mode. Their effects count.
	modelessKinds []string
	// The handler and its table are read only for a complete simulation. An incomplete one has no diff, and may have
	// failed because the table is missing.
	handler replay.Handler
	table   *state.Table
}

// isComplete reports whether the simulation went through all of its events.
func (c *endedCheck) isComplete() bool {
	return c.Summary != nil && (c.State == record.Done || c.State == record.Partial)
}

// isFirstJudgement reports whether the results of the complete simulation have never been compared.
func (c *endedCheck) isFirstJudgement() bool {
	return c.verdict.JudgedAt.IsZero() || c.verdict.Left.Unfinished
}

// lockEndedCheck locks a check's simulation and verdict, and reads them. It returns nil if the replay is not a check,
// if it has not ended, or if its verdict has been replaced.
func lockEndedCheck(ctx context.Context, tx pgx.Tx, reader *query.Reader, id string) (*endedCheck, error) {
	if _, err := tx.Exec(ctx, lockSimulationSQL, id); err != nil {
		return nil, err
	}
	var check endedCheck
	err := tx.QueryRow(ctx, lockVerdictSQL, pgx.StrictNamedArgs{"check": id}).
		Scan(&check.verdict.Tolerance, &check.countedRows, &check.aheadRows, &check.skippedRows,
			&check.verdict.Schedule, &check.hasRepairFiles, &check.hasRepairNews, &check.rejectingSource)
	if db.IsNoRows(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	check.Replay, err = query.ReadReplay(ctx, tx, id)
	if err != nil || check.FinishedAt == nil {
		return nil, err
	}
	if check.Verdict != nil {
		check.verdict = *check.Verdict
	}
	if !check.isComplete() {
		return &check, nil
	}
	check.verdict.Events = check.Summary.Events
	check.modelessKinds = slices.DeleteFunc(check.suppressedKinds(),
		func(kind string) bool { return !reader.LacksMode(kind) })
	check.rules = reader.RulesSince(check.Rules)
	check.day, err = sifted.Read(ctx, tx, id)
	if err != nil {
		return nil, err
	}
	check.handler, err = reader.Handlers().Get(check.Handler)
	if err != nil {
		return nil, err
	}
	check.table, err = reader.Table(ctx, check.handler)
	if err != nil {
		return nil, err
	}
	if check.table != nil {
		check.verdict.Measure = check.table.Shape().Measure
	}
	return &check, nil
}

func judgeCheck(ctx context.Context, tx pgx.Tx, reader *query.Reader, id string) error {
	check, err := lockEndedCheck(ctx, tx, reader, id)
	if err != nil || check == nil {
		return err
	}
	if err := errors.Join(db.RaiseLimits(ctx, tx), db.DisableSeqScan(ctx, tx)); err != nil {
		return err
	}
	now, err := check.compareWithRecord(ctx, tx)
	if err != nil {
		return err
	}
	if check.isComplete() && check.Summary.Events > 0 {
		now.Vanished, err = vanishedType(ctx, tx, check.Replay, check.handler.Types(), reader.Handlers())
		if err != nil {
			return err
		}
		now.NewTypes, err = check.readNewTypes(ctx, tx)
		if err != nil {
			return err
		}
	}
	if err := check.nameRepairs(ctx, tx, &now); err != nil {
		return err
	}
	if err := check.addObjections(ctx, tx, reader, &now); err != nil {
		return err
	}
	omitted := record.Omissions{Kinds: check.suppressedKinds()}
	if check.table != nil && check.table.Folds() {
		omitted.Rejecting = check.rejectingSource
	}
	if omitted.Rejecting != "" {
		// The simulation may have folded a part of each history, so it shows neither that a row is right nor wrong.
		now = checkComparison{Findings: record.Findings{Unfinished: true}}
	}
	var compared *record.Compared
	if check.isComplete() && check.isFirstJudgement() && omitted.Rejecting == "" {
		compared = new(check.compared(now.rows))
	}
	verdict := nextVerdict(check.verdict, now.Findings)
	_, err = tx.Exec(ctx, storeVerdictSQL, pgx.StrictNamedArgs{
		"check": id, "state": verdict.State, "events": verdict.Events, "measure": db.JSON(verdict.Measure),
		"found": db.JSON(verdict.Found), "remaining": db.JSON(verdict.Left),
		"omitted": db.JSON(omitted), "skipped_rows": db.JSON(now.skippedRows), "ahead_rows": db.JSON(now.aheadRows),
		"compared":     db.JSON(compared),
		"unlisted":     now.hasUnlistedFaults,
		"counted_rows": now.countedRows, "absent_rows": now.absentRows, "unknown": now.hasUnknownRows,
	})
	args := pgx.StrictNamedArgs{"faults": faultNames(), "check": id}
	if err == nil && check.isComplete() {
		_, err = tx.Exec(ctx, replaceByLaterCheckSQL+` and newer.execucao_id = @check`, args)
	}
	if err == nil && verdict.Open() {
		_, err = tx.Exec(ctx, replaceByDeploySQL+` and verdict.execucao_id = @check`, args)
	}
	if err == nil && now.hasCarriedRows {
		_, err = tx.Exec(ctx, recheckCarriedSQL, pgx.StrictNamedArgs{"check": id, "handler": check.Handler})
	}
	return err
}

// suppressedKinds returns the kinds of effect that the simulation did not compare, because their rules suppress them.
func (c *endedCheck) suppressedKinds() []string {
	if c.Summary == nil || c.verdict.IsOfRotation() {
		return nil
	}
	var suppressed []string
	for kind, counters := range c.Summary.Effects {
		if counters.Suppressed > 0 && !slices.Contains(c.modelessKinds, kind) {
			suppressed = append(suppressed, kind)
		}
	}
	slices.Sort(suppressed)
	return suppressed
}

// nextVerdict returns the verdict updated with the faults of a new comparison. It decides every change of state, except
// the changes to acknowledged and to replaced.
func nextVerdict(verdict record.Verdict, now record.Findings) record.Verdict {
	isTolerated := verdict.Tolerance.Allows(now)
	wasEverOpen := verdict.OpenedAt != nil
	switch {
	case verdict.State == record.VerdictAcknowledged && (isTolerated || !now.Beyond(verdict.Left)):
		// The acknowledgement stands as long as nothing has got worse.
	case !isTolerated:
		verdict.State = record.VerdictOpen
	case wasEverOpen:
		verdict.State = record.VerdictRepaired
	default:
		verdict.State = record.VerdictClean
	}
	// Once the verdict has opened, Found keeps the worst result so far. People can then still see what was wrong, even
	// after it has been repaired.
	isWorstSoFar := now.Beyond(verdict.Found) && now.Count() >= verdict.Found.Count()
	if !wasEverOpen || isWorstSoFar {
		verdict.Found = now
	}
	verdict.Left = now
	return verdict
}
