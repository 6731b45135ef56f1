package cmd

import (
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP14_Canary under the database's rule and under the configuration's: approved, raised, and cancelled.
func TestP14_Canary(t *testing.T) {
	t.Parallel()
	for name, config := range map[string]string{"database": "", "configuration": "[review]\nfour_eyes = true"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStorySite(t, ledger.Keep, config)
			s.archive(20)
			prefix := dropRolesAfter(t, s.pool)
			s.want(exitDone, "roles", "--apply", "--prefix", prefix)
			if config == "" {
				s.want(exitDone, "four-eyes", "on", "apply")
			}
			as := func(role string) func(code int, line, want string) string {
				person := *s
				_, person.url = pgtest.Role(t, s.pool, `grant `+prefix+role+` to %s`)
				return func(code int, line, want string) string {
					t.Helper()
					r := person.want(code, strings.Fields(line)...)
					if !strings.Contains(r.out+r.errout, want) {
						t.Errorf("%s: %q is not in\n%s%s", line, want, r.out, r.errout)
					}
					return r.out
				}
			}
			requester, approver, runner := as("operator"), as("operator"), as("runner")
			requester(exitDone, "replay queue --id sim --positions 1:20 --partitions 2 --limit-effects 10", "")
			runner(exitDone, "replay run sim", "")
			approver(exitDone, "replay approve sim --dry-run", "at most 10 effects")
			approver(exitUsage, "replay approve sim --limit-effects -1", "-1")
			requester(exitRefused, "replay approve sim --id fix --limit-effects 3", "")
			for range 2 {
				approver(exitDone, "replay approve sim --id fix --limit-effects 3", "at most 3 effects")
			}
			runner(exitPartial, "replay run fix", "reprise replay resume fix --limit-effects 0")
			requester(exitRefused, "replay resume fix --limit-effects 10", "has to change its limit")
			approver(exitUsage, "replay resume fix --limit-effects -1", "-1")
			approver(exitDone, "replay resume fix --limit-effects 12", "")
			runner(exitPartial, "replay run fix", "limit of 12 effects is reached")
			requester(exitPartial, "status", "limit of 12 effects is reached")
			r := decode[record.Replay](t, requester(exitDone, "replay cancel fix --json", "cancelado"))
			if n := s.provider.Totals().Deliveries; n != 12 || r.Summary.Effects[notify].Applied != 12 {
				t.Errorf("%d deliveries, want 12: %+v", n, r.Summary)
			}
			approver(exitRefused, "replay resume fix --limit-effects 0", "cancelled")
			if out := s.run("status").out; strings.Contains(out, "limit of") {
				t.Errorf("status after cancelling:\n%s", out)
			}
			if n := s.int(`select count(*) from efeito_revisao where decisao = 'recusar'`); n != 2 {
				t.Errorf("%d refusals on record, want 2", n)
			}
			approver(exitDone, "verify", "")
		})
	}
}

func TestHandlerTry_EffectCannotBeSent(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, `request = 'error("no address")'`)
	s.archive(1)
	for _, form := range []string{"--json=false", "--json"} {
		if r := s.want(exitError, "handler", "try", "ev-1", form); !strings.Contains(r.out, "no address") {
			t.Error(r.out)
		}
	}
}

func TestHelp_OnlyLongFlagsAreIndented(t *testing.T) {
	t.Parallel()
	s := &site{t: t}
	out := s.want(exitDone, "replay", "resume", "--help").out
	if !regexp.MustCompile(`--limit-effects limit\n {28}new limit`).MatchString(out) {
		t.Error(out)
	}
}
