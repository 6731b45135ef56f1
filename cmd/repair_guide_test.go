package cmd

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/failpoint"
)

// doubleTaxSQL has 120 accounts with a bill each. The first 50 have the tax twice, and support has credited
// the seventh.
const doubleTaxSQL = `
	create table accounts (id bigint primary key, phone text not null, balance bigint not null);
	create table bills (id bigserial primary key, account bigint references accounts, net bigint, tax bigint,
		total bigint, created_at timestamptz not null default now());
	insert into accounts select g, '+1555' || lpad(g::text, 4, '0'), 0 from generate_series(1, 120) g;
	insert into bills (account, net, tax, total, created_at)
	select g, 1000 + 10 * g, 100 + g, 1100 + 11 * g + case when g <= 50 then 100 + g else 0 end,
		'2026-10-14T08:00Z'::timestamptz + g * interval '5 minutes'
	from generate_series(1, 120) g;
	update accounts a set balance = total - case when a.id = 7 then 500 else 0 end from bills where account = a.id`

// textsSQL is the provider's export. Of the wrong bills, 25 texts were delivered, and two more were not.
const textsSQL = `
	select string_agg(concat_ws(',', phone, 'You owe ' || total,
		to_char(created_at at time zone 'UTC' + interval '4 s', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'),
		case when a.id in (26, 27) then 'undelivered' else 'delivered' end), E'\n' order by a.id)
	from bills join accounts a on a.id = account where a.id <= 27 or a.id > 50`

// guide is a team that follows the page about a repair.
type guide struct {
	*site
	page       string
	plan, send []string // the second command and the third

	mu    sync.Mutex
	texts []string // that the provider has received
	keys  map[string]int
}

func (g *guide) block(language string) string {
	return regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindStringSubmatch(g.page)[1]
}

func (g *guide) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var body struct{ To, Text string }
	if json.NewDecoder(r.Body).Decode(&body) == nil { // else its sender was killed
		g.mu.Lock()
		defer g.mu.Unlock()
		g.texts = append(g.texts, body.To+" "+body.Text)
		g.keys[r.Header.Get("Idempotency-Key")]++
	}
}

// followGuide runs the first command, and edits the configuration.
func followGuide(t *testing.T) *guide {
	t.Helper()
	page, err := os.ReadFile("manual/repair-events.md")
	g := &guide{site: repairSite(t, doubleTaxSQL), page: string(page), keys: map[string]int{}}
	g.must(err)
	provider := httptest.NewServer(g)
	t.Cleanup(provider.Close)
	export := filepath.Join(t.TempDir(), "messages.csv")
	lines := "To,Body,SentDate,Status\n" + g.text(textsSQL) + "\n"
	g.must(os.WriteFile(export, []byte(lines), 0o600))
	commands := strings.Split(strings.TrimSpace(strings.ReplaceAll(g.block("sh"), "messages.csv", export)), "\n")
	if len(commands) != 3 || !strings.HasPrefix(lines, g.block("csv")) {
		t.Fatalf("the guide has the commands %q, and the export %s", commands, g.block("csv"))
	}
	g.want(exitDone, strings.Fields(commands[0])[1:]...)
	g.plan, g.send = strings.Fields(commands[1])[1:], strings.Fields(commands[2])[1:]
	written, _, _ := strings.Cut(g.configText(), "[handlers.bills]")
	secret := filepath.Join(t.TempDir(), "secret")
	g.must(os.WriteFile(secret, []byte("Bearer secret"), 0o600))
	g.must(os.WriteFile(g.config, []byte(written+g.block("toml")), 0o600))
	g.configure("https://sms.example.com", provider.URL, "env:SMS_AUTHORIZATION", "file:"+secret)
	return g
}

// wantRepaired judges by the balances, and by what the provider has received.
func (g *guide) wantRepaired() {
	g.t.Helper()
	g.wantText(`select string_agg(a.id || ':' || balance - net - tax, ' ')
		from public.accounts a join public.bills on account = a.id where balance <> net + tax`, "7:-500")
	g.wantTexts()
}

func (g *guide) wantTexts() {
	g.t.Helper()
	var want []string
	for id := 1; id <= 50; id++ {
		prefix := map[bool]string{true: "Correction: "}[id <= 25]
		want = append(want, fmt.Sprintf("+1555%04d %sYou owe %d", id, prefix, 1100+11*id))
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if slices.Sort(g.texts); !slices.Equal(g.texts, want) {
		g.t.Errorf("the provider has received %d texts: %q", len(g.texts), g.texts)
	}
}

func TestP1_RepairGuide(t *testing.T) {
	t.Parallel()
	g := followGuide(t)
	if lines := strings.Count(g.configText(), "\n"); lines > 40 {
		t.Errorf("%d lines of configuration", lines)
	}
	plan := g.want(exitDone, g.plan...).out
	for line := range strings.Lines(g.block("text")) {
		if !strings.Contains(plan, strings.TrimSpace(line)) {
			t.Errorf("the plan lacks %q:\n%s", line, plan)
		}
	}
	if !strings.Contains(plan, `"text":"Correction: You owe 1111"`) {
		t.Errorf("the plan does not show a correction as it leaves:\n%s", plan)
	}
	if len(g.texts) > 0 || g.int(`select count(*) from reprise.efeito_aplicado where tipo_efeito <> 'sms'`) > 0 {
		t.Error("the plan has sent something")
	}
	sent := g.want(exitDone, g.send...).out
	wantPhrases(t, sent, "The repair is complete")
	wantAtMostLines(t, sent[strings.Index(sent, "== Plan"):], 25)
	g.wantRepaired()
	g.prints("nothing to write or send", exitDone, g.send...)
	g.wantRepaired()
}

// TestP1_P8_RepairGuide_Killed kills the last command, and repeats it. A person decides by what the provider counted.
func TestP1_P8_RepairGuide_Killed(t *testing.T) {
	t.Parallel()
	for _, step := range []string{
		failpoint.MidImport, failpoint.BeforeCursor, failpoint.MidSeed, failpoint.AfterPlan, failpoint.AfterPlan + ":2",
		failpoint.BeforeCheckpoint, failpoint.AfterCheckpoint + ":6", failpoint.BeforeReserve,
		failpoint.BeforeReserve + ":5", failpoint.AfterReserve, failpoint.AfterReserve + ":30", failpoint.RequestWritten,
		failpoint.RequestWritten + ":30", failpoint.AfterCall, failpoint.AfterCall + ":30", failpoint.AfterRecord,
		failpoint.AfterRecord + ":30", failpoint.BeforeConclude, failpoint.BeforeConclude + ":2",
	} {
		t.Run(step, func(t *testing.T) {
			matrixCase(t, step == failpoint.AfterCall+":30" || step == failpoint.MidSeed)
			g := followGuide(t)
			g.env = []string{"REPRISE_FAILPOINT=" + step}
			g.want(-1, g.send...)
			g.env = nil
			own, err := schema.Open(t.Context(), g.url, schema.Options{Schema: schema.UsualOwnSchema})
			g.must(err)
			defer own.Close()
			g.pool = own
			for range 6 { // minutes, beyond the default sweep age
				g.age()
			}
			if g.run(g.send...).code != exitDone {
				for _, key := range column(t, own, `select chave from efeito_aplicado where estado = 'incerto'`) {
					if strings.Contains(key, "tax-refund") {
						t.Errorf("%s is uncertain", key)
					}
					g.mu.Lock()
					verdict := []string{"resend", "confirm"}[g.keys[key]]
					g.mu.Unlock()
					g.want(exitDone, "review", "decide", key, verdict, "--note", "counted", "--force")
				}
				g.want(exitDone, g.send...)
			}
			g.wantRepaired()
		})
	}
}

// TestRepair_LostCanary: a kill between the limit and the ledger does not leave the repair at a canary without answers.
func TestRepair_LostCanary(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.killedAt(failpoint.AfterCall, "--nothing-sent", "--yes", "--canary", "1")
	s.repairs(exitDone, "", "--nothing-sent", "--yes", "--canary", "1")
	s.wantText(balancesSQL, rightBalances)
}

func TestRepair_CanaryTriesEachProvider(t *testing.T) {
	t.Parallel()
	g := followGuide(t)
	type report struct{ Answers []struct{ Key string } }
	answers := decode[report](t, g.want(exitDone, append(g.send, "--canary", "2", "--json")...).out).Answers
	if len(answers) != 2 || strings.Count(fmt.Sprint(answers), ":tax-refund") != 1 {
		t.Errorf("the canary has %v, want a statement and a text", answers)
	}
	g.wantRepaired()
}

// TestRepair_QueryReadsWhatItChanges: the canary shows it, and the payload still has what the effects need.
func TestRepair_QueryReadsWhatItChanges(t *testing.T) {
	t.Parallel()
	g := followGuide(t)
	const archived = "e, jsonb_populate_record(null::bills, e.payload) b"
	const current = "e join bills b on b.id = (e.payload->>'id')::bigint"
	g.configure(archived, current, "update accounts set balance = balance", "update bills set total = total")
	g.prints("no longer returns bills-", exitPartial, append(g.send, "--canary", "6")...)
	g.configure(current, archived)
	g.prints("This plan replaces", exitPartial, g.send...)
	g.want(exitDone, g.send...)
	g.wantText(`select count(*)::text from bills where total <> net + tax`, "0")
	g.wantTexts()
}

func TestRepair_NoEffects(t *testing.T) {
	t.Parallel()
	s := repairSite(t, doubleTaxSQL)
	s.want(exitDone, "init", "--repair", "--table", "bills")
	s.repairs(exitUsage, "no-effects", "--nothing-sent", "--yes")
	s.configure("where false", "where true")
	s.prints("120 effects are suppressed", exitUsage, repairArgs("--nothing-sent", "--yes")...)
}
