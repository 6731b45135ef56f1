package archive_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/pgtest"
)

type event struct {
	id, payload, source string
	version, position   int64
}

func code(err error) string {
	if pg := (*pgconn.PgError)(nil); errors.As(err, &pg) {
		return pg.Code
	}
	return fmt.Sprint(err)
}

// ways append an event, and say what became of it.
var ways = map[string]func(*testing.T, *pgxpool.Pool, event) string{
	"SQL": func(t *testing.T, pool *pgxpool.Pool, e event) (said string) {
		if err := pool.QueryRow(t.Context(), `
			select concat_ws(' ', id, posicao, versao, novo::text) from evento_arquivado_acrescenta($1, 't', 'P', $2::text::jsonb,
				'epoch', nullif($3::bigint, 0), nullif($4::bigint, 0), jsonb_build_object('ce_source', nullif($5, '')))`,
			e.id, e.payload, e.version, e.position, e.source).Scan(&said); err != nil {
			return code(err)
		}
		return said
	},
	"Go": func(t *testing.T, pool *pgxpool.Pool, e event) string {
		r := decode.Row{
			ID: []byte(e.id), Kind: []byte("t"), Order: []byte("P"), Payload: []byte(e.payload),
			Version: e.version, Position: e.position,
		}
		if e.position == 0 {
			r.Place = new(decode.Place)
		}
		if e.source != "" {
			r.Names = decode.Names{Source: e.source, Short: "1", Long: e.source + "#1"}
			r.Metadata = fmt.Appendf(nil, `{"ce_source":%q}`, e.source)
		}
		var out []archive.Outcome
		if err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) (err error) {
			out, err = new(archive.Appender).Append(t.Context(), tx, []decode.Row{r}, true)
			return err
		}); err != nil {
			return err.Error()
		}
		if o := out[0]; o.Fault == nil {
			return fmt.Sprintf("%s %d %d %v", o.ID, o.Position, o.Version, o.New)
		}
		return pgerrcode.UniqueViolation
	},
}

// TestP18_Append holds the SQL function and the appender to the same rules, where no index does.
func TestP18_Append(t *testing.T) {
	owner := pgtest.New(t)
	pgtest.Partition(t, owner)
	pool, _ := pgtest.As(t, owner, "grant select, insert on evento_arquivado to %s")
	exec := func(sql string) {
		if _, err := owner.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	const rejected = pgerrcode.UniqueViolation
	for name, way := range ways {
		for i, c := range []struct {
			event
			want string
		}{
			{event{id: "a", payload: `{"x":1,"y":2}`}, "a 1 1 true"},
			{event{id: "a", payload: `{"y":2.0, "x":1}`}, "a 1 1 false"},
			{event{id: "a", payload: `{}`}, rejected},
			{event{id: "b", payload: `{}`, version: 5, position: 1500}, "b 1500 5 true"},
			{event{id: "b", payload: `{}`, version: 5, position: 2}, rejected},
			{event{id: "b", payload: `{}`, version: 6}, rejected},
			{event{id: "c", payload: `{}`, version: 1}, rejected},
			{event{id: "c", payload: `{}`, version: 2, position: 1}, rejected},
			{event{id: "1", payload: `{}`, source: "s"}, "1 1501 6 true"},
			{event{id: "s#1", payload: `{}`, source: "s"}, "1 1501 6 false"},
			{event{id: "1", payload: `{}`, source: "z"}, "z#1 1502 7 true"},
			{event{id: "1", payload: `{}`, source: "z"}, "z#1 1502 7 false"},
		} {
			if got := way(t, pool, c.event); got != c.want {
				t.Errorf("%s, step %d: %s, want %s", name, i, got, c.want)
			}
		}
		exec(`update evento_arquivado set metadados_origem = metadados_origem || '{"user": "x"}';
			select expurga_payloads(now(), 0, '{}', '{1}')`)
		var left string
		err := owner.QueryRow(t.Context(), "select metadados_origem::text from evento_arquivado where id = '1'").Scan(&left)
		if got := way(t, pool, event{id: "1", payload: `{}`, source: "s"}); got != "1 1501 6 false" || err != nil ||
			left != `{"ce_source": "s"}` {
			t.Errorf("%s, purged: %s with %s, %v", name, got, left, err)
		}
		exec("delete from evento_arquivado")
	}
	for _, e := range []event{{payload: "1"}, {id: "a", payload: "1", version: -1}} {
		if got := ways["SQL"](t, pool, e); got != pgerrcode.InvalidParameterValue {
			t.Errorf("%+v: %s", e, got)
		}
	}

	release, err := archive.Hold(t.Context(), owner)
	if err != nil {
		t.Fatal(err)
	}
	var g errgroup.Group
	said := make(chan string, len(ways))
	for name, way := range ways {
		g.Go(func() error { said <- way(t, pool, event{id: name, payload: "1"}); return nil })
	}
	for waiting := 0; waiting < len(ways) && len(said) == 0 && err == nil; time.Sleep(10 * time.Millisecond) {
		err = owner.QueryRow(t.Context(), `select count(*) from pg_stat_activity
			where datname = current_database() and wait_event = 'advisory'`).Scan(&waiting)
	}
	if len(said) > 0 || err != nil {
		t.Errorf("one did not wait for the lock: %v", err)
	}
	release()
	_ = g.Wait()
	if got := ways["SQL"](t, pool, event{id: "c", payload: "1"}); got != "c 3 3 true" {
		t.Errorf("after %s and %s: %s", <-said, <-said, got)
	}
}

// TestAppend_Limits: the SQL function takes what an import takes.
func TestAppend_Limits(t *testing.T) {
	pool := pgtest.New(t)
	const deep = `(repeat('[', %d) || '1' || repeat(']', %[1]d))::jsonb`
	for i, c := range []struct{ arguments, code string }{
		{fmt.Sprintf(deep, 999), ""},
		{fmt.Sprintf(deep, 1000), pgerrcode.InvalidParameterValue},
		{"'1', p_metadados => jsonb_build_object('a', " + fmt.Sprintf(deep, 999) + ")", pgerrcode.InvalidParameterValue},
		{"to_jsonb(repeat('x', 32 << 20))", pgerrcode.InvalidParameterValue},
		{"'1', to_timestamp(1791981005120)", pgerrcode.InvalidParameterValue},
		{"'1', '1969-12-31Z'", pgerrcode.InvalidParameterValue},
		{"'1', '2200-12-31Z'", ""},
	} {
		_, err := pool.Exec(t.Context(), fmt.Sprintf("select evento_arquivado_acrescenta('%d', 't', 'P', %s)", i, c.arguments))
		if (err == nil) != (c.code == "") || !strings.Contains(fmt.Sprint(err), c.code) {
			t.Errorf("%s: %v", c.arguments, err)
		}
	}
}
