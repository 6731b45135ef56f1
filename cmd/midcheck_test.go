package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/status"
)

// pausedCheck returns a check that has computed its results, and is paused just before its end.
func (m *team) pausedCheck(daysAgo int) string {
	id := m.check(daysAgo)
	m.exec(`
		create function pause_check() returns trigger language plpgsql as $$ begin
			new.estado = 'pausado';
			new.terminado_em = null;
			return new;
		end $$;
		create trigger pause_check before update on reprocessamento for each row
			when (new.agenda is not null and new.estado = 'concluido') execute function pause_check();
		create function keep_results() returns trigger language plpgsql as $$ begin return null; end $$;
		create trigger keep_results before delete on reprocessamento_projetado for each row
			execute function keep_results()`)
	m.run("run", "--once")
	m.exec(`drop function pause_check, keep_results cascade`)
	if m.int(`select count(*) from reprocessamento where id = $1 and estado = 'pausado'`, id) != 1 {
		m.t.Fatalf("%s is not paused", id)
	}
	return id
}

// TestP22_Override_DuringCheck: a check that began before an override does not leave the kept row as a finding.
func TestP22_Override_DuringCheck(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.exec(`update fees set fee = 490 where id = 'P-1'`)
	id := m.pausedCheck(3)
	m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--note", "goodwill")
	m.want(exitDone, "replay", "resume", id)
	m.pass()
}

// TestP22_Accept_DuringCheck: a check that began before an acceptance does not leave the accepted values as a finding.
func TestP22_Accept_DuringCheck(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.pass()
	m.deploy(`(.payload.cents / 5) as $fee | "a fee" as $text` + feeResult)
	m.pass(status.Change)
	id := m.pausedCheck(3)
	m.want(exitDone, "change", "accept", "--note", "meant")
	m.run("run", "--once")
	m.want(exitDone, "replay", "resume", id)
	m.pass()
}
