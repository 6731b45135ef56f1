package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

// The night stores only what differs, and counts the rest.
func TestP16_Check_SimulatesOnlyKeysThatDiffer(t *testing.T) {
	t.Parallel()
	for name, newSite := range map[string]func(*testing.T) *team{
		"plain": func(t *testing.T) *team { return newTeam(t, "") }, "fold": newFoldTeam,
	} {
		t.Run(name, func(t *testing.T) {
			m := newSite(t)
			m.trade(3, 20)
			quiet := m.check(3)
			m.answers("run --once", exitDone, "compared 20 rows and 20 effects")
			const storedSQL = `select (select count(*) from reprocessamento_diff where execucao_id = $1)
				+ (select coalesce(sum(cardinality(posicoes)), 0) from reprocessamento_efeito where execucao_id = $1)`
			if stored := m.int(storedSQL, quiet); stored != 0 {
				t.Errorf("a quiet night has stored %d results", stored)
			}

			m.exec(`update fees set fee = 7 where id = 'P-3'`)
			m.check(3)
			day := m.pass(status.Check)[0].Subject
			if stored := m.int(storedSQL, day); stored != 2 {
				t.Errorf("the night has stored %d results, want the row and the mail of one key", stored)
			}
			shown := m.want(exitDone, "replay", "show", day, "--json").out
			sum := decode[struct{ Replay record.Replay }](t, shown).Replay.Summary
			if sum.Events != 20 || sum.Orders != 20 || sum.Changed != 1 || sum.Effects[notify].Registered != 20 {
				t.Errorf("want the figures of the whole day: %+v", sum)
			}

			// Nobody has approved of taking this edit back.
			m.exec(`update fees set fee = 8 where id = 'P-4'`)
			m.want(exitDone, "replay", "approve", day)
			m.pass()
			m.wantFee("P-3", 500)
			m.wantFee("P-4", 8)
			if _, err := m.pool.Exec(t.Context(), `update reprocessamento set concordes = null where id = $1`, day); err == nil {
				t.Error("the keys of an approved check can be changed")
			}
		})
	}
}

func TestP16_Check_OfAHandlerWithoutResultsIsNotJudged(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(`{skip: "to do"}`)
	m.sell(3, 2)
	day := m.check(3)
	m.answers("run --once", exitDone, day+": not judged")
	m.answers("status", exitDone, "gives neither a state nor an effect")
	m.answers("schedule checks", exitDone, "not judged")
}

func TestP16_Verify_CountsEachRowOnce(t *testing.T) {
	m := newRaisingTeam(t)
	m.trade(3, 5)
	m.ship("P-1")
	m.raiseRow("P-2", 3, idlePayload)
	m.archiveNextWith("P-3", 3, `{"cents": 10}`)
	m.raiseRow("P-4", 3, `{"cents": "none"}`)
	m.exec(`update fees set version = 9 where id = 'P-5'; insert into fees values ('by hand', 1, 1, '')`)
	m.eraseAndPass("P-6")
	found := decode[past.Report](t, m.run("verify", "--json").out)
	want := record.RowCounts{Agree: 3, Differ: 1, Failed: 1, Ahead: 1, Purged: 1}
	if found.Rows != want || found.EventlessN != 1 {
		t.Errorf("verify counts %+v and %d rows without an event, want %+v and 1", found.Rows, found.EventlessN, want)
	}
}

func TestP33_RejectedMessage_HoldsTheRowOfItsKey(t *testing.T) {
	m := newRaisingTeam(t)
	m.trade(3, 1)
	m.exec(`update fees set fee = 7 where id in ('P-1', 'P-2'); delete from fees where id = 'P-3'`)
	m.exec(`insert into fonte (nome, lugar) values ('shop', 'outbox');
		insert into fonte_mensagem (fonte, resumo, lugar, geracao, codigo, documento, pedido_id)
		select 'shop', sha256(n::text::bytea), n::text, '', 'same-version', '{}', 'P-' || n from unnest('{1,3}'::int[]) n`)
	day := m.check(3)
	m.run("run", "--once")
	m.answers("replay approve "+day, exitPartial, "leaves alone: 2 (P-1, P-3). Source")
	m.run("run", "--once")
	m.wantAllFees("7 500")
	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:3", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "unapproved")
	m.wantAllFees("7 500")
}
