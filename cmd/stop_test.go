package cmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

func (s *site) wantDeliveries(want int) {
	s.t.Helper()
	if got := s.provider.Totals().Deliveries; int(got) != want {
		s.t.Errorf("%d deliveries, want %d", got, want)
	}
}

// never runs a command line, and checks that its output lacks a part.
func (s *site) never(line, part string) {
	s.t.Helper()
	if r := s.run(strings.Fields(line)...); strings.Contains(r.out+r.errout, part) {
		s.t.Errorf("%s says %q:\n%s%s", line, part, r.out, r.errout)
	}
}

func TestP20_StopAndLift(t *testing.T) {
	t.Parallel()
	heads := filepath.Join(t.TempDir(), "heads")
	s := newStorySite(t, ledger.Keep, "secret = \"env:TOKEN\"\n[audit]\nfile = \""+heads+"\"\n")
	s.archive(4)
	s.env = []string{"LANG=C"}
	s.answers("sweep", exitUsage, "TOKEN")
	s.answers("stop", exitDone, "Calls in flight finish")
	s.answers("stop", exitDone, "Stopped already: all kinds")
	s.answers("stop --kind typo", exitDone, "the known ones: "+notify)
	if r := s.want(exitDone, "stop", "--kind", notify, "--note", "a\x1b[2Jb"); strings.Contains(r.out, "\x1b") ||
		r.errout != "" {
		t.Errorf("%q %q", r.out, r.errout)
	}
	s.env = []string{"TOKEN=a-long-secret"}
	s.answers("doctor", exitError, "in force for all effects, by")
	s.answers("status --metrics", exitDone, `reprise_needs_person{kind="stopped"} 3`)
	s.answers("replay queue --id a --positions 1:4 --apply", exitDone, "")
	s.answers("run --once", exitPartial, "reprise lift --note WHY")
	s.answers("lift", exitUsage, "--note")
	s.answers("lift --kind= --note n", exitUsage, "--kind is empty")
	s.answers("lift --kind none --note n", exitRefused, "reprise lift --kind typo")
	s.answers("lift --note n", exitDone, "in force for kind "+notify)
	s.answers("lift --kind typo --note n --json", exitDone, `"Changed": true`)
	s.answers("run --once", exitPartial, "")
	s.wantDeliveries(0)
	s.answers("lift --kind "+notify+" --note mended", exitDone, "No emergency stop")
	s.waitUntil("all is sent", func() bool { return s.run("run", "--once").code == exitDone })
	s.wantDeliveries(4)
	s.answers("review log", exitDone, "")
	s.answers("review log --stops", exitDone, notify+" mended")
	s.answers("verify --chain", exitDone, "")
	s.answers("verify", exitDone, "")
	noted, err := os.ReadFile(heads)
	if n := strings.Count(string(noted), "\n"); err != nil || n != 6 {
		t.Errorf("%d heads are noted, want 6: %v", n, err)
	}
}

// TestP16_OneRule: the pass, the status, the report and the ping agree about a refused effect, and about its end.
func TestP16_OneRule(t *testing.T) {
	t.Parallel()
	var ping atomic.Value
	health := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a short one fails the comparison
		ping.Store(r.URL.Path + " " + string(body))
	}))
	t.Cleanup(health.Close)
	s := refusedSite(t, ledger.Keep, 2)
	s.configure("[commission]", "[health]\nping = \"env:PING\"\n[[schedule]]\nname = \"sweep\"\nspec = \"* * * * *\"\n"+
		"task = \"sweep\"\n[commission]")
	s.env = []string{"PING=" + health.URL + "/{schedule}"}
	agree := func(wantPing, wantReport string, want ...status.Kind) {
		t.Helper()
		s.exec(`update agenda_disparo set previsto_para = previsto_para - interval '1 minute'
			where previsto_para = (select max(previsto_para) from agenda_disparo)`) // the slot is due again
		s.finds(want, "run", "--once")
		s.finds(want, "status")
		s.answers("report a", exitDone, wantReport)
		if got := ping.Load(); got != wantPing {
			t.Errorf("ping %q, want %q", got, wantPing)
		}
	}
	agree("/sweep/fail needs a person: refused", "effects --outcome refused --replay a", status.Refused)
	s.answers("review discard --all --note n", exitDone, "discarded: 2")
	agree("/sweep ", "a: done")
}

// withRoles creates the roles, and returns the site as a member of one.
func (s *site) withRoles() func(role string) *site {
	prefix := dropRolesAfter(s.t, s.pool)
	s.want(exitDone, "roles", "--apply", "--prefix", prefix)
	return func(role string) *site {
		person := *s
		_, person.url = pgtest.Role(s.t, s.pool, `grant `+prefix+role+` to %s`)
		return &person
	}
}

func TestP14_Roles_Advice(t *testing.T) {
	t.Parallel()
	shop, source := outboxTable.create(t)
	s := newSite(t, ledger.Keep, source+"feed_live = true\n")
	as := s.withRoles()
	operator, reviewer := as("operator"), as("reviewer")
	s.exec(`insert into reprocessamento_checkpoint values ('ao-vivo', 1)`)
	s.exec(`insert into reprocessamento_particao (execucao_id, particao, ultima_posicao) values ('ao-vivo', 0, 0)`)
	s.exec(`insert into efeito_espera (execucao_id, posicao, chave, particao, tipo_efeito, motivo)
		values ('ao-vivo', 1, 'ev-1:x', 0, 'x', 'aguarda-decisao')`) // an operator may not give it up
	operator.answers("live forget comissao", exitError, "the role reviewer or consumer (grant reprise_reviewer")
	reviewer.answers("live forget comissao", exitDone, "")
	reviewer.answers("review log --stops", exitDone, "forget a live consumer")
	reviewer.answers("verify --chain", exitDone, "")
	as("viewer").answers("stop", exitError, "the role operator or reviewer")

	s.answers("source pull", exitDone, "")
	s.answers("four-eyes on apply", exitDone, "")
	_, err := shop.Exec(t.Context(), outboxTable.write, "order", 1)
	s.must(err)
	s.waitUntil("the row is pulled", func() bool { return operator.run("source", "pull").code != exitPartial })
	operator.answers("source pull", exitRefused, "leave this source to a runner")
	s.answers("status", exitDone, "")

	reviewer.answers("recover --snapshot", exitPartial, "")
	operator.answers("recover --backup 2026-10-14 --note n", exitError, "the role reviewer (")
	operator.answers("recover --nothing-lost --note n", exitError, "the role reviewer (")
	reviewer.answers("recover --backup 2026-10-14 --note n", exitDone, "no checkpoint")
}

func TestP1_Recover_FromTheBackup(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.archive(10) // a second apart, from noon
	s.answers("replay queue --id open --positions 1:2 --apply", exitDone, "")
	s.answers("recover --snapshot", exitPartial, "--backup")
	const backup = "recover --note n --backup 2026-10-14T13:00:09Z "
	for flags, said := range map[string]string{
		"--nothing-lost": "exclude each other", "--replayed 5:4": "earlier one first", "--replayed 5": "A:B",
		"--replayed 2026-10-14..": "FROM..TO", "--replayed 2026-10-14..2026-10-13": "FROM..TO",
		"--backup 2999-01-01": "has not come yet",
	} {
		s.answers(backup+flags, exitUsage, said)
	}
	s.answers("recover --note n --replayed 1:2", exitUsage, "needs --backup")
	s.answers(backup+"--replayed 4:4", exitPartial, "applies open replayed positions 4 to 4")
	s.answers(backup+"--snapshot --replayed 2026-10-14T12:00:06Z..2026-10-14T12:00:07Z", exitPartial, "cannot know")
	const doubted = `select string_agg(evento_id, ' ' order by evento_id) from efeito_aplicado where estado = 'incerto'`
	if got := s.text(doubted); got != "ev-1 ev-10 ev-2 ev-4 ev-6 ev-9" {
		t.Errorf("in doubt: %s", got)
	}
	s.answers("replay cancel open", exitDone, "")
	s.answers("replay queue --id all --positions 1:10 --apply", exitDone, "")
	s.answers("replay run all", exitPartial, "6 uncertain")
	s.wantDeliveries(4)
}
