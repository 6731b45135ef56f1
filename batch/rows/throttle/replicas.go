package throttle

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
)

// sender is a connection over which the primary sends its log. Positions in the log are bytes from its start.
type sender struct {
	Name     string
	State    *string       // nil: this role may not see it
	Replayed *int64        // nil: the receiver only stores the log
	Reported time.Duration // the lag at the replica's last message
}

// sendersSQL leaves out logical decoding, which has a database. Its readers confirm positions only as they see changes
// of their own tables, so a healthy one may seem days behind.
const sendersSQL = `
	select concat_ws(' ', nullif(r.application_name, ''), host(r.client_addr)) as name, r.state,
		(r.replay_lsn - '0/0')::bigint as replayed, coalesce(r.replay_lag, '0') as reported
	from pg_stat_replication r join pg_stat_activity a using (pid)
	where a.datid is null and r.state is distinct from 'backup'
	order by r.pid`

// mark says how far the primary had written its log at a time.
type mark struct {
	Written int64
	At      time.Time
	Role    string
}

const markSQL = `
	select (pg_current_wal_flush_lsn() - '0/0')::bigint as written, clock_timestamp() as at, current_user::text as role`

// mostMarks bounds the memory while a replica stays behind. The oldest marks are the ones that tell its lag.
const mostMarks = 10_000

// replicas measures the lag of the primary's replicas. PostgreSQL's own figure stands still while a replica is silent,
// so the age of the oldest mark that a replica has not replayed counts too.
type replicas struct {
	mu    sync.Mutex
	marks []mark // oldest first
}

// judge returns why writes must wait. A lag that cannot be read is not taken for none.
func (r *replicas) judge(ctx context.Context, q db.Querier, most time.Duration) (message.Message, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now, err := db.One[mark](ctx, q, markSQL)
	var senders []sender
	if err == nil {
		senders, err = db.Collect(ctx, q, pgx.RowToStructByName[sender], sendersSQL)
	}
	if unavailable(err) {
		return message.LagUnavailable(message.Of(err)), nil
	}
	if err != nil {
		return message.Message{}, fmt.Errorf("lag of the replicas: %w", err)
	}
	return r.compare(now, senders, most), nil
}

// unavailable reports whether the server withholds or lacks these figures, as some managed ones do.
func unavailable(err error) bool {
	var pg *pgconn.PgError
	codes := []string{
		pgerrcode.InsufficientPrivilege, pgerrcode.FeatureNotSupported, pgerrcode.ObjectNotInPrerequisiteState,
	}
	return errors.As(err, &pg) && slices.Contains(codes, pg.Code)
}

func (r *replicas) compare(now mark, senders []sender, most time.Duration) message.Message {
	if len(r.marks) < mostMarks {
		r.marks = append(r.marks, now)
	}
	var slowest *sender
	var reported time.Duration
	for i, s := range senders {
		switch {
		case s.State == nil:
			return message.LagHidden(now.Role)
		case *s.State != "streaming":
			return message.ReplicaCatchesUp(s.Name)
		case s.Replayed == nil:
			continue
		case *s.Replayed < now.Written: // the figure of a replica that has everything is that of an earlier moment
			reported = max(reported, s.Reported)
		}
		if slowest == nil || *s.Replayed < *slowest.Replayed {
			slowest = &senders[i]
		}
	}
	if slowest == nil {
		return message.NoReplica()
	}
	r.marks = slices.DeleteFunc(r.marks, func(m mark) bool { return m.Written <= *slowest.Replayed })
	lag := reported
	if len(r.marks) > 0 {
		lag = max(lag, now.At.Sub(r.marks[0].At))
	}
	if lag <= most {
		return message.Message{}
	}
	return message.ReplicaLags(slowest.Name, lag, most)
}
