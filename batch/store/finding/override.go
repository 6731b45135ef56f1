package finding

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/rows/repaired"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	recordOverrideSQL = `select excecao_registra($1, $2::jsonb, $3, $4, $5)`
	decideOverrideSQL = `select excecao_decide($1, $2, $3, $4)`

	// writingApplySQL finds an apply that may have computed its states already, and would still write them.
	writingApplySQL = `
		select id from reprocessamento
		where manipulador = $1 and modo = 'aplicar' and estado in ('enfileirado', 'executando', 'pausado')
			and planejado_em is not null order by criado_em limit 1`

	changedKeysSQL = `
		select pedido_id from reprocessamento_diff
		where execucao_id = $1 and (antes_versao is not null or $2)
			and (antes, antes_estado) is distinct from (depois, depois_estado) order by pedido_id`
)

// Override records that the rows of some keys are right as they are now. Checks then expect these values, repairs keep
// them, and a fold goes on from them. Where an apply needs a second person, the override waits for one.
func (s Decider) Override(ctx context.Context, request change.OverrideRequest) (change.Override, error) {
	if !isNote(request.Note) {
		return change.Override{}, bilingual.Errorf("write a note that says why the rows are right: %w",
			"escreva uma nota que diga por que as linhas estão certas: %w", record.ErrUsage)
	}
	handler, err := s.Handlers.Get(request.Handler)
	if err != nil {
		return change.Override{}, err
	}
	rows, refusals, err := s.membersToOverride(ctx, handler, request.Keys, request.Members)
	if err != nil {
		return change.Override{}, err
	}
	if len(refusals) > 0 {
		return change.Override{}, fmt.Errorf("%w: %w",
			error(bilingual.List(refusals[:min(len(refusals), 10)])), record.ErrState)
	}
	return s.recordOverride(ctx, handler.Name(), rows, request.Note, func(pgx.Tx) error { return nil })
}

// AcknowledgeKeeping is [Decider.Acknowledge], and also overrides the rows in which the check found other values, or
// the messages, or both.
func (s Decider) AcknowledgeKeeping(ctx context.Context, id, note string, seen *record.Findings,
	keepsRows, keepsMessages bool,
) (change.Override, error) {
	run, err := s.Replay(ctx, id)
	if err == nil {
		err = mayAcknowledge(run, note, seen)
	}
	if err != nil {
		return change.Override{}, err
	}
	handler, err := s.Handlers.Get(run.Handler)
	if err != nil {
		return change.Override{}, err
	}
	keepsDeletions := run.Verdict.IsOfRotation()
	keys, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], changedKeysSQL, id, keepsDeletions)
	if err != nil {
		return change.Override{}, fmt.Errorf("wrong rows of %s: %w", id, err)
	}
	var rows []change.OverriddenRow
	var refusals []error
	if keepsRows && len(keys) > 0 {
		rows, refusals, err = s.rowsToOverride(ctx, handler, keys, nil)
	}
	if keepsMessages && err == nil {
		rows, err = s.addMessagesOfCheck(ctx, handler, id, rows)
	}
	if err != nil {
		return change.Override{}, err
	}
	// A row that was mended since the check needs no override.
	refusals = slices.DeleteFunc(refusals, isAgreement)
	if len(refusals) > 0 {
		return change.Override{}, fmt.Errorf("%w: %w",
			error(bilingual.List(refusals[:min(len(refusals), 10)])), record.ErrState)
	}
	if len(rows) == 0 && keepsMessages {
		return change.Override{}, bilingual.Errorf("%s lists no message with other values to keep: %w",
			"%s não lista mensagem com outros valores a manter: %w", id, record.ErrState)
	}
	if len(rows) == 0 {
		return change.Override{}, bilingual.Errorf("%s has no row with other values to keep: %w",
			"%s não tem linha com outros valores a manter: %w", id, record.ErrState)
	}
	return s.recordOverride(ctx, handler.Name(), rows, note, func(tx pgx.Tx) error {
		return s.acknowledgeIn(ctx, tx, id, note, seen)
	})
}

// OverrideRepairedRows overrides the rows of a simulation that differ because a repair file has written them.
func (s Decider) OverrideRepairedRows(ctx context.Context, id, note string) (change.Override, error) {
	simulation, err := s.Replay(ctx, id)
	if err != nil {
		return change.Override{}, err
	}
	handler, err := s.Handlers.Get(simulation.Handler)
	if err != nil {
		return change.Override{}, err
	}
	table, err := s.Table(ctx, handler)
	var rows record.OfRepairs
	if err == nil && table != nil {
		err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) (err error) {
			rows, err = repaired.InSimulation(ctx, tx, simulation, table, math.MaxInt32)
			return err
		})
	}
	if err != nil {
		return change.Override{}, err
	}
	if rows.Count == 0 {
		return change.Override{}, bilingual.Errorf("%s has no row that a repair has written: %w",
			"%s não tem linha que um reparo tenha gravado: %w", id, record.ErrState)
	}
	return s.Override(ctx, change.OverrideRequest{Handler: handler.Name(), Keys: rows.Keys, Note: note})
}

// recordOverride stores an override, after another decision in the same transaction.
func (s Decider) recordOverride(ctx context.Context, handler string, rows []change.OverriddenRow, note string,
	before func(pgx.Tx) error,
) (override change.Override, err error) {
	err = db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		if err := before(tx); err != nil {
			return err
		}
		err := tx.QueryRow(ctx, recordOverrideSQL, handler, db.JSON(rows), note, s.Origin,
			s.FourEyes).Scan(&override.Number)
		if err != nil {
			return fmt.Errorf("record the override: %w", err)
		}
		override, err = afterOverride(ctx, tx, override.Name())
		return err
	})
	return override, err
}

// afterOverride reads an override that has just changed, and has the days of its keys checked again.
func afterOverride(ctx context.Context, tx pgx.Tx, name string) (change.Override, error) {
	override, err := query.ReadOverride(ctx, tx, name)
	if err != nil || override.InForceAt == nil {
		return override, err
	}
	writing, err := db.Collect(ctx, tx, pgx.RowTo[string], writingApplySQL, override.Handler)
	if err != nil {
		return override, err
	}
	if len(writing) > 0 && override.LiftedAt == nil {
		return override, bilingual.Errorf("the apply %s may still write these rows; finish or cancel it first: %w",
			"a aplicação %s ainda pode gravar estas linhas; termine-a ou cancele-a antes: %w", writing[0], record.ErrState)
	}
	return override, check.AfterOverride(ctx, tx, override.Number)
}

// ApproveOverride puts an override in force that another role has asked for. The note may be empty.
func (s Decider) ApproveOverride(ctx context.Context, name, note string) (change.Override, error) {
	return s.decideOverride(ctx, name, true, note)
}

// LiftOverride ends an override, or withdraws one that waits. The handler's values are then expected again.
func (s Decider) LiftOverride(ctx context.Context, name, note string) (change.Override, error) {
	if !isNote(note) {
		return change.Override{}, bilingual.Errorf("%s: write a note that says why: %w",
			"%s: escreva uma nota que diga por quê: %w", name, record.ErrUsage)
	}
	return s.decideOverride(ctx, name, false, note)
}

// decideOverride approves or lifts an override. The database decides whether this role may do so.
func (s Decider) decideOverride(ctx context.Context, name string, approves bool, note string) (
	override change.Override, err error,
) {
	err = db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		override, err = query.ReadOverride(ctx, tx, name)
		if err != nil {
			return err
		}
		var outcome string
		if err := tx.QueryRow(ctx, decideOverrideSQL, override.Number, approves, note,
			s.Origin).Scan(&outcome); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		switch outcome {
		case "feito":
			override, err = afterOverride(ctx, tx, name)
			return err
		case "mesma-pessoa":
			return bilingual.Errorf("%s: %s has asked for it, so another role has to approve it: %w",
				"%s: %s o pediu, então outro usuário do banco tem de aprová-lo: %w", name, override.DecidedBy,
				record.ErrNotAllowed)
		case "vigente":
			return bilingual.Errorf("%s is in force already: %w", "%s já está em vigor: %w", name, record.ErrState)
		}
		return bilingual.Errorf("%s was lifted: %w", "%s foi suspenso: %w", name, record.ErrState)
	})
	return override, err
}
