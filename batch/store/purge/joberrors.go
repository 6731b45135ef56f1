package purge

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record/jobqueue"
)

// The job queue is not in the schema of the functions that purge, so its errors are erased from here. A job keeps the
// number of its errors, by which a runner gives it up.
const (
	quotingJobsSQL = ` where` + jobqueue.IsOwn + `
		and exists (select from unnest(errors) one where one->'error' <> expurgo_marca()->'expurgado')`
	countJobErrorsSQL = `select from ` + jobqueue.Jobs + quotingJobsSQL
	eraseJobErrorsSQL = `update ` + jobqueue.Jobs + ` set errors = array(
		select one || jsonb_build_object('error', expurgo_marca()->'expurgado', 'trace', '') from unnest(errors) one)` +
		quotingJobsSQL
)

// eraseJobErrors returns the number of jobs whose errors may quote a value. It removes those errors if it is to apply.
func eraseJobErrors(ctx context.Context, tx pgx.Tx, apply bool) (int64, error) {
	sql := countJobErrorsSQL
	if apply {
		sql = eraseJobErrorsSQL
	}
	sql, err := jobqueue.Locate(ctx, tx, sql)
	if err != nil {
		return 0, err
	}
	tag, err := tx.Exec(ctx, sql)
	return tag.RowsAffected(), err
}
