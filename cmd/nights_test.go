package cmd

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/seedsql"
)

// month is a site that a nightly cron serves, beside a live consumer that knows nothing of Reprise. A day passes by
// moving all that the database has stored into the past.
type month struct {
	*site
	noon               time.Time // of yesterday, in a zone where it is now about four in the morning
	folder             string    // of reports
	pings              sync.Map  // the newest, by schedule
	archived, consumed int
	checkpoint         bool // the consumer keeps one
}

const ordersADay = 12

func newMonth(t *testing.T) *month {
	t.Helper()
	name := fmt.Sprintf("Etc/GMT%+d", (time.Now().UTC().Hour()+8)%24-12)
	zone, err := time.LoadLocation(name)
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now().In(zone)
	m := &month{noon: time.Date(now.Year(), now.Month(), now.Day()-1, 12, 0, 0, 0, zone), folder: t.TempDir()}
	health := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		schedule, signal, _ := strings.Cut(r.URL.Path[1:], "/")
		m.pings.Store(schedule, signal)
	}))
	t.Cleanup(health.Close)
	m.site = newStorySite(t, ledger.Keep, fmt.Sprintf(`
[status]
archive_age = "30h"
[health]
ping = "env:PING"
[report]
folder = %[2]q
replays = "attention"
[[schedule]]
name = "sweep"
spec = "*/5 * * * *"
task = "sweep"
[[schedule]]
name = "morning"
spec = "0 3 * * *"
zone = %[1]q
task = "report"
deadline = "3h"
[[schedule]]
name = "nightly"
spec = "30 2 * * *"
zone = %[1]q
task = "queue"
deadline = "3h"
id = "n0-{day}"
keep = 5
`, name, m.folder))
	m.env = []string{"PING=" + health.URL + "/{schedule}"}
	return m
}

// nextDay takes two steps, because a slot must not take the key of one that has yet to move.
func (m *month) nextDay() {
	m.exec(`do $$ declare t record; step interval; begin
		set local session_replication_role = replica;
		foreach step in array array[interval '10000 hours', interval '-9976 hours'] loop
			for t in select attrelid::regclass as name, string_agg(format('%1$I = %1$I - $1', attname), ',') as sets
				from pg_attribute join pg_stat_user_tables on relid = attrelid
				where atttypid = 'timestamptz'::regtype and relname <> 'efeito_revisao' group by 1
			loop
				execute format('update %s set %s', t.name, t.sets) using step;
			end loop;
			update passada set inicios = array(select i - step from unnest(inicios) i);
		end loop; end $$`)
}

// sell archives yesterday's orders.
func (m *month) sell() {
	m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select g, 'ev-' || g, 'pedido.pago', 'P-' || g, 1, '{"valorCentavos":10000,"percentual":5}', $3
		from generate_series($1::int, $2::int) g`, m.archived+1, m.archived+ordersADay, m.noon)
	m.archived += ordersADay
}

// consume lets the consumer catch up. With the bug it computes a tenth, and notifies every second seller.
func (m *month) consume(bug bool) {
	gateway := func(ctx context.Context, key string, body []byte) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, m.provider.URL+"/notify",
			bytes.NewReader(body))
		m.must(err)
		request.Header.Set("Idempotency-Key", key)
		answer, err := http.DefaultClient.Do(request)
		m.must(err)
		return answer.Body.Close()
	}
	for m.consumed < m.archived {
		m.consumed++
		c, percent := seedsql.Consumer{Pool: m.pool, Gateway: gateway, Execution: seedsql.Live}, 5.0
		if bug {
			percent /= 10
		}
		if !bug || m.consumed%2 == 0 {
			c.Policy = seedsql.Policy{notify: {Mode: seedsql.Apply, OnFailure: seedsql.Keep}}
		}
		m.must(c.Apply(m.t.Context(), seedsql.Event{
			ID: fmt.Sprint("ev-", m.consumed), Type: seedsql.OrderPaid, Order: fmt.Sprint("P-", m.consumed), Version: 1,
			Payload: fmt.Appendf(nil, `{"valorCentavos":10000,"percentual":%g}`, percent),
		}))
	}
	if m.checkpoint {
		m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo', $1)
			on conflict (execucao_id) do update set ultima_posicao = $1, atualizado_em = now()`, m.consumed)
	}
}

// finds runs a command, and compares its exit code and the kinds of its findings.
func (s *site) finds(want []status.Kind, args ...string) []status.Finding {
	s.t.Helper()
	code := exitDone
	if len(want) > 0 {
		code = exitPartial
	}
	needs := decode[struct{ Needs []status.Finding }](s.t, s.want(code, append(args, "--json")...).out).Needs
	var got []status.Kind
	for _, f := range needs {
		got = append(got, f.Kind)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		s.t.Fatalf("%s: %+v, want %v", args, needs, want)
	}
	return needs
}

// pass runs the pass of a night. Its exit code, the status, the report and the ping have to tell the same.
func (m *month) pass(want ...status.Kind) []status.Finding {
	m.t.Helper()
	m.pings.Clear()
	m.finds(want, "run", "--once")
	reports, _ := filepath.Glob(filepath.Join(m.folder, "night-*.html"))
	if len(reports) != 1 {
		m.t.Fatalf("reports of the night: %v", reports)
	}
	page, err := os.ReadFile(reports[0])
	m.must(err)
	m.must(os.Remove(reports[0]))
	if well := bytes.Contains(bytes.ToLower(page), []byte("all is well")); well != (len(want) == 0) {
		m.t.Fatalf("want %v, and the report says\n%s", want, page)
	}
	if signal, heard := m.pings.Load("nightly"); !heard ||
		signal != map[bool]string{true: "fail"}[len(want) > 0] {
		m.t.Fatalf("want %v, and the ping is %q", want, signal)
	}
	return m.finds(want, "status")
}

// TestP16_ThirtyNights: with one pass a night, each incident is reported on its night, and no other night raises
// anything.
func TestP16_ThirtyNights(t *testing.T) {
	pgtest.SkipIfSampled(t, "TestP16_Months")
	t.Parallel()
	m := newMonth(t)
	for night := 1; night <= 30; night++ {
		t.Log("night", night)
		m.configure(fmt.Sprintf(`"n%d-`, night-1), fmt.Sprintf(`"n%d-`, night)) // the date never changes
		check := fmt.Sprintf("n%d-%s", night, m.noon.Format(time.DateOnly))
		m.checkpoint = night > 15
		switch night {
		case 7: // the consumer is dead, and keeps no checkpoint
			m.sell()
			m.pass(status.Check, status.LiveLag)
		case 14: // the bug
			m.sell()
			m.consume(true)
			if f := m.pass(status.Check)[0]; f.Subject != check {
				t.Errorf("%+v", f)
			}
			if m.int(`select count(*) from verificacao where achado @> '{"Missing":6,"Wrong":12}'`) != 1 {
				t.Error("no verdict has 6 missing effects and 12 wrong orders")
			}
			_, err := os.Stat(filepath.Join(m.folder, check+".html"))
			m.must(err)
			m.want(exitDone, "replay", "approve", check)
		case 18: // the consumer is dead, and its checkpoint has stood for longer than lag is excused
			m.sell()
			needs := m.pass(status.Check, status.LiveLag)
			if f := needs[0]; f.Count != ordersADay || !f.Since.Equal(m.noon) {
				t.Errorf("%+v", f)
			}
			if f := needs[1]; f.Subject != check || f.Count != 2*ordersADay {
				t.Errorf("each order lacks its state and its effect: %+v", f)
			}
		case 22: // nothing reaches the archive
			m.pass(status.Archive, status.Check)
			m.want(exitDone, "replay", "acknowledge", check, "--note", "the shop was down")
		case 26: // cron does not start the pass
			m.sell()
			m.consume(false)
			m.exec(`update passada set inicios[1] = inicios[1] - interval '2 hours'`) // by the morning
			m.finds([]status.Kind{status.Pass}, "status")
			if out := m.want(exitDone, "status", "--metrics").out; !strings.Contains(out, `{kind="pass"} 1`) {
				t.Error(out)
			}
		default:
			m.sell()
			m.consume(false)
			m.pass()
		}
		m.nextDay()
	}
	for sql, want := range map[string]int{
		`select count(distinct dia) from verificacao`:                     30,
		`select count(*) from agenda_disparo where estado <> 'concluido'`: 0,
		`select count(*) from comissao where valor_centavos = 500`:        m.archived,
		`select count(*) from reprocessamento where modo = 'simular'`:     5 + 1, // and the approved one
	} {
		if got := m.int(sql); got != want {
			t.Errorf("%s: %d, want %d", sql, got, want)
		}
	}
	for i := 1; i <= m.archived; i++ {
		if n := m.provider.Delivered(effectKey(i)); n != 1 {
			t.Errorf("%s was delivered %d times", effectKey(i), n)
		}
	}
}
