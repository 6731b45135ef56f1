package cmd

import (
	"fmt"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/schema/failpoint"
)

// These tests are about debts and bindings when a process dies, or when the database refuses to record them.

// killAt runs a command that dies at the first hit of a step.
func (s *site) killAt(step string, args ...string) {
	s.t.Helper()
	doomedHost := *s
	doomedHost.env = []string{"REPRISE_FAILPOINT=" + step + ":1"}
	if r := doomedHost.run(args...); r.code != -1 {
		s.t.Fatalf("not killed at %s: %+v", step, r)
	}
}

func TestP25_Killed_WhileEffectsVanish(t *testing.T) {
	t.Parallel()
	for _, step := range []string{failpoint.BeforeCheckpoint, failpoint.AfterCheckpoint, failpoint.BeforeConclude} {
		t.Run(step, func(t *testing.T) {
			s := newRefunding(t)
			s.repairs(exitDone, "", "--nothing-sent")
			s.exec(`delete from taxes where id > 'K2'`)
			s.killAt(step, repairArgs(sends...)...)
			s.repairs(exitPartial, "owed", sends...)
			s.wantBalances("1000 1000 1080 1080 1080 1080")
			s.wantOwed("e3:refund=sumiu e4:refund=sumiu e5:refund=sumiu e6:refund=sumiu")
		})
	}
}

// TestP25_Killed_WhileEffectsAreWithdrawn: a resent refund and the text behind it vanish from the query.
func TestP25_Killed_WhileEffectsAreWithdrawn(t *testing.T) {
	t.Parallel()
	for _, step := range []string{failpoint.BeforeWithdrawal, failpoint.AfterWithdrawal} {
		for _, returns := range []bool{false, true} {
			t.Run(fmt.Sprint(step, ", its row returns: ", returns), func(t *testing.T) {
				skipUnlessDrawn(t, returns)
				s := newRefunding(t)
				s.configure("array['refund']", "array['refund', 'sms']")
				s.exec(`update accounts set frozen = true where id = 'K1'`)
				s.approveShown(exitPartial)
				s.exec(`update accounts set frozen = false; delete from taxes where id = 'K1'`)
				s.want(exitDone, "review", "resend", "e1:refund", "--note", "thawed")
				s.killAt(step, "sweep")
				if !returns {
					s.run("sweep")
					s.wantOwed("e1:refund=sumiu e1:sms=sumiu")
					return
				}
				s.exec(restoreTaxesSQL)
				s.run("review", "resend", "e1:refund", "--note", "its row is back") // It is refused if that one still stands.
				s.repairs(exitDone, "", "--nothing-sent", "--yes", "--canary", "0")
				s.wantBalances("1000 1000 1000 1000 1000 1000")
				s.wantDeliveries(6)
				s.wantOwed("")
			})
		}
	}
}

// refuseWrites has the database refuse each write to a table, until the returned function is called.
func (s *site) refuseWrites(table string) (allow func()) {
	s.exec(`create function refuse() returns trigger language plpgsql as 'begin raise exception ''no room''; end';
		create trigger refuse before insert or update on ` + table + ` for each row execute function refuse()`)
	return func() { s.exec(`drop function refuse cascade`) }
}

// TestP25_UnrecordedStatement_DoesNotRun: a sweep that cannot say which text it runs, or what it leaves, says so.
func TestP25_UnrecordedStatement_DoesNotRun(t *testing.T) {
	s := newRefunding(t)
	s.exec(`update accounts set frozen = true where id = 'K1'`)
	s.approveShown(exitDone)
	s.exec(`update accounts set frozen = false`)
	s.want(exitDone, "review", "resend", "--all", "--note", "thawed")
	allow := s.refuseWrites("efeito_vinculo")
	s.prints("no room", exitError, "--config", s.withOtherConfig("balance - @cents", "balance + @cents").config, "sweep")
	s.prints("no room", exitDone, "sweep")
	s.wantBalances("1080 1000 1000 1000 1000 1000")
	allow()
	s.want(exitDone, "sweep")
	s.wantBalances("1000 1000 1000 1000 1000 1000")
}

// TestP25_FailedApply_OwesItsChains: the apply fails between the two effects of a chain.
func TestP25_FailedApply_OwesItsChains(t *testing.T) {
	s := newRefunding(t)
	s.configure("array['refund']", "array['refund', 'sms']")
	s.exec(`delete from taxes where id > 'K1'`)
	s.approveShown(exitPartial, "--limit-effects", "1")
	s.want(exitDone, "replay", "resume", "by-hand", "--limit-effects", "0")
	s.exec(`delete from efeito_devido`) // The canary has recorded the text, and the failure must do so by itself.
	opened, err := store.New(s.pool, store.Options{})
	s.must(err)
	s.must(opened.Fail(t.Context(), "by-hand", message.Text("the query is broken")))
	s.wantText(`select string_agg(chave || '=' || causa, ' ') from efeito_devido`, "e1:sms=interrompido")
}

// TestP1_Owed_AfterARestore: what a restored database shows as owed may have been resent since the backup.
func TestP1_Owed_AfterARestore(t *testing.T) {
	s := newRefunding(t)
	s.loseFourRefunds()
	s.want(exitPartial, "recover", "--snapshot")
	s.want(exitPartial, "recover", "--note", "restored", "--backup", time.Now().UTC().Format(time.RFC3339))
	s.wantOwed("")
	s.wantText(`select string_agg(chave, ' ' order by chave) from efeito_aplicado where motivo = 'restaurado'`,
		"e3:refund e4:refund e5:refund e6:refund")
	s.run("review", "resend", "--owed", "--all", "--note", "still owed")
	s.repairs(exitPartial, "uncertain", sends...)
	s.wantBalances("1000 1000 1080 1080 1080 1080")
}

// TestP1_Owed_InARangeOfDoubt: a debt that opens only after the recovery is not resent either.
func TestP1_Owed_InARangeOfDoubt(t *testing.T) {
	s := newRefunding(t)
	s.loseFourRefunds()
	s.exec(`insert into efeito_duvida (desde, ate, tipos, efeitos, pedidos)
		values ('2026-10-14', '2026-10-15', '{t}', '{refund}', '{K3}')`)
	s.want(exitRefused, "review", "decide", "e3:refund", "resend", "--note", "still owed")
	s.want(exitDone, "review", "decide", "e4:refund", "resend", "--note", "still owed")
	s.want(exitDone, "sweep")
	s.wantBalances("1000 1000 1080 1000 1080 1080")
}
