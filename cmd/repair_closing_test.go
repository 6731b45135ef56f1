package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"reprise.dev/reprise/ledger"
)

// These tests are about things that resemble the end of a debt, and are none.

// forgetfulHandler gives each event a state, a mail and a refund. While a file exists, it forgets the refund of B1.
const forgetfulHandler = `
echo '{"version":"v1"}'
while read -r line; do
	test -z "$line" && echo && continue
	id=${line#*\"id\":\"} effects='{"kind":"mail","content":{}}'
	id=${id%%\"*}
	test "$id" = B1 -a -e "$0.forgets" || effects=$effects',{"kind":"refund","content":{}}'
	echo "{\"id\":\"$id\",\"result\":{\"state\":{\"n\":1},\"effects\":[$effects]}}"
done`

const forgetfulConfig = `
[handlers.h]
events = ["set"]
command = ["sh", %q]
state = { table = "numbers", key = "id", version = "version", columns = { n = "" } }
[effects.mail]
mode = "apply"
provider = "p"
when = "if-written"
[effects.refund]
mode = "apply"
provider = "p"`

func TestP25_Vanished_OutlastsWhatIsAboutItsRow(t *testing.T) {
	t.Parallel()
	override := func(s *site) { s.want(exitDone, "override", "add", "B", "--note", "goodwill") }
	for name, story := range map[string]struct{ beforePlan, afterPlan func(*site) }{
		"an earlier override": {beforePlan: override},
		"a lifted override": {beforePlan: func(s *site) {
			override(s)
			s.want(exitDone, "override", "lift", "override-1", "--note", "a mistake")
		}},
		"an override since the plan": {afterPlan: override},
		"a newer version that supersedes the mail": {afterPlan: func(s *site) {
			s.exec(`update numbers set version = 2, n = 1 where id = 'B';
				insert into evento_arquivado values (3, 'B2', 'set', 'B', 2, '{}', '2026-10-15T12:00Z')`)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			script := filepath.Join(t.TempDir(), "handler")
			s := newStorySite(t, ledger.Keep, fmt.Sprintf(forgetfulConfig, script))
			s.must(os.WriteFile(script, []byte(forgetfulHandler), 0o600))
			s.exec(`create table numbers (id text primary key, version bigint not null, n bigint not null);
				insert into numbers values ('A', 1, 0), ('B', 1, 7);
				insert into evento_arquivado values (1, 'A1', 'set', 'A', 1, '{}', '2026-10-14T12:00Z'),
					(2, 'B1', 'set', 'B', 1, '{}', '2026-10-14T12:00Z')`)
			s.cover("mail", "refund")
			if story.beforePlan != nil {
				story.beforePlan(s)
			}
			plan := s.showPlan()
			if story.afterPlan != nil {
				story.afterPlan(s)
			}
			s.must(os.WriteFile(script+".forgets", nil, 0o600))
			s.want(exitDone, "replay", "approve", plan, "--id", "fix", "--limit-effects", "0", "--accept", "edit")
			s.want(exitPartial, "replay", "run", "fix")
			s.wantOwed("B1:refund=sumiu")
		})
	}
}

// TestP25_Vanished_BehindEqualCounts: the apply sends as many effects as its plan had, but one of them is another.
func TestP25_Vanished_BehindEqualCounts(t *testing.T) {
	s := newRefunding(t)
	s.exec(`delete from taxes where id > 'K1'; update accounts set frozen = true`)
	s.repairs(exitPartial, "refused", "--nothing-sent", "--yes", "--canary", "0")
	s.want(exitDone, "review", "discard", "e1:refund", "--note", "frozen")
	discard := s.text(`select max(id)::text from efeito_revisao`)
	s.exec(restoreTaxesSQL + `; update accounts set frozen = false`)
	plan := s.showPlan()
	s.want(exitDone, "review", "undo", discard, "--note", "it has thawed")
	s.want(exitDone, "review", "resend", "e1:refund", "--note", "it has thawed")
	s.exec(`delete from taxes where id = 'K2'`)
	s.want(exitDone, "replay", "approve", plan, "--id", "fix", "--limit-effects", "0")
	s.want(exitPartial, "replay", "run", "fix")
	s.wantBalances("1000 1080 1000 1000 1000 1000")
	s.wantOwed("e2:refund=sumiu")
}

// TestP25_SettledDebt_IsNotRetracted: a sweep sends the texts of refunds that a person has confirmed, and a lagging
// consumer comes to their events afterwards.
func TestP25_SettledDebt_IsNotRetracted(t *testing.T) {
	s := newRefunding(t)
	s.configure("array['refund']", "array['refund', 'sms']", `provider = "books"`,
		"provider = \"books\"\nretraction = \"undo\"\n[effects.undo]\nmode = \"apply\"\nprovider = \"p\"")
	s.showPlan()
	s.exec(`delete from taxes where id = 'K6'`)
	s.repairs(exitPartial, "owed", sends...)
	s.want(exitDone, "review", "decide", "e6:refund", "confirm", "--note", "paid by hand")
	s.want(exitDone, "review", "resend", "e6:sms", "--note", "still owed")
	s.want(exitDone, "sweep")
	s.withRoles()("consumer").background("live", "--handler", "h", "--from", "0")
	s.until(`exists (select from reprocessamento_checkpoint where execucao_id = 'ao-vivo/h' and ultima_posicao = 6)`)
	s.repairs(exitDone, "", sends...)
	s.wantDeliveries(6)
	s.wantText(`select count(*)::text from efeito_aplicado where tipo_efeito = 'undo'`, "0")
}

func TestP25_DiscardedDebt_GivesUpItsChain(t *testing.T) {
	s := newRefunding(t)
	s.configure("array['refund']", "array['refund', 'sms']")
	s.showPlan()
	s.exec(`delete from taxes where id > 'K4'`)
	s.repairs(exitPartial, "owed", sends...)
	s.want(exitDone, "review", "discard", "e5:refund", "--note", "has left")
	s.wantOwed("e6:refund=sumiu e6:sms=sumiu")
	s.prints("given up already, with e5:refund", exitDone, "review", "discard", "e5:sms", "--note", "has left")
	s.want(exitDone, "review", "undo", s.text(`select max(id)::text from efeito_revisao`), "--note", "the wrong one")
	s.wantOwed("e5:sms=sumiu e6:refund=sumiu e6:sms=sumiu")
	s.want(exitDone, "review", "discard", "--owed", "--all", "--note", "both have left")
	s.repairs(exitDone, "", sends...)
	s.wantDeliveries(4)
}

// TestP25_LeftOutKind_LastsInOtherScopes: the same events under another scope are another repair.
func TestP25_LeftOutKind_LastsInOtherScopes(t *testing.T) {
	s := newRefunding(t)
	s.configure("array['refund']", "array['refund', 'sms']")
	s.approveShown(exitDone, "--without-kind", "sms")
	s.repairs(exitPartial, "left-out", "--nothing-sent", "--yes", "--type", "t")
	s.wantDeliveries(0)
}

func TestP25_Yes_GoesByThePlanOfAnotherScope(t *testing.T) {
	s := newRefunding(t)
	s.showPlan()
	s.configure("t.cents)", "t.cents * 10)")
	s.repairs(exitPartial, "new-plan", "--nothing-sent", "--yes", "--type", "t")
	s.wantBalances("1080 1080 1080 1080 1080 1080")
	s.repairs(exitDone, "", "--nothing-sent", "--yes", "--type", "t")
	s.wantBalances("280 280 280 280 280 280")
}

// TestP1_ResendOfAllDebts_SparesWhatWasLeftOut: support has paid one refund by hand, and another vanishes.
func TestP1_ResendOfAllDebts_SparesWhatWasLeftOut(t *testing.T) {
	s := newRefunding(t)
	s.want(exitDone, "replay", "approve", s.showPlan(), "--id", "fix", "--without-order", "K2")
	s.exec(`delete from taxes where id = 'K6'`)
	s.want(exitPartial, "replay", "run", "fix")
	resend := []string{"review", "resend", "--owed", "--all", "--note", "still owed"}
	s.prints("left out is not sent", exitDone, resend...)
	s.repairs(exitPartial, "left-out", sends...)
	s.wantBalances("1000 1080 1000 1000 1000 1000")
	s.want(exitDone, append(resend, "--reason", "excluido")...)
	s.repairs(exitDone, "", sends...)
	s.wantBalances("1000 1000 1000 1000 1000 1000")
}

// A plan that has only left-out effects is never approved, so --yes must not go by it for ever.
func TestP25_Yes_PlansAnewIfAllWasLeftOut(t *testing.T) {
	s := newRefunding(t)
	s.want(exitDone, "replay", "approve", s.showPlan(), "--id", "fix", "--without-order", "K2")
	s.exec(`delete from taxes where id = 'K6'`)
	s.want(exitPartial, "replay", "run", "fix")
	s.repairs(exitPartial, "owed", sends...)
	s.exec(`insert into taxes select * from all_taxes where id = 'K6'`)
	s.run(repairArgs(sends...)...)
	s.repairs(exitPartial, "left-out", sends...)
	s.wantBalances("1000 1080 1000 1000 1000 1000")
}
