// Package check judges the simulations of schedules. A verdict always comes from comparing a simulation's results with
// the present ledger and state. So the same comparison finds a fault, ends the excuse of lag, and proves a repair.
//
// A verdict is clean or open. An open one becomes repaired when its faults are gone, acknowledged by a person, or
// replaced: by a later check of its day, or by the finding of a deploy that holds all of its faults. A closed one opens
// again if a later comparison finds more. The faults are those of [replay.Fault], and package lag says what is lag.
package check

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

const expectSQL = `
	insert into verificacao (execucao_id, agenda, dia, tolerancia)
	select id, agenda, coalesce(janela_de, criado_em), $2::jsonb from reprocessamento
	where id = $1 and agenda is not null and modo = 'simular'
	on conflict (execucao_id) where removida_em is null do nothing`

// Expect makes a check of a replay, if it is the simulation of a schedule and no check yet.
func Expect(ctx context.Context, tx pgx.Tx, id string, t replay.Tolerance) error {
	if _, err := tx.Exec(ctx, expectSQL, id, db.JSON(t)); err != nil {
		return fmt.Errorf("check %s: %w", id, err)
	}
	return nil
}

const (
	// The simulation is neither resumed nor removed meanwhile. Everybody locks it before its verdict.
	holdSQL = `select from reprocessamento where id = $1 for key share`
	lockSQL = `
		select tolerancia from verificacao
		where execucao_id = $1 and removida_em is null and estado <> 'substituida' for update`

	// A simulation that does not show all wrong values can neither repair them nor say in which members they are, so
	// its day is checked again.
	recordSQL = `
		update verificacao
		set refazer = refazer or $2 = 'aberta' and $8 and sem_lista_em is null,
			sem_lista_em = case when $2 = 'aberta' and $8 then coalesce(sem_lista_em, clock_timestamp()) end,
			estado = $2::text, eventos = $3, medida = $4, achado = $5, restante = $6,
			omitido = case when $7::text[] is null then omitido
				else coalesce(omitido, '{}') || jsonb_build_object('Kinds', $7::text[]) end,
			julgada_em = coalesce(julgada_em, clock_timestamp()), revista_em = clock_timestamp(),
			aberta_em = case when $2 = 'aberta' and estado <> $2 then clock_timestamp() else aberta_em end,
			relatar = $2 = 'aberta' and (relatar or estado <> $2 or restante ? 'Unfinished'),
			fechada_em = case when estado = $2 then fechada_em when $2 = 'reparada' then clock_timestamp() end,
			reconhecida_por = case when estado = $2 then reconhecida_por end, nota = case when estado = $2 then nota end
		where execucao_id = $1 and removida_em is null`
)

// Judge records the verdict of a check that has ended, and does nothing for any other replay.
func Judge(ctx context.Context, tx pgx.Tx, reader *query.Reader, id string) error {
	if err := judge(ctx, tx, reader, id); err != nil {
		return fmt.Errorf("verdict of %s: %w", id, err)
	}
	return nil
}

func judge(ctx context.Context, tx pgx.Tx, reader *query.Reader, id string) error {
	if _, err := tx.Exec(ctx, holdSQL, id); err != nil {
		return err
	}
	var v replay.Verdict
	if err := tx.QueryRow(ctx, lockSQL, id).Scan(&v.Tolerance); db.IsNoRows(err) {
		return nil
	} else if err != nil {
		return err
	}
	r, err := query.ReadReplay(ctx, tx, id)
	if err != nil || r.FinishedAt == nil {
		return err
	}
	if r.Verdict != nil {
		v = *r.Verdict
	}
	var table *state.Table
	var types []string
	if finished(r) { // else it has no diff, and may have failed for want of its table
		v.Events = r.Summary.Events
		types, table, err = tableOf(ctx, reader, r)
		if err != nil {
			return err
		}
	}
	if table != nil {
		v.Measure = table.Shape().Measure
	}
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return err
	}
	if err := db.DisableSeqScan(ctx, tx); err != nil {
		return err
	}
	now, err := compare(ctx, tx, r, types, table, v)
	if err != nil {
		return err
	}
	if finished(r) && r.Summary.Events > 0 {
		now.Vanished, err = vanishedType(ctx, tx, r, types, reader.Handlers())
		if err != nil {
			return err
		}
	}
	v = next(v, now.Findings)
	_, err = tx.Exec(ctx, recordSQL, id, v.State, v.Events, db.JSON(v.Measure), db.JSON(v.Found), db.JSON(v.Left),
		suppressed(r), now.Unlisted)
	if err == nil && finished(r) {
		_, err = tx.Exec(ctx, replacedSQL+` and newer.execucao_id = $2`, faultNames(), id)
	}
	if err == nil && v.Open() {
		_, err = tx.Exec(ctx, coveredSQL+` and verdict.execucao_id = $2`, faultNames(), id)
	}
	return err
}

// suppressed returns the kinds of effect that a simulation met and did not look up; nil if there are none.
func suppressed(r replay.Replay) (kinds []string) {
	if r.Summary == nil {
		return nil
	}
	for kind, c := range r.Summary.Effects {
		if c.Suppressed > 0 {
			kinds = append(kinds, kind)
		}
	}
	slices.Sort(kinds)
	return kinds
}

func tableOf(ctx context.Context, reader *query.Reader, r replay.Replay) (types []string, t *state.Table, err error) {
	h, err := reader.Handlers().Get(r.Handler)
	if err != nil {
		return nil, nil, err
	}
	t, err = reader.Table(ctx, h)
	return h.Types(), t, err
}

// next returns a verdict after a comparison. It is the whole state machine, but for acknowledging and replacing.
func next(v replay.Verdict, now replay.Findings) replay.Verdict {
	allowed := v.Tolerance.Allows(now)
	switch {
	case v.State == replay.VerdictAcknowledged && (allowed || !now.Beyond(v.Left)):
	case !allowed:
		v.State = replay.VerdictOpen
	case v.OpenedAt != nil:
		v.State = replay.VerdictRepaired
	default:
		v.State = replay.VerdictClean
	}
	if v.OpenedAt == nil || now.Beyond(v.Found) && now.Count() >= v.Found.Count() {
		v.Found = now
	}
	v.Left = now
	return v
}
