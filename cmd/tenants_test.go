package cmd

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"pgregory.net/rapid"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// hooksSQL gives each of four customers six webhooks. The ids of the rows are not in the sequence of their times.
const hooksSQL = `
	create table endpoints as select g as id, 'URL/' || g || '?t=tok3n' || g as url,
		'whsec_' || encode(convert_to('key-of-customer-' || g, 'UTF8'), 'base64') as secret from generate_series(1, 4) g;
	create table deliveries as select (7 - n) * 10 + id as id, id as endpoint, json_build_object('n', n) as payload,
		'lost' as status, n * 10 + id as created_at from endpoints, generate_series(1, 6) n;
	create index by_time on deliveries (created_at, id)`

const allHooks = "1 2 3 4 5 6"

// hookShop has the manual's file for webhooks, and customers who verify each request with the library of the standard.
type hookShop struct {
	*couponShop
	receivers *receivers
}

type receivers struct {
	lock sync.Mutex
	got  map[string][]string
	// statuses has the answers to a customer, as "2", or to one of its webhooks, as "2:3". Each of a list is given once,
	// and the last one for good. A 500 comes after the webhook was taken.
	statuses map[string][]int
	before   func(customer string)
}

func (r *receivers) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	customer := request.URL.Path[1:]
	body, _ := io.ReadAll(request.Body)
	verifier, _ := webhooks.NewWebhookRaw([]byte("key-of-customer-" + customer))
	var payload struct{ N json.Number }
	if verifier.Verify(body, request.Header) != nil || json.Unmarshal(body, &payload) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	r.before(customer)
	r.lock.Lock()
	defer r.lock.Unlock()
	status := http.StatusOK
	for _, name := range []string{customer, customer + ":" + string(payload.N)} {
		if planned := r.statuses[name]; planned != nil {
			status = planned[0]
			r.statuses[name] = planned[min(1, len(planned)-1):]
		}
	}
	if status == http.StatusOK || status == http.StatusInternalServerError {
		r.got[customer] = append(r.got[customer], string(payload.N))
	}
	w.WriteHeader(status)
	if status != http.StatusOK {
		fmt.Fprintf(w, `{"message": "no hook at %s", "token": %q}`, request.URL, request.FormValue("t"))
	}
}

func (r *receivers) answer(name string, statuses ...int) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.statuses[name] = statuses
}

func (r *receivers) of(customer int) string {
	r.lock.Lock()
	defer r.lock.Unlock()
	return strings.Join(r.got[strconv.Itoa(customer)], " ")
}

func newHookShop(t *testing.T, edits ...string) hookShop {
	t.Helper()
	t.Parallel()
	return hookShopOn(newStorySite(t, ledger.Keep, ""), edits...)
}

func hookShopOn(on *site, edits ...string) hookShop {
	s := hookShop{
		couponShopOn(on), &receivers{got: map[string][]string{}, statuses: map[string][]int{}, before: func(string) {}},
	}
	server := httptest.NewServer(s.receivers)
	s.t.Cleanup(server.Close)
	s.exec(strings.ReplaceAll(hooksSQL, "URL", server.URL))
	s.write(blocksOf(textOfFile(s.t, "manual/tenants.md"), "toml")[0] + "\nallow_hosts = ['127.0.0.1']\n")
	s.edit(edits...)
	return s
}

func (s hookShop) wantHooks(byCustomer ...string) {
	s.t.Helper()
	for i, want := range byCustomer {
		if got := s.receivers.of(i + 1); got != want {
			s.t.Errorf("customer %d has got %q, want %q", i+1, got, want)
		}
	}
}

// spreadsRows puts rows without a step between the webhooks, so that a chunk has only some of those.
func (s hookShop) spreadsRows(hooksInChunk int) {
	s.env = append(s.env, "REPRISE_RUN_CHUNK=100")
	s.exec(fmt.Sprintf(`insert into deliveries select id + 100 * g, null, '{}', status, created_at
		from deliveries, generate_series(1, 100 / %d - 1) g`, hooksInChunk))
	s.edit("select id,", "select id, id < 100 as is_hook,", "allow_hosts", "when = 'is_hook'\nallow_hosts")
	s.exec(`cluster deliveries using by_time`)
}

// takesDown gives a customer a port on which nothing listens.
func (s hookShop) takesDown(customer int) {
	s.exec(fmt.Sprintf(`update endpoints set url = 'http://127.0.0.1:1/down' where id = %d`, customer))
}

func TestP1_Tenants_AScriptSendsAllThatCanLeave(t *testing.T) {
	s := newHookShop(t)
	s.takesDown(1)
	s.receivers.answer("2", http.StatusGone)
	printed := s.want(exitDone, s.args()...).out
	wantPhrases(t, printed, "deliver  127.0.0.1:1 ", "body.n = 1")
	printed += s.want(exitPartial, s.args("--yes")...).out
	s.wantHooks("", "", allHooks, allHooks)
	wantPhrases(t, printed, "1 not sent, connection refused", "6 refused, 410 no hook at", "2 other tenants have nothing open",
		"reprise review discard --all --waiting --kind coupon.deliver --tenant 1 --note TEXT")
	printed += s.exportedRows()
	wantPhrases(t, printed, `"deliver tenant","deliver reason"`, `"2","answer 410: no hook at`, `"1","not sent: connection refused"`)
	printed += strings.Join(column(t, s.pool, `select e::text from efeito_aplicado e union all
		select o::text from efeito_ocorrencia o union all select r::text from reparo r`), "\n")
	if strings.Contains(printed, "tok3n") || strings.Contains(printed, "a2V5LW9m") {
		t.Errorf("a credential is printed or stored:\n%s", printed)
	}

	s.prints("refused effects selected: 0", exitDone, "review", "resend", "--all", "--tenant", "3", "--dry-run")
	s.prints("waiting effects selected: 0", exitDone, "review", "discard", "--all", "--waiting", "--tenant", "2", "--dry-run")
	s.review("discard", "--all", "--waiting", "--kind", "coupon.deliver", "--tenant", "1")
	s.receivers.answer("2", http.StatusOK)
	s.review("resend", "--all", "--tenant", "2")
	s.repairs(exitDone, "", "--yes")
	s.wantHooks("", allHooks, allHooks, allHooks)
	s.want(exitDone, "status")
}

func TestP34_Tenants_ATerminalAsksOnceForEachAnswer(t *testing.T) {
	s := newHookShop(t, "allow_hosts", "breaker_after = 2\nallow_hosts")
	s.takesDown(1)
	s.receivers.answer("4", http.StatusGone)
	s.receivers.answer("3:2", http.StatusTooManyRequests)
	sitting := s.atTerminal(0, s.args()...).answers("canary of 3", "y", "tenant 1: not sent, connection refused", "y",
		"4 refused, 410", "drop all", "Note", "", "connection refused (tenant 1", "give up", "Note", "")
	sitting.asks("answered 429")
	s.receivers.answer("3:2", http.StatusOK)
	sitting.types("wait")
	sitting.ends(exitDone)
	s.wantHooks("", allHooks, allHooks, "")
}

// The chunks are small, so that the rows behind a failed one come from the queue and from later chunks.
func TestP29_Tenants_WhatHoldsASequence(t *testing.T) {
	t.Parallel()
	for key, want := range map[string][]string{
		`tenant = "endpoint"`:   {allHooks, "1 2", "1 3 4 5 6", allHooks},
		`sequence = "endpoint"`: {allHooks, "1 2", "1", allHooks},
		`concurrency = 1`:       {"1 2", "1 2", "1", "1"},
	} {
		t.Run(key, func(t *testing.T) {
			s := newHookShop(t, `tenant = "endpoint"`, key)
			s.spreadsRows(5)
			s.receivers.answer("1:2", http.StatusTooManyRequests, http.StatusOK)
			s.receivers.answer("2:2", http.StatusInternalServerError)
			s.receivers.answer("3:2", http.StatusGone, http.StatusOK)
			s.want(exitPartial, s.args("--yes")...)
			s.wantHooks(want...)
			if again := s.want(exitPartial, s.args("--yes")...).out; strings.Contains(again, "to go") {
				t.Errorf("held rows are planned as work:\n%s", again)
			}
			s.wantHooks(want...)
			s.review("decide", keyOfStep(52, "deliver"), "confirm", "--force")
			s.want(exitPartial, s.args("--yes")...)
			s.review("discard", keyOfStep(53, "deliver"))
			s.repairs(exitDone, "", "--yes")
			s.wantHooks(allHooks, allHooks, "1 3 4 5 6", allHooks)
		})
	}
}

func TestP29_Tenants_AnEditLiftsNoSequenceUnasked(t *testing.T) {
	s := newHookShop(t)
	s.receivers.answer("2:2", http.StatusInternalServerError)
	s.prints("sequence  one for each endpoint", exitPartial, s.args("--yes")...)
	s.edit(`tenant = "endpoint"`, "")
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "doubt:late-row", `none; "order by" keeps one only`)
	s.wantHooks(allHooks, "1 2")
}

func TestP29_Tenants_AnEditPassesNoRefusedRowUnasked(t *testing.T) {
	s := newHookShop(t, "tenant =", "sequence = 'endpoint'\ntenant =")
	s.receivers.answer("2:2", http.StatusGone)
	s.want(exitPartial, s.args("--yes")...)
	s.edit("sequence = 'endpoint'", "")
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "doubt:late-row")
	s.wantHooks(allHooks, "1")
}

// A customer answers its first webhook only when the others have got all theirs, which stand in later chunks.
func TestP20_Tenants_OneThatHangsHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	for name, orderBy := range map[string]string{"in sequence": " order by created_at", "in any sequence": ""} {
		t.Run(name, func(t *testing.T) {
			s := newHookShop(t, " order by created_at", orderBy, "allow_hosts", "timeout = '2m'\nconcurrency = 4\nallow_hosts")
			s.spreadsRows(4)
			s.env = append(s.env, "REPRISE_LEDGER_SWEEP_AGE=10m")
			var others atomic.Int64
			haveAll, end := context.WithCancel(t.Context())
			defer end()
			s.receivers.before = func(customer string) {
				if customer == "1" {
					<-haveAll.Done()
				} else if others.Add(1) == 3*6 {
					end()
				}
			}
			s.repairs(exitDone, "", "--yes", "--canary", "0")
			if got := s.receivers.of(1); len(got) != len(allHooks) || (orderBy != "" && got != allHooks) {
				t.Errorf("the slow customer has got %q", got)
			}
		})
	}
}

// One account has two conversations, and the answer about one of them must not give up the other.
func TestP34_Tenants_ARowWaitsBehindItsOwnSequence(t *testing.T) {
	s := newHookShop(t, "select id,", "select id, 'a' as account,", `tenant = "endpoint"`, "tenant = 'account'\nsequence = 'endpoint'")
	s.receivers.answer("1:2", http.StatusGone)
	s.receivers.answer("2:3", http.StatusInternalServerError)
	s.receivers.answer("3:5", http.StatusNotFound, http.StatusOK)
	printed := s.want(exitPartial, s.args("--yes")...).out
	wantPhrases(t, printed, "row 51); 4 more wait", "row 42); 3 more wait", "row 23); 1 more waits")
	if strings.Contains(printed, "--tenant") {
		t.Errorf("a command selects all sequences:\n%s", printed)
	}
	s.atTerminal(0, s.args()...).answers("410", "drop all", "Note", "", "404", "resend", "Note", "",
		"500", "drop all", "Note", "", "Carry this out", "y").ends(exitDone)
	s.wantHooks("1", "1 2 3", allHooks, allHooks)
}

func TestTenants_ARevokedTokenRefusesOnlyItsRows(t *testing.T) {
	s := newCouponShop(t, "request = '{body: \"\\(.content.id)", `recipient = "select 'token-' || @email::text as token"
		request = '{headers: {Authorization: recipient.token}, body: "\(.content.id)`)
	s.answer("1:10", http.StatusUnauthorized)
	s.answer("2:20", http.StatusUnauthorized)
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "2 refused, 401", "tenant k1", `"Authorization":"…"`)
	s.wantGot("/mail", "k2:70 k3:110 k4:150")
}

func TestTenants_AnUntrustedURLIsRefused(t *testing.T) {
	s := newHookShop(t, "allow_hosts = ['127.0.0.1']", "")
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "24 rows will be refused", "allow_hosts", "nothing was sent")
	s.edit("signing_keys", "allow_hosts = ['127.0.0.1']\nsigning_keys")
	s.exec(`update endpoints set url = replace(url, '127.0.0.1', 'localhost') where id = 1`)
	s.repairs(exitDone, "")
	s.prints("6 refused, URL is not public", exitPartial, s.args("--yes")...)
	s.wantHooks("", allHooks, allHooks, allHooks)
}

func TestTenants_MistakesInTheFile(t *testing.T) {
	s := newHookShop(t)
	right := textOfFile(t, s.path)
	for want, edits := range map[string][]string{
		`line 5: there is no "customer"`: {`tenant = "endpoint"`, `tenant = "customer"`},
		`end rows with "order by"`:       {"tenant =", "sequence =", " order by created_at", ""},
		"without a dot":                  {".content.payload", ".recipient.url"},
		"a query must find the row":      {"recipient = ", "# "},
	} {
		s.write(right)
		s.edit(edits...)
		s.prints(want, exitUsage, s.args()...)
	}
}

var (
	drawnHooks      = flag.Int("hooks.cases", 2, "number of drawn repairs with tenants")
	firstDrawnHooks = flag.Int("hooks.from", 0, "seed of the first one")
)

// TestP1_Tenants_Drawn draws the customers' answers, the size of a chunk and a kill. A person decides by what has arrived.
func TestP1_Tenants_Drawn(t *testing.T) {
	t.Parallel()
	histories := rapid.Custom(func(t *rapid.T) hookHistory {
		webhook := rapid.StringMatching(`[1-4]:[1-6]`)
		points := []string{failpoint.AfterReserve, failpoint.AfterCall, failpoint.BeforeCheckpoint}
		return hookHistory{
			Statuses: rapid.MapOfN(webhook, rapid.SampledFrom([]int{410, 429, 500, 503}), 2, 6).Draw(t, "statuses"),
			Chunk:    rapid.IntRange(2, 30).Draw(t, "chunk"),
			Kill:     fmt.Sprint(rapid.SampledFrom(points).Draw(t, "point"), ":", rapid.IntRange(1, 20).Draw(t, "time")),
		}
	})
	for seed := *firstDrawnHooks; seed < *firstDrawnHooks+*drawnHooks; seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			playHooks(t, histories.Example(seed))
		})
	}
}

// The killed apply has passed the uncertain row, and goes on after a person has asked for its resend.
func TestP29_Tenants_AResendLeavesBeforeTheRestOfAKilledApply(t *testing.T) {
	t.Parallel()
	for name, webhook := range map[string]string{"later rows are unread": "4:2", "later rows are in the queue": "4:1"} {
		t.Run(name, func(t *testing.T) {
			statuses := map[string]int{webhook: http.StatusServiceUnavailable}
			playHooks(t, hookHistory{Statuses: statuses, Chunk: 4, Kill: failpoint.AfterCall + ":13"})
		})
	}
}

// hookHistory has the first answers to some webhooks, the number of webhooks in a chunk, and a failpoint.
type hookHistory struct {
	Statuses map[string]int
	Chunk    int
	Kill     string
}

func playHooks(t *testing.T, drawn hookHistory) {
	t.Logf("%+v", drawn)
	s := newHookShop(t, "tenant =", "sequence = 'endpoint'\ntenant =")
	for webhook, status := range drawn.Statuses {
		s.receivers.answer(webhook, status, http.StatusOK)
	}
	s.spreadsRows(drawn.Chunk)
	s.env = append(s.env, "REPRISE_FAILPOINT="+drawn.Kill)
	for round := 0; s.run(s.args("--yes")...).code != exitDone; round++ {
		if round > 2*len(drawn.Statuses)+3 {
			t.Fatalf("the repair does not end:\n%+v", s.run(s.args("--yes")...))
		}
		s.env = slices.DeleteFunc(s.env, func(pair string) bool { return strings.HasPrefix(pair, "REPRISE_FAILPOINT") })
		s.age()
		s.decideByReceivers()
	}
	s.wantHooks(allHooks, allHooks, allHooks, allHooks)
}

func (s hookShop) decideByReceivers() {
	const openSQL = `
		select concat_ws(' ', chave, conteudo ->> 'endpoint', conteudo #>> '{payload,n}') from efeito_aplicado
		where estado = 'incerto' or desfecho = 'recusado'`
	for _, open := range column(s.t, s.pool, openSQL) {
		words := strings.Fields(open)
		customer, _ := strconv.Atoi(words[1])
		verdict := "resend"
		if strings.Contains(s.receivers.of(customer), words[2]) {
			verdict = "confirm"
		}
		s.review("decide", words[0], verdict, "--force")
	}
}

func TestP1_Tenants_OfAHandler(t *testing.T) {
	s := newHookShop(t)
	s.receivers.answer("2", http.StatusGone)
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select created_at, 'ev-' || id, 'booked', 'b' || endpoint, payload['n']::int, payload, '2026-10-14'
		from (select id, endpoint, created_at, payload::jsonb || jsonb_build_object('endpoint', endpoint) as payload
			from deliveries) delivery`)
	s.must(os.WriteFile(s.config, []byte(`
		[handlers.hooks]
		events = ["booked"]
		program = '{effects: [{kind: "hook", content: .payload}]}'
		[effects.hook]
		mode = "apply"
		when = "always"
		provider = "customers"
		tenant = "endpoint"
		recipient = "select url, secret from endpoints where id = @endpoint"
		[providers.customers]
		url = "recipient:url"
		signing_keys = ["recipient:secret"]
		allow_hosts = ["127.0.0.1"]`), 0o600))
	s.takesDown(1)
	printed := s.want(exitPartial, "repair", "--handler", "hooks", "--from", "2026-10-13", "--to", "2026-10-15", "--nothing-sent", "--yes").out
	wantPhrases(t, strings.Join(strings.Fields(printed), " "), "hook 2 6 answer 410", "hook 1 1 not sent 5")
	s.wantHooks("", "", allHooks, allHooks)
	s.prints("refused effects selected: 6", exitDone, "review", "resend", "--all", "--tenant", "2", "--dry-run")
}

func TestP34_RepairFile_KeepsTheExactReason(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]",
		`answer = '(.body.id[3:] | tonumber) as $row | {(["refused", "uncertain"][$row / 5 | floor]): "host \(410 + $row % 2)"}'`)
	wantPhrases(t, s.want(exitPartial, s.args("--yes", "--canary", "0")...).out,
		"2 refused, said no: host 410", "2 refused, said no: host 411", "2 uncertain, pending: host 410", "--answer 'host 411'")
	s.prints("selected: 2", exitDone, "review", "discard", "--all", "--answer", "host 410", "--dry-run")
	s.prints("selected: 2", exitDone, "review", "decide", "resend", "--reason", "pending", "--answer", "host 411", "--force", "--dry-run")
}
