package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/status"
)

// These tests are about rows that are wrong while the live consumer has yet to reach later events of their keys.

// passOffAsConsumer makes the rows look as if a consumer had written them, which leaves no diff.
func (m *team) passOffAsConsumer() {
	m.exec(`delete from reprocessamento_diff where execucao_id like 'live-%'`)
}

// lagBehind gives P-1 and P-2 a further event that the consumer has not reached, and spoils the row of P-1.
func (m *team) lagBehind(daysAgo int) {
	m.passOffAsConsumer()
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', $1, now())`, m.events)
	m.archiveNext("P-1", daysAgo)
	m.archiveNext("P-2", daysAgo)
	m.exec(`update fees set fee = 99 where id = 'P-1'`)
}

func (m *team) wantVerified(wrongRows int64) {
	m.t.Helper()
	found := decode[past.Report](m.t, m.run("verify", "--json").out).Comparison.Differences
	if found.Wrong != wrongRows || found.Count() != wrongRows {
		m.t.Errorf("verify finds %+v, want %d wrong rows", found, wrongRows)
	}
}

func TestP16_OneAnswer_WrongRowThatLags(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		isFold  bool
		daysAgo int
	}{
		"an event of the same day":       {false, 3},
		"an event of a later day":        {false, 2},
		"a fold's event of the same day": {true, 3},
		"a fold's event of a later day":  {true, 2},
	} {
		t.Run(name, func(t *testing.T) {
			var m *team
			code := feeRule + silentFold
			if c.isFold {
				m = newSilentFoldTeam(t)
			} else {
				code = feeRule + feeResult
				m = newTeam(t, "")
				m.trade(3, 2)
			}
			m.lagBehind(c.daysAgo)
			day := m.check(3)
			m.pass(status.Check)
			if left := m.verdict(day).Left; left.Wrong != 1 || left.Count() != 1 {
				t.Errorf("the check finds %+v, want one wrong row", left)
			}
			m.wantVerified(1)
			m.deploy(code + " # a comment")
			m.run("run", "--once")
			if compared := m.change(); compared.Omitted.Earlier != 1 || compared.Differences.Count() != 0 {
				t.Errorf("the deploy's comparison finds %+v, want one earlier difference", compared)
			}

			m.exec(`update fees set fee = 500`)
			m.pass()
			m.wantVerified(0)
		})
	}
}

// The row's own event and the lagging one are too far apart to be read together.
func TestP16_OneAnswer_WrongRowThatLagsFar(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.events += 10_000
	m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select g, 'ev-' || g, 'viewed', 'V-' || g, 1, '{}', now() from generate_series(3, $1::int) g`, m.events)
	m.lagBehind(0)
	m.wantVerified(1)
}

// Support has credited the waiting event by hand, so the consumer will count it twice.
func TestP16_OneAnswer_RowThatLagsHasItsEvent(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.lagBehind(0)
	m.exec(`update fees set fee = 510, version = case id when 'P-1' then 1 else 2 end`)
	m.check(3)
	m.pass(status.Check)
	m.wantVerified(1)
}

// Only an apply has ever written a version, so the row rightly holds the later event.
func TestP16_OneAnswer_RowThatLagsWithoutVersions(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.exec(`insert into reprocessamento_checkpoint values ('ao-vivo/fees', 2, now())`)
	m.archiveNext("P-1", 0)
	m.exec(`update fees set fee = 510 where id = 'P-1'`)
	m.check(3)
	m.pass()
	m.wantVerified(0)
}

func TestP22_Accept_FaultOfARowThatLags(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.lagBehind(0)
	m.archiveNext("P-1", 0)
	m.check(3)
	m.pass(status.Check)
	m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + silentFold)
	for version := 1; version <= 3; version++ { // The consumer builds on the fault, one event at a time.
		m.exec(`update fees set fee = $1, version = $2 where id = 'P-1'`, 79+20*version, version)
		m.run("run", "--once")
		m.answers("change accept --note meant", exitRefused, "nightly-")
	}
}

// The row lacked no event, so only its wrong column stands in the way of an acceptance.
func TestP22_Accept_OtherMemberOfARowThatLagged(t *testing.T) {
	t.Parallel()
	for name, laterEvents := range map[string]int{"it has caught up": 0, "it has moved on": 1} {
		t.Run(name, func(t *testing.T) {
			m := newSilentFoldTeam(t)
			m.lagBehind(3)
			m.wantFaultyRows(1)
			m.exec(`update fees set fee = fee + 10, version = 2`)
			for range laterEvents {
				m.buildOnRow("P-1")
			}
			m.deploy(`(.payload.cents / 10) as $fee | "charge" as $text` + silentFold)
			m.run("run", "--once")
			m.want(exitDone, "change", "accept", "--member", "text", "--note", "meant")
			m.wantVerified(1)
		})
	}
}

func TestP22_Override_RowThatLags(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.lagBehind(0)
	day := m.check(3)
	m.pass(status.Check)
	m.answers("replay acknowledge "+day+" --keep-rows --note goodwill", exitDone, `P-1 at version 1: {"fee": 99}`)
	m.wantVerified(0)
	m.replay("live", "3:4", "--apply")
	m.wantFee("P-1", 109)
	m.pass()
}

func TestP22_Override_ClosesVerdictThatLags(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.lagBehind(3)
	m.check(3)
	m.pass(status.Check)
	m.want(exitDone, "override", "add", "P-1", "--note", "goodwill")
	m.pass()
	m.answers("override lift override-1 --note mistaken", exitDone, "kept")
	m.pass(status.Check)
}

// wantFaultyRows requires that the check of the day and verify both count so many rows, and nothing else.
func (m *team) wantFaultyRows(rows int64) (day string) {
	m.t.Helper()
	day = m.check(3)
	m.run("run", "--once")
	if left := m.verdict(day).Left; left.Wrong+left.Absent != rows || left.Count() != rows {
		m.t.Errorf("the check finds %+v, want %d rows", left, rows)
	}
	found := decode[past.Report](m.t, m.run("verify", "--json").out).Comparison.Differences
	if found.Wrong+found.Absent != rows || found.Count() != rows {
		m.t.Errorf("verify finds %+v, want %d rows", found, rows)
	}
	return day
}

// skipAndLag has the consumer pass an event of P-1 without processing it, and lag at the next one.
func (m *team) skipAndLag(payload string) {
	m.archiveNextWith("P-1", 3, payload)
	m.lagBehind(3)
	m.exec(`update fees set fee = 500`)
}

// rowsOnly gives a handler's program no effects, and lets a payload ask for a deletion or for no state.
func rowsOnly(program string) string {
	return `if .payload.gone then {delete: true} elif .payload.idle then {skip: "idle"} else ` +
		program + ` | del(.effects) end`
}

func TestP16_OneAnswer_LagExcusesOnlyWaitingEvents(t *testing.T) {
	t.Parallel()
	deleteRow := `delete from fees where id = 'P-1'`
	for name, c := range map[string]struct {
		happen     func(m *team)
		faultyRows int64
	}{
		"a skipped event":          {func(m *team) { m.skipAndLag(`{"cents": 70}`) }, 1},
		"a skipped deletion":       {func(m *team) { m.skipAndLag(`{"gone": true}`) }, 1},
		"an event without a state": {func(m *team) { m.skipAndLag(`{"idle": true}`) }, 0},
		"a skipped event before one without a state": {func(m *team) {
			m.archiveNext("P-1", 3)
			m.skipAndLag(`{"idle": true}`)
		}, 1},
		"a missing row": {func(m *team) {
			m.lagBehind(3)
			m.exec(deleteRow)
		}, 1},
		"a deletion ahead of the checkpoint": {func(m *team) {
			m.lagBehind(3)
			m.archiveNextWith("P-1", 3, `{"gone": true}`)
			m.exec(deleteRow)
			m.archiveNext("P-1", 3)
		}, 0},
	} {
		for shape, result := range map[string]string{"fold": feeFold, "plain": feeResult} {
			t.Run(name+"/"+shape, func(t *testing.T) {
				m := newTeam(t, "")
				if result == feeFold {
					m.configure(`measure = "fee"`, `measure = "fee", fold = true`)
				}
				m.deploy(rowsOnly(feeRule + result))
				m.trade(3, 2)
				c.happen(m)
				if day := m.wantFaultyRows(c.faultyRows); c.faultyRows > 0 {
					m.want(exitDone, "replay", "approve", day)
					m.pass()
					m.wantVerified(0)
				}
			})
		}
	}
}

// The skipped events and the waiting one are too far apart to be read together.
func TestP16_OneAnswer_SkippedEventsCountOnce(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(rowsOnly(feeRule + feeResult))
	m.trade(3, 2)
	for range 2 {
		m.archiveNext("P-1", 3)
		m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
			select g, 'ev-' || g, 'viewed', 'V-' || g, 1, '{}', now()
			from generate_series($1::int + 1, $1::int + 10000) g`, m.events)
		m.events += 10_000
	}
	m.lagBehind(3)
	m.wantFaultyRows(1)
}

func TestP16_OneAnswer_IntegerRowThatLags(t *testing.T) {
	m := newTeam(t, "")
	m.configure(`{ fee = "", text = "" }`, `{ fee = "" }`)
	m.exec(`alter table fees drop column text`)
	m.deploy(`{state: {fee: (.payload.cents / 10)}}`)
	m.trade(3, 2)
	m.lagBehind(3)
	m.wantFaultyRows(1)
	m.exec(`update fees set fee = 500`)
	m.pass()
}

func TestP16_OneAnswer_RowAtItsSnapshotLags(t *testing.T) {
	m := newFoldTeam(t)
	m.deploy(feeRule + silentFold)
	m.trade(4, 2)
	m.exec(`create table opening (like fees including all)`)
	m.exec(`insert into opening select * from fees`)
	m.configure(`fold = true`, `fold = true, snapshot = { table = "opening" }`)
	m.lagBehind(3)
	m.wantFaultyRows(1)
	m.want(exitDone, "override", "add", "P-1", "--note", "goodwill")
	m.pass()
	m.wantVerified(0)
}

func TestP22_Accept_RowLacksMoreThanItsLag(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ isMissing, wasChecked bool }{
		"a skipped event": {false, false}, "a skipped event that a check has found": {false, true},
		"a missing row": {true, false}, "a missing row that a check has found": {true, true},
	} {
		t.Run(name, func(t *testing.T) {
			m := newSilentFoldTeam(t)
			m.wantFaultyRows(0)
			m.skipAndLag(`{"cents": 70}`)
			m.exec(`delete from fees where id = 'P-1' and $1`, c.isMissing)
			if c.wasChecked {
				m.pass(status.Check) // The day has grown, so it is checked again.
			}
			m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + silentFold)
			m.run("run", "--once")
			m.answers("change accept --note meant", exitRefused, "nightly-")

			// The consumer builds on the fault, with the new code.
			m.exec(`insert into fees values ('P-1', 3, 20, 'fee') on conflict (id) do update set version = 3, fee = 520`)
			m.exec(`update fees set version = 2, fee = 520 where id = 'P-2'`)
			for range 2 {
				m.run("run", "--once")
				m.answers("change accept --note meant", exitRefused, "nightly-")
				m.buildOnRow("P-1")
				m.check(3)
			}
		})
	}
}

// A check with the new code counts the lagging rows as wrong. That is the deploy's doing, and no reason to refuse.
func TestP22_Accept_RowsThatOnlyLagged(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.lagBehind(3)
	m.exec(`update fees set fee = 500`)
	m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + silentFold)
	m.run("run", "--once")
	m.check(3)
	m.run("run", "--once")
	m.exec(`update fees set version = 2, fee = 520`)
	m.run("run", "--once")
	m.want(exitDone, "change", "accept", "--note", "meant")
	m.pass()
}

func TestP22_Accept_FaultOfAPlainRowThatLags(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.lagBehind(3)
	m.wantFaultyRows(1)
	m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + feeResult)
	m.run("run", "--once")
	m.answers("change accept --note meant", exitRefused, "fee had a wrong value")
}

// The deploy's comparison counts the row on the day of its waiting event, which has no verdict.
func TestP22_Accept_RowBehindWaitsOnALaterDay(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(3, 2)
	m.archiveNext("P-1", 3)
	m.lagBehind(0)
	m.exec(`update fees set fee = 500`)
	day := m.check(3)
	m.pass(status.Check)
	m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + feeFold)
	m.run("run", "--once")
	m.answers("change accept --note meant", exitRefused, day)
}

// The consumer has passed an event that gives no state, and has left the row's version alone.
func TestP22_Decisions_RowLacksOnlyIdleEvents(t *testing.T) {
	t.Parallel()
	deployRate := func(m *team) {
		m.deploy(rowsOnly(`(.payload.cents / 5) as $fee | "fee" as $text` + feeFold))
		m.run("run", "--once")
	}
	for name, decide := range map[string]func(m *team){
		"a right row is accepted": func(m *team) {
			m.wantFaultyRows(0)
			deployRate(m)
			m.want(exitDone, "change", "accept", "--note", "meant")
			m.pass()
			m.wantVerified(0)
		},
		"a wrong row is not accepted": func(m *team) {
			m.exec(`update fees set fee = 99 where id = 'P-1'`)
			m.wantFaultyRows(1)
			deployRate(m)
			m.answers("change accept --note meant", exitRefused, "fee had a wrong value")
			m.buildOnRow("P-1")
			m.run("run", "--once")
			m.answers("change accept --note meant", exitRefused, "fee had a wrong value")
		},
		"a day has only such events": func(m *team) {
			m.archiveNextWith("P-1", 2, `{"idle": true}`)
			m.pass()
			deployRate(m)
			m.want(exitDone, "change", "accept", "--note", "meant")
			m.pass()
			m.wantVerified(0)
		},
		"a lagging row is overridden": func(m *team) {
			m.lagBehind(0)
			m.answers("override add P-1 --note goodwill", exitDone, `P-1 at version 1: {"fee": 99}`)
			m.replay("live", "4:5", "--apply")
			m.wantFee("P-1", 109)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFoldTeam(t)
			m.deploy(rowsOnly(feeRule + feeFold))
			m.trade(3, 2)
			m.archiveNextWith("P-1", 3, `{"idle": true}`)
			m.passOffAsConsumer()
			decide(m)
		})
	}
}

// Support has credited the event by hand while the consumer stalls, so the row is wrong at its own version.
func TestP22_Accept_EditOfARowThatStalls(t *testing.T) {
	m := newSilentFoldTeam(t)
	m.lagBehind(3)
	m.exec(`update fees set fee = case id when 'P-1' then 510 else 500 end`)
	const moveCheckpoint = `update reprocessamento_checkpoint set atualizado_em = now() - $1::interval`
	m.exec(moveCheckpoint, "13 hours")
	m.check(3)
	m.run("run", "--once")
	m.exec(moveCheckpoint, "0")
	m.pass(status.Check)
	m.deploy(`(.payload.cents / 5) as $fee | "fee" as $text` + silentFold)
	m.run("run", "--once")
	m.answers("change accept --note meant", exitRefused, "fee had a wrong value")
}
