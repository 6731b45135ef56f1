package importer_test

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/schema/pgtest"
)

// kcatLine is a line of kcat, sent some seconds after the usual one.
func kcatLine(offset, after int, headers string) string {
	return fmt.Sprintf(`{"topic":"t","partition":0,"offset":%d,"tstype":"create","ts":%d,"headers":[%s],"key":"P","payload":"{}"}`,
		offset, (second+after)*1000, headers)
}

func execute(t *testing.T, pool *pgxpool.Pool, sql string) {
	t.Helper()
	if _, err := pool.Exec(t.Context(), sql); err != nil {
		t.Fatal(err)
	}
}

// TestP18_OneEventOneID imports two lines as two files, one after the other and together.
func TestP18_OneEventOneID(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const id, ce = `"id","e1"`, `"ce_id","1","ce_source","s"`
	const row = `{"id":7,"aggregatetype":"a","aggregateid":5,"type":"t","payload":{},"created_at":"2026-10-14T12:00:00Z"}`
	binary, structured := kcatLine(0, 0, ce), cloudEvent("1", "P", second)
	for name, c := range map[string]struct {
		first, then, between, prefix string
		ids                          string
		rejected                     int64
		together                     bool
	}{
		"headers, then none":     {first: kcatLine(0, 0, id), then: kcatLine(0, 0, ""), ids: "e1", together: true},
		"no headers, then some":  {first: kcatLine(0, 0, ""), then: kcatLine(0, 0, id), ids: "t-0-0"},
		"sent again later":       {first: kcatLine(0, 0, id), then: kcatLine(1, 9, id), ids: "e1", together: true},
		"topic made anew":        {first: kcatLine(0, 0, ""), then: kcatLine(0, 9, ""), ids: "t-0-0", rejected: 1, together: true},
		"the same with a prefix": {first: kcatLine(0, 0, ""), then: kcatLine(0, 9, ""), prefix: "b-", ids: "t-0-0 b-t-0-0"},
		"the same with ids":      {first: kcatLine(0, 0, ""), then: kcatLine(0, 9, id), ids: "t-0-0 e1"},
		"a prefix too many":      {first: row, then: row, prefix: "b-", ids: "7"},
		"binary, structured":     {first: binary, then: structured, ids: "1"},
		"structured, binary":     {first: structured, then: binary, ids: "s#1", together: true},
		"binary of a release": {
			first: binary, between: "update evento_arquivado set metadados_origem = null", then: structured, ids: "1",
		},
		"binary of two sources": {
			first: binary, then: kcatLine(1, 0, `"ce_id","1","ce_source","z"`), ids: "1 z#1", together: true,
		},
		"structured of another source": {first: binary, then: strings.Replace(structured, `"s"`, `"z"`, 1), ids: "1 z#1"},
		"purged": {
			first: v1, between: "select expurga_payloads(now() + '99 years', 0, '{}', '{a}')", then: v1, ids: "a",
		},
	} {
		files := []string{write(t, "first", c.first), write(t, "then", c.then)}
		check := func(files ...string) {
			r := do(t, pool, importer.Options{Files: files, IDPrefix: c.prefix})
			var ids []string
			for _, row := range archived(t, pool) {
				ids = append(ids, strings.Split(row, "|")[1])
			}
			if strings.Join(ids, " ") != c.ids || r.RejectedTotal() != c.rejected {
				t.Errorf("%s, %d files: %v, %+v", name, len(files), ids, r.Rejects)
			}
			execute(t, pool, "delete from evento_arquivado; delete from evento_origem")
		}
		do(t, pool, importer.Options{Files: files[:1]})
		execute(t, pool, c.between)
		if check(files[1]); c.together {
			check(files...)
		}
	}
}

func TestP18_PartitionsShareNoID(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	pgtest.Partition(t, pool)
	moved := strings.NewReplacer(`"posicao":1`, `"posicao":1500`, `"posicao":2`, `"posicao":2500`).Replace
	do(t, pool, importer.Options{Files: []string{write(t, "day", v1)}})
	r := do(t, pool, importer.Options{Files: []string{write(t, "next", moved(v1), moved(same))}})
	if r.Imported != 0 || r.Rejected[value.CodeOtherContent] != 1 || r.Rejected[value.CodeSameVersion] != 1 {
		t.Errorf("%+v", r)
	}
}

func TestP18_Positions(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	var g errgroup.Group
	for _, name := range []string{"a", "b", "c"} {
		var lines []string
		for i := range 1100 {
			lines = append(lines, stripe(fmt.Sprint(name, i), name, second+i))
		}
		o := importer.Options{Files: []string{write(t, name, lines...)}}
		g.Go(func() error {
			_, err := importer.Import(t.Context(), pool, o)
			return err
		})
	}
	if err := g.Wait(); err != nil || len(archived(t, pool)) != 3300 {
		t.Fatalf("three imports at once: %d events, %v", len(archived(t, pool)), err)
	}
	execute(t, pool, `
		delete from evento_arquivado where posicao in (6, 8);
		insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('ao-vivo', 3300);
		insert into ao_vivo (execucao_id) values ('ao-vivo'); insert into ao_vivo_lacuna values ('ao-vivo', 8, 8)`)
	for _, c := range [][2]int{{7, 8}, {5, 3301}} { // the live consumer awaits the first only
		r := do(t, pool, importer.Options{Files: []string{write(t, "news", kcatLine(c[0], 0, ""))}, FeedLive: true})
		if r.Last != int64(c[1]) {
			t.Errorf("offset %d is at %d", c[0], r.Last)
		}
	}
}

// TestPipe_StoresAsItGoes: each line is archived before the next one is written, and half a line waits.
func TestPipe_StoresAsItGoes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ lines, want []string }{
		"numbered": {[]string{v1, v2}, []string{"1 a P 1", "3 d P 3"}},
		"derived":  {[]string{kcatLine(4, 5, ""), kcatLine(6, 0, "")}, []string{"5 t-0-4 P 1", "7 t-0-6 P 2"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pool := pgtest.New(t)
			stdin, feed := io.Pipe()
			ended := make(chan error, 1)
			var r importer.Report
			go func() {
				var err error
				r, err = importer.Import(t.Context(), pool, importer.Options{Files: []string{"-"}, Stdin: stdin})
				_ = stdin.Close()
				ended <- err
			}()
			for i, text := range []string{c.lines[0] + "\n" + c.lines[1][:9], c.lines[1][9:] + "\n"} {
				_, _ = io.WriteString(feed, text)
				for len(archived(t, pool)) <= i && len(ended) == 0 {
					time.Sleep(50 * time.Millisecond)
				}
			}
			_ = feed.Close()
			err := <-ended
			if diff := cmp.Diff(c.want, numbersOf(archived(t, pool))); diff != "" || err != nil || r.Read != 2 {
				t.Errorf("%s%+v, %v", diff, r, err)
			}
		})
	}
}

func TestMetadata(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const message = `{"global_position":1,"position":0,"id":"m","type":"t","stream_name":"a-1","data":{},"time":"2026-10-14 12:00:00",`
	for line, want := range map[string]string{
		kcatLine(0, 0, `"tenant","x","Authorization","Bearer 1","none",null`): `{"tenant": "x"}`,
		message + `"metadata":{"a":1},"tenant_id":7}`:                         `{"a": 1, "tenant_id": 7}`,
		message + `"metadata":"{\"a\":1}"}`:                                   `{"a": 1}`,
		message + `"metadata":"--- yaml"}`:                                    `{"metadata": "--- yaml"}`,
		message + `"metadata":null}`:                                          "",
		`{"metadados_origem":{"a":1},` + v1[1:]:                               `{"a": 1}`,
	} {
		do(t, pool, importer.Options{Files: []string{write(t, "day", line)}})
		var got []byte
		err := pool.QueryRow(t.Context(), "delete from evento_arquivado returning metadados_origem::text").Scan(&got)
		if err != nil || string(got) != want {
			t.Errorf("%s: %s, %v", line, got, err)
		}
	}
	if r := do(t, pool, importer.Options{Files: []string{"-"}, Stdin: strings.NewReader(""), Category: "a"}); r.Read != 0 {
		t.Errorf("a quiet period: %+v", r)
	}
}

// TestPipe_UnsortedWaitsForItsEnd: an export that lists the newest first gets the same numbers if it pauses. Its header
// is in capitals, which the second read must spell as the first did.
func TestPipe_UnsortedWaitsForItsEnd(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	row := func(n int) string { return fmt.Sprintf("e%d,a,1,t,{},2026-10-14T12:00:0%[1]dZ\n", n) }
	stdin, feed := io.Pipe()
	paused := make(chan struct{})
	resume := sync.OnceFunc(func() { close(paused) })
	go func() {
		_, _ = io.WriteString(feed, "ID,AGGREGATETYPE,AGGREGATEID,TYPE,PAYLOAD,CREATED_AT\n"+row(3)+row(2))
		<-paused
		_, _ = io.WriteString(feed, row(1))
		_ = feed.Close()
	}()
	do(t, pool, importer.Options{
		Files: []string{"-"}, Stdin: stdin, OrderBy: "time", Progress: func(importer.Progress) { resume() },
	})
	if diff := cmp.Diff([]string{"1 e1 a-1 1", "2 e2 a-1 2", "3 e3 a-1 3"}, numbersOf(archived(t, pool))); diff != "" {
		t.Error(diff)
	}
}
