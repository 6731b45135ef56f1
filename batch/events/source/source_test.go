package source_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/roles"
)

func TestP18_FileAndSource(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.FeedLive, s.IDPrefix = true, "s-"
	s.exec(rows("a b"))
	s.load("id = 'a'")
	s.pull("a s-b")
	s.exec(rows("c"))
	if r := s.load("true"); r.Repeated != 2 || r.Imported != 1 {
		t.Errorf("%+v", r)
	}
	if r := s.pull("a s-b c"); r.Muted != 1 || !strings.HasSuffix(r.Replay(), "--positions 3:3") {
		t.Errorf("an export reached past the cursor: %+v", r)
	}

	s.exec(rows("older"))
	s.exec(rows("newer"))
	s.load("id = 'newer'")
	s.pull("a s-b c newer")
	for _, asNewest := range []bool{false, true} {
		if r, err := s.source().Retry(t.Context(), asNewest, nil); err != nil || (r.Imported == 1) != asNewest {
			t.Errorf("as newest %v: %+v, %v", asNewest, r, err)
		}
	}

	s.exec("insert into outbox (id, aggregateid) select i, i % 7 from generate_series(1, 1100) i")
	o, err := s.source().ImportOptions(t.Context())
	s.must(err)
	o.Files, o.OrderBy = s.export("seq > 5").Files, "file" // the rows have one time
	var g errgroup.Group
	var file importer.Report
	g.Go(func() (err error) { file, err = importer.Import(t.Context(), s.pool, o); return err })
	r, err := s.source().Pull(t.Context(), nil)
	s.must(errors.Join(err, g.Wait()))
	if got := s.text("select (count(*), max(posicao)) from evento_arquivado"); got != "(1105,1105)" || file.Partial() {
		t.Errorf("both at once: %s, %+v, %+v", got, r, file)
	}
	s.needs("")
}

// as connects with the rights of one of Reprise's roles.
func (s *shop) as(role string) *pgxpool.Pool {
	pool, name := pgtest.As(s.t, s.pool)
	place, err := roles.Here(s.t.Context(), s.pool)
	s.must(err)
	r, _ := roles.Find(role)
	r.Name = name
	s.exec(roles.SQL(place, "", []roles.Role{r}) + "grant select on outbox to " + name)
	return pool
}

func TestP18_RejectsAndSettings(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	runner, operator, ctx := s.as("runner"), s.as("operator"), t.Context()
	by := func(pool *pgxpool.Pool) *source.Source {
		return source.New(pool, "shop", s.Config, slog.New(slog.DiscardHandler))
	}
	s.exec(rows("a b c d") + `update outbox set type = null, aggregateid = '2' where id = 'b';
		update outbox set payload = '"not JSON"', aggregateid = '3' where id = 'c'`)
	s.Category = "misspelt"
	s.pull("")
	s.Category = "order"
	_, err := by(runner).Pull(ctx, nil)
	s.must(err)
	s.pull("a d")
	s.needs("2 messages of source shop were rejected")
	if list, err := by(operator).Rejects(ctx, 9); err != nil || len(list) != 2 || list[1].Offset != "3" ||
		list[1].Code != "bad-json" || !strings.Contains(list[1].Document, "not JSON") {
		t.Errorf("%+v, %v", list, err)
	}

	s.Mapping = s.file("[columns]\ntipo = { value = \"paid\" }")
	s.refused(source.ErrStopped, "mapping was")
	if _, err := by(runner).Accept(ctx, "n"); err == nil {
		t.Error("a runner decided")
	}
	if _, err := by(operator).Accept(ctx, " "); !errors.Is(err, record.ErrUsage) {
		t.Errorf("without a note: %v", err)
	}
	_, err = by(operator).Accept(ctx, "n")
	s.must(err)
	s.Mapping = s.file("# the same\ncolumns.tipo.value = \"paid\"")
	if r, err := by(operator).Retry(ctx, false, nil); err != nil || r.Imported != 1 || r.Rejected != 1 {
		t.Errorf("%+v, %v", r, err)
	}
	if _, err := by(operator).Dismiss(ctx, []string{"2"}, "n"); !errors.Is(err, record.ErrState) {
		t.Errorf("an archived message: %v", err)
	}
	_, err = by(operator).Dismiss(ctx, nil, "n")
	s.must(err)
	s.needs("")
	if v, err := by(operator).Verify(ctx, nil); err != nil || !v.Well() || v.Read != 4 || v.Rejected != 1 {
		t.Errorf("%+v, %v", v, err)
	}

	s.FeedLive = true
	s.exec(rows("e") + "insert into quatro_olhos (acao) values ('aplicar')")
	if _, err := by(operator).Pull(ctx, nil); err == nil {
		t.Error("one person alone fed the live consumer")
	}
	s.pull("a d b e!")
	s.must(by(operator).Forget(ctx, "n"))
	if r := s.pull("a d b e!"); r.Known != 4 || r.Rejected != 1 {
		t.Errorf("%+v", r)
	}
}

func TestFollow_OutlivesErrors(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.Cursor = "created_at"
	s.exec(rows("a") + "alter table outbox rename to away")
	ctx, stop := context.WithCancel(t.Context())
	var g errgroup.Group
	g.Go(func() error { s.source().Follow(ctx); return nil })
	s.await("select erro[2] like 'não existe tabela%' from fonte")
	s.exec("alter table away rename to outbox")
	s.await("select importados = 1 from fonte")
	s.exec(rows("b"))
	s.await("select importados = 2 from fonte")
	stop()
	s.must(g.Wait())
	s.needs("")
	s.pull("a b")
}
