package cmd

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
	"reprise.dev/reprise/schema/pgtest"
)

var (
	tableRows  = flag.Int("table-rows", 600, "rows that TestP18_Table_Killed writes; a multiple of 4 times the kills")
	tableKills = flag.Int("table-kills", 3, "runners that it kills meanwhile")
)

// sourceTable is a kind of table. Its write adds $2 events to the orders of writer $1.
type sourceTable struct{ table, cursor, write string }

const paidPayload = `'{"valorCentavos": 20000, "percentual": 5}'`

var (
	outboxTable = sourceTable{"outbox", "seq", `
		insert into outbox (aggregatetype, aggregateid) select $1::text, i % 100 from generate_series(1, $2::int) i`}
	messageDBTable = sourceTable{"message_store.messages", "global_position", `
		select write_message(gen_random_uuid()::varchar, $1::text || '-' || i % 100, 'pedido.pago', ` + paidPayload + `,
			'{"tenant": "north"}') from generate_series(1, $2::int) i`}
)

// create makes the table in a database of its own, and returns the configuration of source shop.
func (k sourceTable) create(t *testing.T) (*pgxpool.Pool, string) {
	t.Helper()
	sql := `create table outbox (seq bigserial primary key, id uuid default gen_random_uuid(), aggregatetype text,
		aggregateid text, type text default 'pedido.pago', payload jsonb default ` + paidPayload + `,
		created_at timestamptz default now())`
	if k == messageDBTable {
		sql = messageDBSQL(t)
	}
	url := pgtest.NewEmptyURL(t)
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		t.Fatal(err)
	}
	config.ConnConfig.RuntimeParams["search_path"] = "message_store, public"
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	if err == nil {
		t.Cleanup(pool.Close)
		_, err = pool.Exec(t.Context(), sql)
	}
	if err != nil {
		t.Fatal(err)
	}
	return pool, fmt.Sprintf("[sources.shop]\nurl = %q\ntable = %q\ncursor = %q\n", url, k.table, k.cursor)
}

// messageDBSQL returns Message DB's own scripts, without its role, which would belong to the whole server.
func messageDBSQL(t *testing.T) (sql string) {
	t.Helper()
	folder := os.Getenv("REPRISE_MESSAGE_DB")
	if folder == "" {
		t.Skip("left out: REPRISE_MESSAGE_DB does not name Message DB's folder database; scripts/test installs it")
	}
	for _, part := range []string{"schema", "tables", "types", "functions", "indexes"} {
		files, _ := filepath.Glob(filepath.Join(folder, part, "*.sql"))
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			sql += string(text) + ";\n"
		}
	}
	return sql
}

// TestP18_Table_Killed: writers commit late or roll back, while runners die before a commit, after one, or at any time.
func TestP18_Table_Killed(t *testing.T) {
	fullOnly(t, "kills")
	t.Parallel()
	for _, k := range []sourceTable{outboxTable, messageDBTable} {
		t.Run(k.cursor, func(t *testing.T) {
			t.Parallel()
			shop, config := k.create(t)
			s := newSite(t, ledger.Keep, config)
			for i := range *tableKills {
				step := []string{failpoint.BeforeCursor, failpoint.MidImport, ""}[i%3]
				s.env = []string{"REPRISE_FAILPOINT=" + step}
				runner := s.background("run")
				var writers errgroup.Group
				for _, name := range []string{"a", "b", "c", "d"} {
					writers.Go(func() error { return k.writeSome(t, shop, name, *tableRows / *tableKills / 4) })
				}
				if step == "" {
					time.Sleep(rand.N(time.Second))
					runner.signal(syscall.SIGKILL)
				}
				s.must(writers.Wait())
				if code := runner.wait(3 * time.Minute); code != -1 {
					t.Fatalf("exit %d\n%s", code, runner.errout)
				}
			}
			t.Logf("the killed runners archived %d", s.int("select count(*) from evento_arquivado"))
			s.waitUntil("their sessions end", func() bool { // the last claim may still be on its way
				return s.int(`select count(*) from pg_stat_activity where datname = current_database() and application_name like 'reprise%'`) == 0
			})
			s.env = nil
			s.want(exitDone, "source", "pull")
			const idsSQL = `select count(*) || ' ' || md5(string_agg(id::text, '' order by %s)) from %s`
			var want, got string
			s.must(shop.QueryRow(t.Context(), fmt.Sprintf(idsSQL, k.cursor, k.table)).Scan(&want))
			s.must(s.pool.QueryRow(t.Context(), fmt.Sprintf(idsSQL, "posicao", "evento_arquivado")).Scan(&got))
			if counted := s.int("select importados from fonte"); got != want || counted != *tableRows {
				t.Errorf("archived %s and counted %d, want %s", got, counted, want)
			}
			t.Log(s.want(exitDone, "source", "verify").out)
		})
	}
}

func (k sourceTable) writeSome(t *testing.T, shop *pgxpool.Pool, name string, left int) error {
	for left > 0 {
		each := min(left, 10)
		tx, err := shop.Begin(t.Context())
		if err != nil {
			return err
		}
		_, err = tx.Exec(t.Context(), k.write, name, each)
		time.Sleep(rand.N(30 * time.Millisecond))
		if err == nil && rand.N(10) > 0 {
			left -= each
			err = tx.Commit(t.Context())
		} else {
			_ = tx.Rollback(t.Context())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// TestP18_MessageDB_CheckedNight goes from an empty database to the finding of a nightly check, and its repair, by
// configuration alone. Another source fails meanwhile.
func TestP18_MessageDB_CheckedNight(t *testing.T) {
	t.Parallel()
	shop, config := messageDBTable.create(t)
	slot := time.Now().UTC().Add(-time.Hour)
	s := newSiteOn(t, pgtest.NewEmptyURL(t), ledger.Keep, config+fmt.Sprintf(`category = "order"
[sources.broken]
table = "absent"
cursor = "seq"
[handlers.mail]
events = ["pedido.pago"]
program = '{effects: [{kind: %q, content: {tenant: .metadata.tenant}}]}'
[[schedule]]
name = "nightly"
spec = "0 %d * * *"
task = "queue"
deadline = "6h"
id = "n-{day}"
`, notify, slot.Hour()))
	for _, category := range []string{"order", "order:command", "account", "order"} {
		_, err := shop.Exec(t.Context(), messageDBTable.write, category, 3)
		s.must(err)
	}
	day := slot.AddDate(0, 0, -1).Format(time.DateOnly)
	_, err := shop.Exec(t.Context(), "update messages set time = '"+day+" 12:00'")
	s.must(err)
	says := func(r result, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if !strings.Contains(r.out+r.errout, part) {
				t.Errorf("%q is not in\n%s%s", part, r.out, r.errout)
			}
		}
	}
	s.want(exitDone, "migrate")
	says(s.want(exitPartial, "run", "--once"), "12 read, 6 imported", "source broken cannot be pulled", "6 effects")
	says(s.want(exitDone, "status", "--metrics"), `source_up{source="broken"} 0`, `source_up{source="shop"} 1`)
	s.configure("[sources.broken]\ntable = \"absent\"\ncursor = \"seq\"\n", "")
	s.want(exitDone, "source", "forget", "broken", "--note", "never existed")
	s.want(exitDone, "replay", "approve", "n-"+day, "--id", "fix")
	s.want(exitDone, "run", "--once")
	if n := s.int(`select count(*) from efeito_aplicado where estado = 'concluido' and conteudo = '{"tenant": "north"}'`); n != 6 {
		t.Errorf("%d effects have the tenant", n)
	}
	says(s.want(exitDone, "status"), "All is well")
}
