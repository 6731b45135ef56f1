package query

import (
	"context"
	"fmt"
	"time"
)

// CountLimit bounds the cost of counting a list, because lists grow for ever.
const CountLimit = 10_000

// Count is the size of a list.
type Count struct {
	Rows int64
	More bool // the list is longer than CountLimit: only its first rows were counted
}

// count runs a statement that returns the number of matching and of examined rows; it examines at most CountLimit and
// one more.
func (s *Reader) count(ctx context.Context, what, sql string, args ...any) (Count, error) {
	return s.scanCount(ctx, what, sql, append([]any{CountLimit + 1}, args...)...)
}

// scanCount is [Reader.count] for a statement that has its limit among the arguments.
func (s *Reader) scanCount(ctx context.Context, what, sql string, args ...any) (c Count, err error) {
	var looked int64
	if err := s.pool.QueryRow(ctx, sql, args...).Scan(&c.Rows, &looked); err != nil {
		return c, fmt.Errorf("count %s: %w", what, err)
	}
	return Count{Rows: min(c.Rows, CountLimit), More: looked > CountLimit}, nil
}

const (
	replayCountSQL = `select count(*), count(*) from (select from reprocessamento order by criado_em desc, id limit $1) r`
	replayMatchSQL = `select count(*) filter (where ` + replayMatchesSQL + `), count(*) from ` + examinedReplaysSQL
	firingCountSQL = `select count(*), count(*) from (select from agenda_disparo order by previsto_para desc, tarefa limit $1) a`
)

// ReplayCount counts the matching replays, and ignores q's page.
func (s *Reader) ReplayCount(ctx context.Context, q Replays) (Count, error) {
	q.Before = time.Time{}
	switch {
	case q.folds():
		args, _, err := q.readFoldingArgs(ctx, s.pool, CountLimit+1)
		if err != nil {
			return Count{}, err
		}
		return s.scanCount(ctx, "replays", foldedCountSQL, args)
	case q.Text == "":
		return s.count(ctx, "replays", replayCountSQL)
	}
	return s.scanCount(ctx, "replays", replayMatchSQL, q.matchingArgs(CountLimit+1))
}

// FiringCount counts the slots of all schedules.
func (s *Reader) FiringCount(ctx context.Context) (Count, error) {
	return s.count(ctx, "firings", firingCountSQL)
}
