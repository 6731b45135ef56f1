package session

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/schema/bilingual"
)

// The reason for which a run has not sent a plan is stored with that plan. So whoever approves it by hand meets that
// reason too. Only kinds and counts are stored, because the texts may quote personal data.

// NoteShown records that the run has shown the plan of a simulation. The needs with which it ends belong to that plan.
func (s *Session) NoteShown(ctx context.Context, tx pgx.Tx, simulation string, age repair.CopyAge,
	functions repair.Functions,
) error {
	s.shownPlan = simulation
	return repair.NoteShown(ctx, tx, s.Name, simulation, age, functions)
}

const (
	noteStopsSQL = `
		update reparo_plano set paradas = @stops::jsonb
		where simulacao_id = @plan and not exists (select from reprocessamento where simulacao_id = @plan)`
	// stopOpenPlansSQL adds a stop to each plan of a repair that has no apply, including the plans of a file's canary.
	stopOpenPlansSQL = `
		update reparo_plano plan set paradas = paradas || @stops::jsonb
		where reparo in (@name, @name || '.canary') and not paradas @> @stops::jsonb
			and not exists (select from reprocessamento where simulacao_id = plan.simulacao_id)`
)

func (s *Session) noteStops(ctx context.Context) error {
	isInterrupted := ctx.Err() != nil
	if s.shownPlan == "" || len(s.Report.Needs) == 0 || isInterrupted {
		return nil //nolint:nilerr // The interruption is the run's own error already.
	}
	var stops needs.List
	for _, need := range s.Report.Needs {
		stops = append(stops, needs.Need{Kind: need.Kind, Count: need.Count, Step: need.Step, Earlier: need.Earlier})
	}
	_, err := s.Pool.Exec(ctx, noteStopsSQL, pgx.StrictNamedArgs{"plan": s.shownPlan, "stops": db.JSON(stops)})
	if err != nil {
		return bilingual.Errorf("record why plan %s was stopped: %w", "registrar por que o plano %s parou: %w",
			s.shownPlan, err)
	}
	return nil
}

// exportShowsSentEffects reports whether the export has effects that the ledger lacks, or is about to resend.
func (s *Session) exportShowsSentEffects() bool {
	found := s.Report.Seed
	if found == nil {
		return false
	}
	return found.New+found.Reviews() > 0 || s.matchesResend(*found)
}

// matchesResend reports whether the export has the message of an effect that a reviewer has released.
func (s *Session) matchesResend(found seed.Report) bool {
	return found.Left > 0 && len(s.Out.ResendDoubts(found)) > 0
}

// stopOpenPlans marks the repair's earlier plans after an export that could not be recorded.
func (s *Session) stopOpenPlans(ctx context.Context) error {
	stop := needs.Need{Kind: needs.UnrecordedExport}
	_, err := s.Pool.Exec(ctx, stopOpenPlansSQL, pgx.StrictNamedArgs{"name": s.Name, "stops": db.JSON(needs.List{stop})})
	if err != nil {
		return bilingual.Errorf("record that the plans of %s are older than an export: %w",
			"registrar que os planos de %s são anteriores a uma exportação: %w", s.Name, err)
	}
	return nil
}
