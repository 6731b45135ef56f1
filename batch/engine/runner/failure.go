package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/riverqueue/river"
	"github.com/riverqueue/river/rivertype"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record/jobqueue"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
)

// Consecutive failures of a job before its replay fails.
const (
	passingTries = 15 // for a temporary reason; with the pauses in between, some minutes
	lastingTries = 3  // for an error that the database repeats
)

// retrySoon retries a failed job after one second, rising to half a minute: most failures come from the database, and
// the work is idempotent.
type retrySoon struct{ clock *clock.Clock }

func (s retrySoon) NextRetry(job *rivertype.JobRow) time.Time {
	return s.clock.Now().Add(min(time.Duration(len(job.Errors)+1)*time.Second, 30*time.Second))
}

// jobErrors stores the reason with a delayed replay, and ends one that cannot succeed.
type jobErrors struct{ *Runner }

// HandleError implements [river.ErrorHandler].
func (r jobErrors) HandleError(ctx context.Context, failedJob *rivertype.JobRow, err error) *river.ErrorHandlerResult {
	if ctx.Err() != nil {
		return nil // the process ends
	}
	tries := len(failedJob.Errors) + 1
	given := tries >= mostTries(err)
	level := slog.LevelError
	if stopsRepair(err) { // The replay's own end tells of it, in the reader's language.
		level = slog.LevelDebug
	}
	r.log.Log(ctx, level, "job failed", "job", failedJob.Kind, "args", string(failedJob.EncodedArgs), "try", tries,
		"given up", given, "error", err)
	var of struct {
		Replay string `json:"execucao"`
	}
	if json.Unmarshal(failedJob.EncodedArgs, &of) == nil && failedJob.Queue == job.ReplayQueue(of.Replay) {
		if said := r.explain(ctx, of.Replay, message.Of(err), given); said != nil {
			r.log.Warn("say why a replay waits", "replay", of.Replay, "error", said)
			return nil // retry: no replay ends without a reason
		}
	}
	return &river.ErrorHandlerResult{SetCancelled: given}
}

// stopsRepair reports whether a step of a repair file has ended its apply on purpose.
func stopsRepair(err error) bool {
	return errors.As(err, new(slips.RolledBackError)) || errors.Is(err, provider.ErrUnlistedStatus)
}

// mostTries returns the allowed number of consecutive failures. Errors from concurrent writers are temporary, although
// they look like a refusal.
func mostTries(err error) int {
	if errors.Is(err, handler.ErrFaultyQuery) || stopsRepair(err) {
		return 1
	}
	if errors.Is(err, write.ErrTooManySteps) ||
		!errors.Is(err, db.ErrMoved) && (schema.Refused(err) || errors.Is(err, ledger.ErrInvalid)) {
		return lastingTries
	}
	return passingTries
}

func (r jobErrors) explain(ctx context.Context, id string, why message.Message, given bool) error {
	if given {
		return r.store.Fail(ctx, id, why)
	}
	return r.store.WaitFor(ctx, id, message.Retry(why))
}

// HandlePanic implements [river.ErrorHandler]. Panics of the job itself have become errors by now.
func (r jobErrors) HandlePanic(ctx context.Context, job *rivertype.JobRow, value any,
	_ string,
) *river.ErrorHandlerResult {
	return r.HandleError(ctx, job, fmt.Errorf("panic: %v", value))
}

const forgetErrorsSQL = `update ` + jobqueue.Jobs + ` set errors = null where id = $1`

// ended converts a job's result for River. River stores error texts as JSON, which must not hold NUL. Progress resets
// the count: only consecutive failures matter.
func (r *Runner) ended(ctx context.Context, job *rivertype.JobRow, err error) error {
	var carriesOn *rivertype.JobSnoozeError
	switch {
	case errors.As(err, &carriesOn):
		if len(job.Errors) > 0 {
			if err := r.execOnJobs(ctx, forgetErrorsSQL, job.ID); err != nil {
				r.log.Warn("forget the failures of a job that got on", "error", err)
			}
		}
	case err != nil:
		return storable{err}
	}
	return err
}

// storable is an error whose text the database can store.
type storable struct{ error }

func (e storable) Error() string { return clean(e.error.Error()) }
func (e storable) Unwrap() error { return e.error }

// clean removes NUL, which PostgreSQL cannot store.
func clean(s string) string {
	s = strings.ToValidUTF8(strings.ReplaceAll(s, "\x00", `\0`), "\uFFFD")
	const most = 2000
	if len(s) > most {
		s = strings.ToValidUTF8(s[:most], "") + "…"
	}
	return s
}
