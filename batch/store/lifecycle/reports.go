package lifecycle

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
)

// Replays that ended in the last day are reported; a runner that was down for longer sends no old news. The row is
// marked in the transaction that inserts the jobs, so each end is reported once.
//
// A check is also reported whenever its finding opens, unless that only repeats the failure of its simulation. So is
// the simulation of an open change of code.
const takeEndedSQL = `
	with ended as (
		update reprocessamento set relatado_em = terminado_em
		where terminado_em > statement_timestamp() - interval '1 day' and relatado_em is distinct from terminado_em
			and (estado = any(@states) or estado = 'concluido' and id in (
				select execucao_id from mudanca where substituida_em is null and estado = 'aberta'))
		returning id, terminado_em
	), opened as (
		update verificacao set relatar = false
		where vigiada and relatar returning execucao_id, aberta_em, restante)
	select id as replay, terminado_em as at from ended
	union all
	select execucao_id, aberta_em from opened
	where execucao_id not in (select id from ended) and not restante ? 'Unfinished'`

// ReportEnded inserts report jobs for replays that ended in one of these states and were not reported yet, and for
// checks whose finding has opened.
func (s Keeper) ReportEnded(ctx context.Context, states []record.State, targets []string) error {
	// Without prepared statements, pgx cannot send a list of a named type.
	names := make([]string, len(states))
	for i, state := range states {
		names[i] = string(state)
	}
	err := db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		type endedReplay struct {
			Replay string
			At     time.Time
		}
		ended, err := db.Collect(ctx, tx, pgx.RowToStructByName[endedReplay], takeEndedSQL,
			pgx.StrictNamedArgs{"states": names})
		if err != nil {
			return err
		}
		for _, e := range ended {
			if err := s.InsertReports(ctx, tx, e.Replay, e.At, targets); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("report what ended: %w", err)
	}
	return nil
}

// reportAttempts covers about eight hours of retries.
const reportAttempts = 12

// InsertReports inserts one job for each target, so that a target that fails holds up no other.
func (s Keeper) InsertReports(ctx context.Context, tx pgx.Tx, id string, until time.Time, targets []string) error {
	for _, target := range targets {
		opts := job.InsertOpts(job.ReportQueue, 4)
		opts.MaxAttempts = reportAttempts
		args := job.ReportArgs{Replay: id, Until: until.UTC().Format(time.RFC3339Nano), Target: target}
		if _, err := s.Jobs.InsertTx(ctx, tx, args, opts); err != nil {
			return fmt.Errorf("hand out the report of %s: %w", id, err)
		}
	}
	return nil
}
