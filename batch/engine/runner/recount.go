package runner

import (
	"context"
	"errors"
	"log/slog"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/deploy"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store"
)

const renewedSQL = `
	select id from reprocessamento r
	where estado in ('enfileirado', 'executando') and modo = 'simular' and criado_em >= $1 and` + query.IsCheck + `
	order by criado_em, id`

// Recount does for the findings that a decision has outdated what the next pass would begin with. It returns the new
// simulations, which the caller may work or leave to a runner. They are also returned beside an error.
func Recount(ctx context.Context, pool *pgxpool.Pool, st *store.Store, schedules []timetable.Schedule,
	log *slog.Logger,
) (renewed []string, err error) {
	began, err := st.Now(ctx)
	if err != nil {
		return nil, err
	}
	watcher := deploy.Watcher{
		Pool: pool, Reader: st.Reader, Queue: st, Rules: st.Rules(), Log: log, Loaded: began, Machine: machineName(),
	}
	watcher.Watch(schedules)
	if !watcher.Watches() {
		return nil, nil
	}
	uncounted := watcher.Recount(ctx)
	renewed, err = db.Collect(ctx, pool, pgx.RowTo[string], renewedSQL, began)
	return renewed, errors.Join(uncounted, err)
}
