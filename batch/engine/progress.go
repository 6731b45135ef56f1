package engine

import (
	"context"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

const publishProgressSQL = `
	update reprocessamento_particao set contadores = @counters,
		atualizado_em = case when contadores = @counters then atualizado_em else clock_timestamp() end
	where` + holdsLeaseSQL + `
		-- This update may reach the database after the checkpoint has moved and newer counters were stored. It must not
		-- overwrite those counters.
		and ultima_posicao = @checkpoint`

// publishProgress stores the counts of the current chunk once a second, for the dashboard, until stop is called. The
// next checkpoint clears them. A failure is harmless.
func (e *Engine) publishProgress(ctx context.Context, run *sliceRun, lease partitionLease) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var publishing sync.WaitGroup
	publishing.Go(func() {
		ticker := time.NewTicker(time.Second)
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
			}
			byKind, finishedEvents := run.InHand()
			if byKind == nil {
				continue
			}
			counters := lease.Counters
			counters.InHand = byKind
			counters.Reached = max(counters.Reached, counters.Read-counters.Waiting+finishedEvents)
			_, err := e.pool.Exec(ctx, publishProgressSQL,
				lease.fencedArgs(pgx.StrictNamedArgs{"counters": db.JSON(counters), "checkpoint": lease.Checkpoint}))
			if err != nil && ctx.Err() == nil {
				e.log.Debug("publish the progress", "replay", lease.execution, "error", err)
			}
		}
	})
	return func() {
		cancel()
		publishing.Wait()
	}
}
