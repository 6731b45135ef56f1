package number

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/maphash"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/copyin"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// By is the rule for events of one aggregate whose order the source leaves open.
type By string

const (
	ByNothing By = ""     // [Stage.Sort] fails and names the events
	ByTime    By = "time" // time, then the order in the file
	ByID      By = "id"   // time, then id
	ByFile    By = "file" // the order in the file, regardless of time
)

// Stage holds the places of an import's events in temporary tables, on a connection of its own.
type Stage struct {
	by     By
	conn   *pgx.Conn
	db     beginner
	Staged int64 // events so far
	News   bool  // live consumers are to process them
	seed   maphash.Seed
	buf    copyin.Buffer
	logs   logs
	holds  bool // some orders are held

	// Which values occur among the events, so that the database need not search for others.
	versions, versionless bool
	category              string // of the last one
	severalCategories     bool

	own   *string  // the log whose numbers are the positions; nil: positions are derived
	place []any    // arguments of the chosen numbers
	given pgx.Rows // the numbers, while they are read
	more  bool     // given is at a row
}

type beginner interface {
	Begin(context.Context) (pgx.Tx, error)
	Query(context.Context, string, ...any) (pgx.Rows, error)
}

// limitsSQL is for statements that sort a whole import, or stay open while it is written.
const limitsSQL = "set %[1]s statement_timeout = '6h'; set %[1]s work_mem = '64MB'"

// lonelySQL makes the server cancel a statement whose client has died, where its system can detect that.
const lonelySQL = "set client_connection_check_interval = '2s'"

// NewStage reserves a connection of the pool.
func NewStage(ctx context.Context, pool *pgxpool.Pool, by By) (*Stage, error) {
	taken, err := pool.Acquire(ctx)
	if err != nil {
		return nil, fmt.Errorf("connect to sort events: %w", err)
	}
	s := &Stage{by: by, conn: taken.Hijack(), seed: maphash.MakeSeed(), logs: logs{ends: map[string]decode.Place{}}}
	s.db = s.conn
	limits := fmt.Sprintf(limitsSQL, "session")
	if schema.BehindPooler(pool) {
		// Behind a pooler, each transaction may get another connection, so everything runs in one.
		if s.db, err = s.conn.Begin(ctx); err != nil {
			s.Close()
			return nil, fmt.Errorf("connect to sort events: %w", err)
		}
		limits = fmt.Sprintf(limitsSQL, "local")
	}
	if err := s.do(ctx, limits+"; "+tablesSQL); err != nil {
		s.Close()
		return nil, err
	}
	_ = s.do(ctx, lonelySQL)
	return s, nil
}

// Close closes the connection, which drops the tables. It waits until the server has cancelled an interrupted
// statement.
func (s *Stage) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_ = s.conn.Close(ctx)
	select {
	case <-s.conn.PgConn().CleanupDone():
	case <-ctx.Done():
	}
}

func (s *Stage) do(ctx context.Context, sql string, args ...any) error {
	return s.in(ctx, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, sql, args...)
		return err
	})
}

func (s *Stage) in(ctx context.Context, f func(pgx.Tx) error) error {
	err := pgx.BeginFunc(ctx, s.db, f)
	if err != nil && !errors.Is(err, record.ErrUsage) {
		return fmt.Errorf("sort events: %w", err)
	}
	return err
}

// Add stages events, numbered in the order of calls. file is the file's index in the import.
func (s *Stage) Add(ctx context.Context, file int, rows []decode.Row) error {
	if len(rows) == 0 {
		return nil
	}
	b := &s.buf
	b.Begin()
	for i := range rows {
		r := &rows[i]
		s.Staged++
		p := *r.Place
		if p.Instant == 0 {
			p.Instant = r.At.Micros
		}
		switch {
		case p.Log != "":
		case p.NewestFirst && (s.by == ByFile || s.by == ByTime):
			p.Minor = -s.Staged
		case s.by == ByFile:
			p.Log, p.Number, p.Minor = " ", s.Staged, 0
		}
		s.versions, s.versionless = s.versions || r.Version != 0, s.versionless || r.Version == 0
		s.severalCategories = s.severalCategories || s.Staged > 1 && p.Category != s.category
		s.category = p.Category
		b.Row(columnsStaged)
		b.Bigint(s.Staged)
		b.Int(int32(file))
		b.Bigint(r.Line.Number)
		b.Text([]byte(cmp.Or(p.Names.Archived, identity(r))))
		b.Text(r.Order)
		if r.Version == 0 {
			b.Null()
		} else {
			b.Bigint(r.Version)
		}
		b.Text([]byte(p.Log))
		b.Bigint(p.Number)
		b.Bigint(p.Minor)
		b.Bigint(p.Instant)
		b.Bool(p.Own)
		b.Bool(p.Listed)
		b.Bool(!p.Listed || p.OpenTies)
		b.Bigint(s.digest(r))
		b.Text([]byte(p.Category))
		b.Bigint(s.logs.latest(&p))
	}
	b.End()
	return s.in(ctx, func(tx pgx.Tx) error {
		_, err := tx.Conn().PgConn().CopyFrom(ctx, bytes.NewReader(*b), stageSQL)
		return err
	})
}

// Drop removes the events of a file.
func (s *Stage) Drop(ctx context.Context, file int) error {
	s.logs.lost = true
	return s.do(ctx, "delete from importacao_ordem where arquivo = $1", file)
}

// identity is the id of an event, with the source of a CloudEvent.
func identity(r *decode.Row) string {
	if r.Names.Short == string(r.ID) {
		return r.Names.Long
	}
	return string(r.ID)
}

// digest returns a hash of the content, without the message's time, which may differ between deliveries.
func (s *Stage) digest(r *decode.Row) int64 {
	var h maphash.Hash
	h.SetSeed(s.seed)
	for _, part := range [...][]byte{[]byte(identity(r)), r.Kind, r.Order, r.Payload} {
		var size [8]byte
		binary.LittleEndian.PutUint64(size[:], uint64(len(part)))
		_, _ = h.Write(size[:])
		_, _ = h.Write(part)
	}
	if r.Names.Offset == string(r.ID) { // with another time it is a message of a log that was made anew
		_, _ = h.WriteString(r.Names.Origin)
	}
	return int64(h.Sum64()) ^ r.Version
}

// ErrChanged: a file had changed when it was read again.
var ErrChanged = bilingual.Errorf(
	"the file changed while it was imported; import it again",
	"o arquivo mudou enquanto era importado; importe-o de novo",
)
