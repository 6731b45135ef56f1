package query

import (
	"context"
	"fmt"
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
func (s *Reader) count(ctx context.Context, what, sql string, args ...any) (c Count, err error) {
	var looked int64
	if err := s.pool.QueryRow(ctx, sql, append([]any{CountLimit + 1}, args...)...).Scan(&c.Rows, &looked); err != nil {
		return c, fmt.Errorf("count %s: %w", what, err)
	}
	return Count{Rows: min(c.Rows, CountLimit), More: looked > CountLimit}, nil
}

const (
	replayCountSQL = `select count(*), count(*) from (select from reprocessamento order by criado_em desc, id limit $1) r`
	replayMatchSQL = `
	select count(*) filter (where` + replayMatches + `), count(*)
	from (select id, manipulador, estado, modo, pedido_por, aprovado_por, posicao_ate, criado_em
		from reprocessamento order by criado_em desc, id limit $1) r`
	firingCountSQL = `select count(*), count(*) from (select from agenda_disparo order by previsto_para desc, tarefa limit $1) a`
)

// ReplayCount counts the matching replays, and ignores q's page.
func (s *Reader) ReplayCount(ctx context.Context, q Replays) (Count, error) {
	if q.Text == "" && !q.FoldsRepairs {
		return s.count(ctx, "replays", replayCountSQL)
	}
	return s.count(ctx, "replays", replayMatchSQL, q.args()...)
}

// FiringCount counts the slots of all schedules.
func (s *Reader) FiringCount(ctx context.Context) (Count, error) {
	return s.count(ctx, "firings", firingCountSQL)
}
