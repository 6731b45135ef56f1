package source_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
)

const outboxSQL = `
	create table outbox (
		seq bigserial primary key, id text not null, aggregatetype text default 'order', aggregateid text default '1',
		type text default 'paid', payload jsonb default '{}', created_at timestamptz default now())`

// shop is an archive with an outbox beside it.
type shop struct {
	source.Config
	t    testing.TB
	pool *pgxpool.Pool
}

func newShop(t testing.TB) *shop {
	s := &shop{Config: source.Config{Table: "outbox", Cursor: "seq"}, t: t, pool: pgtest.New(t)}
	s.exec(outboxSQL)
	return s
}

func (s *shop) source() *source.Source {
	return source.New(s.pool, "shop", s.Config, slog.New(slog.DiscardHandler))
}

func (s *shop) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) exec(sql string) {
	s.t.Helper()
	_, err := s.pool.Exec(s.t.Context(), sql)
	s.must(err)
}

func (s *shop) text(sql string) (text string) {
	s.t.Helper()
	s.must(s.pool.QueryRow(s.t.Context(), "select coalesce(("+sql+")::text, '')").Scan(&text))
	return text
}

func rows(ids string) string {
	return fmt.Sprintf("insert into outbox (id) select unnest(string_to_array('%s', ' '));", ids)
}

// open leaves a transaction open after a statement.
func (s *shop) open(sql string) pgx.Tx {
	s.t.Helper()
	tx, err := s.pool.Begin(s.t.Context())
	s.must(err)
	s.t.Cleanup(func() { _ = tx.Rollback(context.Background()) })
	_, err = tx.Exec(s.t.Context(), sql)
	s.must(err)
	return tx
}

// archived lists the ids by position, and marks news with an exclamation mark.
func (s *shop) archived() string {
	return s.text(`select string_agg(id || case when historico then '' else '!' end, ' ' order by posicao) from evento_arquivado`)
}

func (s *shop) pull(want string) source.Report {
	s.t.Helper()
	r, err := s.source().Pull(s.t.Context(), nil)
	if got := s.archived(); err != nil || got != want {
		s.t.Fatalf("archived %q, want %q: %+v, %v", got, want, r, err)
	}
	return r
}

func (s *shop) refused(kind error, why string) {
	s.t.Helper()
	if _, err := s.source().Pull(s.t.Context(), nil); !errors.Is(err, kind) || !strings.Contains(err.Error(), why) {
		s.t.Fatalf("want %q: %v", why, err)
	}
}

func (s *shop) accept() {
	s.t.Helper()
	_, err := s.source().Accept(s.t.Context(), "checked")
	s.must(err)
}

// needs checks what the status asks of a person.
func (s *shop) needs(want string) {
	s.t.Helper()
	all, err := status.Read(s.t.Context(), s.pool, status.Query{Sources: []string{"shop"}})
	s.must(err)
	got := ""
	for _, f := range all.Needs {
		got += fmt.Sprint(f.What, f.Details)
	}
	if !strings.Contains(got, want) || want == "" && got != "" {
		s.t.Fatalf("status %q, want %q", got, want)
	}
}

func (s *shop) file(text string) string {
	path := filepath.Join(s.t.TempDir(), "file")
	s.must(os.WriteFile(path, []byte(text), 0o600))
	return path
}

func (s *shop) export(where string) importer.Options {
	text := s.text(`select string_agg(row_to_json(o)::text, e'\n' order by seq) from outbox o where ` + where)
	return importer.Options{Files: []string{s.file(text)}}
}

func (s *shop) load(where string) importer.Report {
	s.t.Helper()
	r, err := importer.Import(s.t.Context(), s.pool, s.export(where))
	s.must(err)
	return r
}

func (s *shop) await(sql string) {
	for s.text(sql) != "true" {
		time.Sleep(20 * time.Millisecond)
	}
}
