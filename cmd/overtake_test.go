package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

const outboxMapping = `
[columns]
posicao = { order = "id" }
id = { from = "id" }
tipo = { from = "type" }
pedido_id = { from = "account" }
versao = { from = "id" }
payload = { from = "payload" }
ocorrido_em = { from = "created_at" }`

// newBillingTeam has billed 108 for 100, and has pulled that event. Its consumer writes no versions.
func newBillingTeam(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "[sources.shop]\ntable = \"outbox\"\ncursor = \"id\"\nmapping = \"outbox.toml\"")
	m.must(os.WriteFile(filepath.Join(filepath.Dir(m.config), "outbox.toml"), []byte(outboxMapping), 0o600))
	m.configure(`measure = "fee"`, `measure = "fee", fold = true, versions = "sparse"`)
	m.deploy(`{state: {fee: (($before.fee // 0) + .payload.cents), text: ""}}`)
	m.exec(`
		create table outbox (id bigserial primary key, account text, type text, payload jsonb, created_at timestamptz);
		insert into outbox values (default, 'P-1', 'paid', '{"cents": 100}', now() - interval '1 day');
		insert into fees values ('P-1', 0, 108, '')`)
	m.want(exitDone, "source", "pull")
	return m
}

func (m *team) bookPayment() {
	m.exec(`
		insert into outbox values (default, 'P-1', 'paid', '{"cents": -60}', now());
		update fees set fee = fee - 60`)
}

// TestP23_RepairReadsItsSources: a payment that no pull has seen yet outlasts the repair, whenever it is booked.
func TestP23_RepairReadsItsSources(t *testing.T) {
	t.Parallel()
	t.Run("before the simulation", func(t *testing.T) {
		m := newBillingTeam(t)
		m.bookPayment()
		m.replay("sim", "1:1")
		if after := m.int(`select depois from reprocessamento_diff where execucao_id = 'sim'`); after != 40 {
			t.Errorf("the simulation shows %d, want 40", after)
		}
		m.applyFix(exitDone)
		m.wantFee("P-1", 40)
	})
	t.Run("inside the scope of a state that is no fold", func(t *testing.T) {
		m := newBillingTeam(t)
		m.configure(`, fold = true, versions = "sparse"`, ``)
		m.deploy(`{state: {fee: .payload.cents, text: ""}}`)
		m.bookPayment()
		if events := m.replay("sim", "1:2").Summary.Events; events != 2 {
			t.Errorf("the simulation has read %d of 2 events", events)
		}
	})
	t.Run("between the plan and the write", func(t *testing.T) {
		m := newBillingTeam(t)
		m.exec(`
			create function pay() returns trigger language plpgsql as $$ begin
				insert into outbox values (default, 'P-1', 'paid', '{"cents": -60}', now());
				update fees set fee = fee - 60;
				return null;
			end $$;
			create trigger pay after insert on reprocessamento_parte execute function pay()`)
		m.replay("fix", "1:1", "--apply")
		m.wantFee("P-1", 40)
	})
	t.Run("while a daemon follows the source", func(t *testing.T) {
		m := newBillingTeam(t)
		m.background("run")
		m.until(`select dono is not null from fonte`)
		m.bookPayment()
		m.want(exitDone, "replay", "queue", "--id", "fix", "--positions", "1:1", "--handler", "fees", "--apply")
		m.until(`select estado = 'concluido' from reprocessamento where id = 'fix'`)
		m.wantFee("P-1", 40)
	})
}

func TestP23_UnreadSourceLeavesUnversionedRows(t *testing.T) {
	m := newBillingTeam(t)
	m.exec(`
		insert into outbox values (default, 'P-2', 'paid', '{"cents": 100}', now());
		insert into fees values ('P-2', 2, 108, '')`)
	m.want(exitDone, "source", "pull")
	m.exec(`
		insert into outbox values (default, 'P-1', 'paid', '{"cents": -60}', now());
		update fees set fee = 48 where id = 'P-1';
		alter table outbox rename to hidden`)
	m.replay("sim", "1:2")
	m.answers("replay approve sim --id fix", exitDone, "source shop")
	wantPhrases(t, m.want(exitPartial, "replay", "run", "fix").out, "P-1", "source shop could not be read")
	m.wantFee("P-1", 48)
	m.wantFee("P-2", 100)

	m.exec(`alter table hidden rename to outbox`)
	m.want(exitDone, "replay", "run", "fix")
	m.wantFee("P-1", 40)
}

func TestP23_RejectedMessageLeavesItsRow(t *testing.T) {
	m := newBillingTeam(t)
	m.exec(`insert into outbox values (default, 'P-1', 'paid', '{"cents": -60}', null); update fees set fee = 48`)
	m.want(exitPartial, "source", "pull")
	m.replay("sim", "1:1")
	m.answers("replay approve sim --id fix", exitPartial, "has rejected a message")
	m.run("replay", "run", "fix")
	m.wantFee("P-1", 48)
}

// newLaggingTeam has three events of P-1, which each add 500. The team's own consumer has given the first one 450.
func newLaggingTeam(t *testing.T) *team {
	t.Helper()
	m := newFoldTeam(t)
	m.exec(`
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select g, 'ev-' || g, 'paid', 'P-1', g, '{"cents": 5000}', now() - interval '3 days'
		from generate_series(1, 3) g;
		insert into fees values ('P-1', 1, 450, 'fee')`)
	m.cover()
	m.sendAlways()
	return m
}

func (m *team) wantSentFor(events ...string) {
	m.t.Helper()
	for i := range events {
		events[i] += ":" + notify
	}
	if sent := m.provider.Keys(); !slices.Equal(sent, events) {
		m.t.Fatalf("sent %v, want %v", sent, events)
	}
}

func TestP23_FoldStopsBeforeTheConsumer(t *testing.T) {
	m := newLaggingTeam(t)
	m.replay("sim", "1:1")
	m.applyFix(exitDone)
	m.wantFee("P-1", 500)

	// The row is now at a version that an apply has moved it to, and still the consumer's.
	m.replay("second", "2:2", "--apply")
	m.replay("once-more", "2:2", "--apply")
	m.wantFee("P-1", 1000)
	m.wantSentFor("ev-1", "ev-2")
}

func TestP23_FoldLeavesAKeyThatItWouldOvertake(t *testing.T) {
	m := newLaggingTeam(t)
	m.replay("sim", "3:3")
	m.applyFix(exitPartial)
	m.answers("replay show fix", exitDone, "has not reached the event ev-2 at position 2")
	m.wantFee("P-1", 450)
	m.wantSentFor()

	m.replay("second", "2:2", "--apply")
	m.want(exitDone, "replay", "run", "fix")
	m.wantFee("P-1", 1500)
	m.wantSentFor("ev-2", "ev-3")
}

// TestP23_FoldPassesWhatNobodyOwes: in these cases no effect is lost, so the fold takes all events.
func TestP23_FoldPassesWhatNobodyOwes(t *testing.T) {
	t.Parallel()
	for name, setUp := range map[string]func(*team){
		"a row without a version": func(m *team) { m.exec(`update fees set version = 0`) },
		"a row that is missing":   func(m *team) { m.exec(`delete from fees`) },
		"events without effects":  func(m *team) { m.deploy(feeRule + feeFold + ` | del(.effects)`) },
		"effects that have left": func(m *team) {
			m.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
				select id || ':' || $1::text, id, $1, 'concluido', 'ao-vivo' from evento_arquivado`, notify)
		},
		"a version that only an apply has written": func(m *team) {
			m.exec(`
				create table later as select * from evento_arquivado where posicao > 1;
				delete from evento_arquivado where posicao > 1;
				update fees set version = 0`)
			m.replay("first", "1:1", "--apply")
			m.exec(`insert into evento_arquivado table later`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newLaggingTeam(t)
			setUp(m)
			m.replay("fix", "1:1", "--apply")
			m.wantFee("P-1", 1500)
		})
	}
}

func TestP23_FoldSparesTheLagOfANewKey(t *testing.T) {
	m := newLaggingTeam(t)
	m.exec(`delete from fees; update evento_arquivado set ocorrido_em = now() where posicao = 3`)
	m.replay("sim", "1:3")
	m.answers("replay approve sim --dry-run --limit-effects 1", exitDone, "your consumer will then skip (P-1")
	m.replay("fix", "1:1", "--apply")
	m.wantFee("P-1", 1000)
}

// TestP23_RowOutrunsItsRepair: the consumer has built on the wrong value, with an event that is not archived yet.
func TestP23_RowOutrunsItsRepair(t *testing.T) {
	m := newFoldTeam(t)
	m.simulateFix(feeFold)
	m.exec(`update fees set fee = fee + 10, version = 2 where id = 'P-2'`)
	m.applyFix(exitPartial)
	m.answers("replay show fix", exitDone, "its row has moved on beyond the folded events")

	m.exec(`insert into evento_arquivado values (4, 'ev-4', 'paid', 'P-2', 2, '{"cents": 100}', now())`)
	m.want(exitDone, "replay", "run", "fix")
	m.wantFee("P-2", 510)
}

// TestP23_CanaryOfAFoldWarns: it writes all state, so the consumer leaves the unsent effects to it.
func TestP23_CanaryOfAFoldWarns(t *testing.T) {
	m := newLaggingTeam(t)
	m.replay("sim", "1:3")
	m.never("replay approve sim --dry-run", "will then skip")
	m.answers("replay approve sim --id fix --limit-effects 1", exitDone, "your consumer will then skip (P-1")
	m.want(exitPartial, "replay", "run", "fix")
	m.answers("replay cancel fix", exitDone, "your consumer now skips (P-1")
	m.answers("replay revert fix", exitDone, "your consumer may have skipped meanwhile (P-1")
	m.answers("replay revert fix --confirm fix", exitDone, "your consumer may have skipped meanwhile (P-1")
}

// TestP23_FoldStopsAtARowThatARepairFilled: only the row of another key shows that a consumer writes versions.
func TestP23_FoldStopsAtARowThatARepairFilled(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		isInteger     bool
		added, wanted int
	}{
		"as the repair wrote it":              {wanted: 500},
		"a single integer":                    {isInteger: true, wanted: 500},
		"with the event, but not its version": {added: 500, wanted: 1000},
	} {
		t.Run(name, func(t *testing.T) {
			m := newLaggingTeam(t)
			if c.isInteger {
				m.configure(`, text = ""`, ``)
				m.exec(`alter table fees drop column text`)
				m.deploy(feeRule + feeFold + ` | del(.state.text)`)
			}
			m.exec(`insert into evento_arquivado values (4, 'ev-4', 'paid', 'P-2', 1, '{"cents": 5000}', now())`)
			m.replay("fill", "4:4", "--apply")
			m.exec(`insert into evento_arquivado values (5, 'ev-5', 'paid', 'P-2', 2, '{"cents": 5000}', now())`)
			m.exec(`update fees set fee = fee + $1 where id = 'P-2'`, c.added)
			m.replay("fix", "4:4", "--apply")
			m.wantFee("P-2", c.wanted)
		})
	}
}

// TestP23_FoldWithoutAKind: the consumer still owes the effects of a kind that an approval leaves out.
func TestP23_FoldWithoutAKind(t *testing.T) {
	t.Parallel()
	const approval = "replay approve sim --id fix --without-kind " + notify
	t.Run("events after the scope", func(t *testing.T) {
		m := newLaggingTeam(t)
		m.replay("sim", "1:1")
		m.answers(approval, exitDone, "left out")
		m.want(exitDone, "replay", "run", "fix")
		m.wantFee("P-1", 500)
	})
	t.Run("events of which the approver is warned", func(t *testing.T) {
		m := newLaggingTeam(t)
		m.replay("sim", "1:3")
		m.answers(approval, exitDone, "your consumer will then skip (P-1")
		m.want(exitDone, "replay", "run", "fix")
		m.wantFee("P-1", 1500)
	})
	t.Run("events in scope after the simulation", func(t *testing.T) {
		m := newLaggingTeam(t)
		m.exec(`delete from evento_arquivado where posicao > 1`)
		m.replay("sim", "1:3")
		m.exec(`insert into evento_arquivado values (2, 'ev-2', 'paid', 'P-1', 2, '{"cents": 5000}', now()),
			(3, 'ev-3', 'paid', 'P-2', 1, '{"cents": 5000}', now())`)
		m.answers(approval, exitDone, "left out")
		wantPhrases(t, m.want(exitPartial, "replay", "run", "fix").out, "reached the event ev-2", "reached the event ev-3")
		m.wantFee("P-1", 450)

		m.exec(`update fees set fee = 950, version = 2; insert into fees values ('P-2', 1, 500, 'fee')`)
		m.want(exitDone, "replay", "run", "fix")
		m.wantFee("P-1", 1000)
		m.wantSentFor()
	})
}

// TestP23_FoldStopsAfterTwoWrites: the diff of an apply hides that the consumer moved the row between its two passes.
func TestP23_FoldStopsAfterTwoWrites(t *testing.T) {
	m := newFoldTeam(t)
	m.cover()
	m.sendAlways()
	m.want(exitDone, "replay", "queue", "--id", "fill", "--positions", m.sell(3, 2), "--handler", "fees", "--apply",
		"--limit-effects", "1")
	m.want(exitPartial, "replay", "run", "fill")
	m.exec(`
		insert into evento_arquivado values (3, 'ev-3', 'paid', 'P-1', 2, '{"cents": 5000}', now());
		update fees set fee = 950, version = 2 where id = 'P-1';
		select efeito_conclui(chave, dono) from efeito_reserva('ev-3', 'notificar-vendedor', '{}')`)
	m.want(exitDone, "replay", "resume", "fill", "--limit-effects", "0")
	m.want(exitDone, "replay", "run", "fill")
	m.wantFee("P-1", 1000)

	m.exec(`insert into evento_arquivado values (4, 'ev-4', 'paid', 'P-1', 3, '{"cents": 5000}', now())`)
	m.replay("fix", "1:1", "--apply")
	m.wantFee("P-1", 1000)
}

// TestP23_RowOutrunsThroughAnotherApply: a row that another apply has folded further with the same code is repaired.
func TestP23_RowOutrunsThroughAnotherApply(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		rule      string
		exit, fee int
	}{
		"the same code": {feeRule, exitDone, 1000},
		"other code":    {feeBug, exitPartial, 100},
	} {
		t.Run(name, func(t *testing.T) {
			m := newLaggingTeam(t)
			m.replay("sim", "1:1")
			m.want(exitDone, "replay", "approve", "sim", "--id", "fix")
			// The trigger holds the repair after it has folded the key, and before it writes the row.
			m.exec(`
				create table released ();
				create function hold() returns trigger language plpgsql as $$ begin
					while not exists (select from released) loop perform pg_sleep(0.02); end loop;
					return new;
				end $$;
				create trigger hold before insert on reprocessamento_dobrado
					for each row when (new.execucao_id = 'fix') execute function hold()`)
			repair := m.background("replay", "run", "fix")
			m.until(`select count(*) from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep'`)
			m.deploy(c.rule + feeFold)
			m.replay("second", "2:2", "--apply")
			m.exec(`insert into released default values`)
			if exit := repair.wait(time.Minute); exit != c.exit {
				t.Errorf("the repair exits with %d, want %d", exit, c.exit)
			}
			m.wantFee("P-1", c.fee)
		})
	}
}
