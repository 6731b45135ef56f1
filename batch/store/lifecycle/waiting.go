package lifecycle

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

const waitForSQL = `
	update reprocessamento set espera = $2::text, espera_msg = $3::jsonb, atualizado_em = clock_timestamp()
	where id = $1 and espera is distinct from $2::text`

// WaitFor records why a replay waits, or clears the reason.
func (s Keeper) WaitFor(ctx context.Context, id string, why message.Message) error {
	text, coded := why.Columns()
	_, err := s.Pool.Exec(ctx, waitForSQL, id, text, coded)
	if err != nil {
		return fmt.Errorf("replay %s: %w", id, err)
	}
	return nil
}

// WaitWhileRunning is [Keeper.WaitFor] for a job that may have outlived its replay, whose revert may wait by then.
func (s Keeper) WaitWhileRunning(ctx context.Context, id string, why message.Message) error {
	text, coded := why.Columns()
	if _, err := s.Pool.Exec(ctx, waitForSQL+` and estado = 'executando'`, id, text, coded); err != nil {
		return fmt.Errorf("replay %s: %w", id, err)
	}
	return nil
}

// WaitForOverlap records the applies that a queued one waits for.
func (s Keeper) WaitForOverlap(ctx context.Context, id string) error {
	run, err := s.Replay(ctx, id)
	if err != nil {
		return err
	}
	others, err := s.Holders(ctx, run)
	if err != nil {
		return err
	}
	return s.WaitFor(ctx, id, message.Overlap(strings.Join(others, ", ")))
}

const spanSQL = `select min(event.posicao), max(event.posicao)` + scopesql.FromScope

// Holders lists the other applies of its handler that hold positions of a replay's scope. A queued apply waits for
// them.
func (s Keeper) Holders(ctx context.Context, run record.Replay) ([]string, error) {
	first := run.Scope.FirstPos
	last := run.Scope.LastPos
	if first == nil || last == nil {
		err := db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
			return tx.QueryRow(ctx, spanSQL, scopesql.Args(run.Scope, nil)).Scan(&first, &last)
		})
		if err != nil || first == nil {
			return nil, err
		}
	}
	others, err := s.overlappingApplies(ctx, run.Handler, *first, *last)
	return slices.DeleteFunc(others, func(id string) bool { return id == run.ID }), err
}

const waitForHostSQL = `
	update reprocessamento set espera = $2::text, espera_msg = $3::jsonb, atualizado_em = clock_timestamp()
	where id = $1 and estado in ('enfileirado', 'executando') and espera is distinct from $2::text`

// WaitForHost records that no runner has the replay's configuration, unless one does.
func (s Keeper) WaitForHost(ctx context.Context, run record.Replay) error {
	if served, err := s.HasRunner(ctx, run); err != nil || served {
		return err
	}
	differences := query.OtherValues(s.Mismatch(run))
	if run.Simulation != "" && record.OnlyCode(s.Mismatch(run)) {
		differences = append(differences, message.CarryOver(run.ID))
	}
	text, coded := message.NoHostMeans(differences).Columns()
	if _, err := s.Pool.Exec(ctx, waitForHostSQL, run.ID, text, coded); err != nil {
		return fmt.Errorf("replay %s: %w", run.ID, err)
	}
	return nil
}

// HasRunner reports whether a runner with a replay's configuration is up.
func (s Keeper) HasRunner(ctx context.Context, run record.Replay) (bool, error) {
	hosts, err := s.Hosts(ctx)
	return slices.ContainsFunc(hosts, func(h record.Host) bool {
		return h.Role != "live" && !h.Outdated && h.Meanings != nil && len(run.Mismatch(h.Meanings[run.Handler])) == 0
	}), err
}

const foundHostSQL = `
	update reprocessamento set espera = null, espera_msg = null, atualizado_em = clock_timestamp()
	where id = $1 and espera_msg ->> 'codigo' in ($2, $3)`

// FoundHost clears the reason that [Keeper.WaitForHost] recorded, and that of a replay that waited for its code.
func (s Keeper) FoundHost(ctx context.Context, id string) error {
	if _, err := s.Pool.Exec(ctx, foundHostSQL, id, string(message.NoHostMeans(nil).Code()),
		string(message.WaitsForCode("").Code())); err != nil {
		return fmt.Errorf("replay %s: %w", id, err)
	}
	return nil
}
