package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
)

// repairWith runs a repair file of one step, and returns what it has printed.
func (m *team) repairWith(name, rows, step string, flags ...string) string {
	m.t.Helper()
	path := filepath.Join(filepath.Dir(m.config), name+".toml")
	text := fmt.Sprintf("rows = %q\n[[step]]\nname = 'step'\n%s\n", rows, step)
	m.must(os.WriteFile(path, []byte(text), 0o600))
	result := m.want(exitDone, append([]string{"repair", path, "--nothing-sent", "--yes"}, flags...)...)
	return result.out + result.errout
}

const mailToSeller = `{state: {fee: 500, text: ""}, effects: [{kind: "notificar-vendedor",
	content: {to: "\(.key)@example.com", template: "paid", fee: 500}}]}`

// newTeamWithLostMails has six orders of yesterday. The consumer has mailed P-1, and a repair file P-2 and P-3.
func newTeamWithLostMails(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "")
	m.deploy(mailToSeller)
	m.sell(2, 6)
	m.exec(`insert into fees select pedido_id, versao, 500, '' from evento_arquivado`)
	m.wantReservation(1, "minha")
	return m
}

func (m *team) sendLostMails() string {
	m.t.Helper()
	return m.repairWith("lost", `select n as id, 'Seller <p-' || n || '@example.com>' as "to", 'paid' as template, 500 as fee
		from generate_series(2, 3) n`, "provider = 'p'", besideTheCheck...)
}

// besideTheCheck accepts that a repair sends where a checked handler sends.
var besideTheCheck = []string{"--accept", "doubt:checked-provider", "--accept", "doubt:sent-by-replay"}

// wantReservation plays the team's own consumer for the mail of an order.
func (m *team) wantReservation(order int, want string) {
	m.t.Helper()
	m.wantText(fmt.Sprintf(`select situacao || case when situacao = 'minha' and efeito_conclui(chave, dono) is null then '' else '' end
		from efeito_reserva('ev-%d', 'notificar-vendedor', '{"to": "P-%[1]d@example.com", "template": "paid", "fee": 500}')`,
		order), want)
}

func (m *team) wantHandlerSent(want string) {
	m.t.Helper()
	sent := slices.DeleteFunc(m.provider.Keys(), func(key string) bool { return !strings.HasPrefix(key, "ev-") })
	if got := strings.ReplaceAll(strings.Join(sent, " "), ":notificar-vendedor", ""); got != want {
		m.t.Fatalf("the handler has sent %q, want %q", got, want)
	}
}

func TestP30_RepairsRequest_GoesToReview(t *testing.T) {
	m := newTeamWithLostMails(t)
	wantPhrases(t, m.sendLostMails(), "doubt:checked-provider", "reprise repair nightly-DAY")
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay show "+check, exitDone, "repair lost may have sent already: 2")
	m.answers("replay approve "+check, exitDone, "repair lost may have sent already: 2")
	m.want(exitPartial, "run", "--once")
	m.wantHandlerSent("ev-4 ev-5 ev-6")
	m.answers("review show ev-2:notificar-vendedor", exitDone, "lost/2:lost.step")
	m.want(exitDone, "review", "decide", "ev-3:notificar-vendedor", "resend", "--note", "another mail")
	m.want(exitDone, "review", "decide", "confirm", "--reason", "repair lost", "--note", "the same mail")
	m.pass()
	m.wantHandlerSent("ev-3 ev-4 ev-5 ev-6")
	m.want(exitDone, "verify", "--fail-on-difference")
}

func TestP30_RepairsRequest_HoldsEverySender(t *testing.T) {
	t.Parallel()
	t.Run("an apply without an approval", func(t *testing.T) {
		m := newTeamWithLostMails(t)
		m.sendLostMails()
		m.want(exitDone, "replay", "queue", "--id", "all", "--positions", "1:6", "--handler", "fees", "--apply")
		m.want(exitPartial, "replay", "run", "all")
		m.wantHandlerSent("ev-4 ev-5 ev-6")
	})
	t.Run("a consumer that catches up", func(t *testing.T) {
		m := newTeamWithLostMails(t)
		m.wantReservation(5, "minha")
		m.wantReservation(6, "minha")
		m.sendLostMails()
		m.wantReservation(2, "incerto")
		m.wantReservation(4, "minha")
		// The repair has made up for nothing that happened after it.
		m.exec(`update evento_arquivado set ocorrido_em = clock_timestamp() where id = 'ev-3'`)
		m.wantReservation(3, "minha")
	})
	t.Run("the retry of one that was given back", func(t *testing.T) {
		m := newTeamWithLostMails(t)
		m.exec(`select from efeito_reserva('ev-2', 'notificar-vendedor', '{"to": "P-2@example.com", "template": "paid", "fee": 500}');
			update efeito_aplicado set livre = true, dono = null, pode_ter_saido = false where evento_id = 'ev-2'`)
		m.sendLostMails()
		m.run("sweep")
		m.wantHandlerSent("")
		m.wantText(`select motivo from efeito_aplicado where evento_id = 'ev-2'`, "reparo/lost")
	})
	t.Run("after a statement of the same row", func(t *testing.T) {
		m := newTeamWithLostMails(t)
		m.repairWith("both", `select id, id || '@example.com' as "to" from fees where id between 'P-2' and 'P-5'`,
			lowerFee+"\n[[step]]\nname = 'mail'\nprovider = 'p'", besideTheCheck...)
		for order := 2; order <= 5; order++ {
			m.wantReservation(order, "incerto")
		}
		m.wantReservation(6, "minha")
	})
	t.Run("with the provider's statement written out", func(t *testing.T) {
		m := newTeamWithLostMails(t)
		m.exec(`create table mails (address text)`)
		m.configure("[status]", "[providers.queue]\nstatement = 'insert into mails values (@to)'\n[status]",
			`provider = "p"`, `provider = "queue"`)
		m.repairWith("inline", `select 1 as id, 'P-2@example.com' as "to"`, "statement = 'insert into mails values(@to)'",
			besideTheCheck...)
		m.wantReservation(2, "incerto")
	})
	t.Run("with the URL in two parts", func(t *testing.T) {
		m := newTeamWithLostMails(t)
		url := newCashier(t).url
		m.configure("[status]", fmt.Sprintf("[providers.post]\nurl = '%s/v1/mail'\n[status]", url),
			`provider = "p"`, `provider = "post"`)
		m.repairWith("split", `select 'P-2@example.com' as id`,
			fmt.Sprintf("url = '%s/v1'\nrequest = '{path: \"/mail\", body: .content}'", url), besideTheCheck...)
		m.wantReservation(2, "incerto")
		m.wantReservation(3, "minha")
	})
	t.Run("by the id of the key's row", func(t *testing.T) {
		m := newTeamWithLostMails(t)
		m.repairWith("ids", `select 2 as id, 'paid' as template`, "provider = 'p'", besideTheCheck...)
		m.wantReservation(2, "incerto")
		m.wantReservation(3, "minha")
	})
	t.Run("but not one of another provider", func(t *testing.T) {
		m := newTeamWithLostMails(t)
		m.repairWith("other", `select 'P-2@example.com' as id`, fmt.Sprintf("url = %q", newCashier(t).url))
		m.wantReservation(2, "minha")
	})
}

func TestP30_RepairsRequest_MayRepeatAnApply(t *testing.T) {
	m := newTeamWithLostMails(t)
	m.replay("night", "1:2", "--apply")
	wantPhrases(t, m.sendLostMails(), "doubt:sent-by-replay: 1 row of step step")
}

func TestP30_RepairsRequest_IsDoubtedOnResuming(t *testing.T) {
	m := newTeamWithLostMails(t)
	path := filepath.Join(filepath.Dir(m.config), "lost.toml")
	m.must(os.WriteFile(path, []byte(`		rows = "select 2 as id, 'P-2@example.com' as email"
		[[step]]
		name = "mail"
		`+regexp.MustCompile(`url = .*`).FindString(textOfFile(t, m.config))), 0o600))
	args := []string{"repair", path, "--nothing-sent", "--accept", "doubt:checked-provider"}
	m.run(args...)
	m.want(exitDone, "--config", path, "replay", "approve", "lost.rows-1", "--accept", "doubt:checked-provider",
		"--accept", "ledger.margin", "--accept", "ledger.sweep_age")
	m.replay("night", "2:2", "--apply")
	stopped := m.run(append(args, "--yes")...)
	wantPhrases(t, stopped.out+stopped.errout, "doubt:sent-by-replay")
	m.wantDeliveries(1)
}

func TestP30_RepairedRows_InADeploysFinding(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 1)
	m.pass()
	m.lowerTwoFees(lowerFee)
	m.deploy(feeText + feeResult)
	m.want(exitPartial, "run", "--once")
	wantPhrases(t, m.want(exitDone, "change", "show").out, "override add P-1 P-2", "--accept repair")
}

func TestP30_RepairedRows_InARepairOfEvents(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee)
	m.exec(`update fees set fee = 9 where id = 'P-3'`)
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitPartial, "repair", check, "--yes", "--nothing-sent")
	m.wantAllFees("450 450 500 500")
	m.want(exitDone, "repair", check, "--yes", "--nothing-sent", "--accept", "repair")
	m.wantAllFees("500 500 500 500")
}

func TestP30_AddressesAndIDs(t *testing.T) {
	m := newTeam(t, "")
	for contents, want := range map[[2]string]string{
		{`{"to": "Ana <ANA@x.test>"}`, `{"email": "ana@x.test"}`}:         "true",
		{`{"phone": "+55 (11) 91234-5678"}`, `{"to": "5511912345678"}`}:   "true",
		{`{"customer": 17}`, `{"rows": [{"id": "17"}]}`}:                  "true",
		{`{"feeId": 17}`, `{"id": 17}`}:                                   "true",
		{`{"totalCents": 17, "day": "2026-10-14"}`, `[17, "2026-10-14"]`}: "false",
		{`{"from": "shop@x.test"}`, `{"email": "shop@x.test"}`}:           "false",
	} {
		m.wantText(fmt.Sprintf(`select exists (select valor from reparo_valores('%s')
			intersect select valor from reparo_valores('%s'))::text`, contents[0], contents[1]), want)
	}
}

const lowerFee = `statement = "update fees set fee = 450 where id = @id"`

func (m *team) wantAllFees(want string) {
	m.t.Helper()
	m.wantText(`select string_agg(fee::text, ' ' order by id) from fees`, want)
}

// lowerTwoFees has four right rows, of which a repair file then lowers two.
func (m *team) lowerTwoFees(step string) {
	m.t.Helper()
	m.cover()
	m.trade(2, 4)
	wantPhrases(m.t, m.repairWith("promise", `select id from fees where id <= 'P-2' and fee = 500`, step),
		"handler fees checks the table fees")
}

func TestP30_RepairedRows_StayUntilAPersonChooses(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]string{
		"by a statement": lowerFee,
		"by a function":  `statement = "select lower_fee(@id)"`,
		"by a trigger":   `statement = "insert into discounts values (@id)"`,
	} {
		t.Run(name, func(t *testing.T) {
			skipUnlessDrawn(t, name == "by a trigger")
			m := newTeam(t, "")
			m.exec(`create table discounts (id text);
				create function lower_fee(who text) returns int language plpgsql as $$
				begin update fees set fee = 450 where id = who; return 1;
				exception when check_violation then return 0; end $$;
				create function discounted() returns trigger language plpgsql as $$
				begin perform lower_fee(new.id); return new; end $$;
				create trigger discounted after insert on discounts for each row execute function discounted()`)
			m.lowerTwoFees(step)
			m.exec(`update fees set fee = 9 where id = 'P-3'`)
			m.answers("explain P-1", exitDone, "as repair promise has written it")
			m.check(2)
			found := m.pass(status.Check)[0]
			if first := found.Ways[0]; first.Answer != remedy.Right || !strings.Contains(first.Command, "override add P-1 P-2 ") {
				t.Fatalf("the first answer is %+v", first)
			}
			m.answer(found, remedy.Repair)
			found = m.pass(status.Check)[0]
			m.wantAllFees("450 450 500 500")

			m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:4", "--handler", "fees", "--apply")
			m.answers("replay run unapproved", exitPartial, "2 events could not be processed")
			m.want(exitDone, "replay", "cancel", "unapproved")
			m.wantAllFees("450 450 500 500")

			m.answer(found, remedy.Repair)
			m.pass()
			m.wantAllFees("500 500 500 500")
		})
	}
}

func TestP30_RepairedRows_AreKeptByTheFirstAnswer(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]string{"updated": lowerFee, "deleted": `statement = "delete from fees where id = @id"`} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.lowerTwoFees(step)
			check := m.check(2)
			found := m.pass(status.Check)[0]
			m.want(exitDone, "replay", "approve", check)
			m.pass(status.Check)
			m.want(exitDone, strings.Fields(found.Ways[0].Command)[1:]...)
			m.pass()
			m.quietNight()
			m.want(exitDone, "verify", "--fail-on-difference")
			m.wantText(`select count(*)::text from fees where fee = 500`, "2")
			if notes := m.notesOfKind(status.PutOff); len(notes) > 0 {
				t.Errorf("kept rows count as put off: %+v", notes)
			}
		})
	}
}

func TestP30_RepairedRows_OutlastTheRevertOfAnEarlierApply(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 4)
	m.exec(`update fees set fee = 9`)
	m.replay("night", "1:4", "--apply")
	m.repairWith("promise", `select id from fees where id <= 'P-2' and fee = 500`, lowerFee)
	m.answers("replay revert night --confirm night", exitDone, "2 orders are as before night; 2 stay")
	m.wantAllFees("450 450 9 9")
}

func TestP30_RepairedRows_OutlastTheNextEventOfAFold(t *testing.T) {
	m := newFoldTeam(t)
	m.lowerTwoFees(lowerFee)
	m.archiveNext("P-1", 2)
	m.exec(`update fees set fee = fee + 500, version = 2 where id = 'P-1'`)
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", check)
	m.pass(status.Check)
	m.wantAllFees("950 450 500 500")
}

func TestP30_RepairedRows_ProtectNoLaterFault(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee)
	m.repairWith("back", `select id from fees where id = 'P-2' and fee = 450`, `statement = "update fees set fee = 500 where id = @id"`)
	m.archiveNext("P-1", 2)
	m.exec(`update reparo_escrita set escrita_em = escrita_em - interval '4 days'`) // The event has to be the later one.
	m.exec(`update fees set text = 'spoiled' where id = 'P-2'`)
	m.check(2)
	found := m.pass(status.Check)[0]
	if left := m.verdict(found.Subject).Left; left.Repaired != nil {
		t.Fatalf("a repair is blamed: %+v", left.Repaired)
	}
	m.answer(found, remedy.Repair)
	m.pass()
	m.wantText(`select string_agg(fee || text, ' ' order by id) from fees`, "10fee 500fee 500fee 500fee")
}

// TestP30_RepairedRows_ThatAreRight: the file touches no checked column, and the consumer then errs at the next event.
func TestP30_RepairedRows_ThatAreRight(t *testing.T) {
	m := newFoldTeam(t)
	m.exec(`alter table fees add note text`)
	m.lowerTwoFees(`statement = "update fees set note = 'seen' where id = @id"`)
	m.archiveNext("P-1", 2)
	m.exec(`update fees set fee = 999, version = 2 where id = 'P-1'`)
	m.check(2)
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.wantAllFees("510 500 500 500")
}

func TestP30_RepairedRows_AfterTheirCheck(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 2)
	m.exec(`update fees set fee = 9 where id = 'P-1'`)
	m.check(2)
	m.pass(status.Check)
	m.repairWith("promise", `select id from fees where fee = 9`, lowerFee)
	m.run("run", "--once")
	if first := m.pass(status.Check)[0].Ways[0]; first.Answer != remedy.Right {
		t.Fatalf("the first answer is %+v", first)
	}
}

// TestP30_RepairedRows_AreFoundAfterACrash: the transactions are noted, and nothing has looked for their rows.
func TestP30_RepairedRows_AreFoundAfterACrash(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee)
	m.exec(`delete from reparo_escrita; update reparo_transacao set lida_por = '{}'`)
	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:4", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "unapproved")
	m.wantAllFees("450 450 500 500")
}

func (s *site) notesOfKind(kind status.Kind) []status.Finding {
	s.t.Helper()
	notes := decode[status.Status](s.t, s.run("status", "--json").out).Notes
	return slices.DeleteFunc(notes, func(note status.Finding) bool { return note.Kind != kind })
}
