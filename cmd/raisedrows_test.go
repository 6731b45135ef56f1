package cmd

import (
	"context"
	"testing"
	"time"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
)

// These tests are about a consumer that raises a row's version for every event, also for one that gives no state.

const (
	idlePayload = `{"idle": true}`
	idleRule    = `if .payload.idle then {skip: "idle"} else `
)

// newRaisingTeam has P-1 and P-2 with a fee of 500. Its handler has no effects, so only rows can differ.
func newRaisingTeam(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "")
	m.deploy(rowsOnly(feeRule + feeResult))
	m.trade(3, 2)
	return m
}

// raiseRow archives an event of a key, and gives its row the event's version without changing a value.
func (m *team) raiseRow(key string, daysAgo int, payload string) {
	m.t.Helper()
	m.archiveNextWith(key, daysAgo, payload)
	m.exec(`update fees set version = version + 1 where id = $1`, key)
}

// findWrongFee has a check find a fee of 99 in the row of P-1.
func (m *team) findWrongFee() (day string) {
	m.t.Helper()
	m.exec(`update fees set fee = 99 where id = 'P-1'`)
	day = m.check(3)
	m.pass(status.Check)
	return day
}

func (m *team) wantVersion(key string, want int) {
	m.t.Helper()
	if got := m.int(`select version from fees where id = $1`, key); got != want {
		m.t.Errorf("%s has version %d, want %d", key, got, want)
	}
}

func TestP16_Check_RaisedRowStaysWrong(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		end func(m *team, day string)
		fee int
	}{
		"an approval": {func(m *team, day string) { m.want(exitDone, "replay", "approve", day) }, 500},
		"the approval of a later check": {func(m *team, day string) {
			m.check(3)
			m.pass(status.Check)
			m.raiseRow("P-1", 1, idlePayload)
			m.pass(status.Check)
			m.want(exitDone, "replay", "approve", day+".2")
		}, 500},
		"an edit":                     {func(m *team, _ string) { m.exec(`update fees set fee = 500`) }, 500},
		"an override":                 {func(m *team, _ string) { m.want(exitDone, "override", "add", "P-1", "--note", "goodwill") }, 99},
		"an event that gives a state": {func(m *team, _ string) { m.raiseRow("P-1", 1, `{"cents": 990}`) }, 99},
	} {
		t.Run(name, func(t *testing.T) {
			m := newRaisingTeam(t)
			day := m.findWrongFee()
			m.raiseRow("P-1", 2, idlePayload)
			m.pass(status.Check)
			m.wantVerified(1)

			c.end(m, day)
			m.pass()
			m.wantVerified(0)
			m.wantFee("P-1", c.fee)
			m.wantVersion("P-1", m.int(`select max(versao) from evento_arquivado where pedido_id = 'P-1'`))
		})
	}
}

// Only a fix of the handler can tell whether the failed event gives a state, so the row counts and is not written.
func TestP16_Check_RaisedRowStaysBehindAFailure(t *testing.T) {
	m := newRaisingTeam(t)
	day := m.findWrongFee()
	m.raiseRow("P-1", 0, `{"cents": "none"}`)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", day, "--id", "repair")
	m.pass(status.Check)
	m.wantFee("P-1", 99)

	m.deploy(`if .payload.cents == "none" then {skip: "none"} else ` + rowsOnly(feeRule+feeResult) + ` end`)
	m.run("run", "--once")
	m.wantVerified(1)
	m.want(exitPartial, "status")
}

func TestP16_Check_RaisedRowStaysUnderABug(t *testing.T) {
	t.Parallel()
	for name, bug := range map[string]string{"that fails": `error("broken")`, "that skips": `{skip: "broken"}`} {
		t.Run(name, func(t *testing.T) {
			m := newRaisingTeam(t)
			day := m.findWrongFee()
			m.raiseRow("P-1", 2, idlePayload)
			m.deployAndPass(bug)
			if verdict := m.verdict(day); !verdict.Open() {
				t.Errorf("the bug has closed the verdict: %+v", verdict)
			}
			m.deployAndPass(rowsOnly(feeRule + feeResult))
			m.want(exitPartial, "status")
			m.wantVerified(1)

			m.eraseAndPass("P-1")
			m.pass()
		})
	}
}

// The handler gives nothing for notes, so the deploy that misspells their type is harmless.
func TestP16_Check_RaisedRowStaysWhenATypeIsLost(t *testing.T) {
	m := newRaisingTeam(t)
	m.configure(`["paid"]`, `["paid", "noted"]`)
	day := m.findWrongFee()
	m.exec(`insert into evento_arquivado values (3, 'ev-3', 'noted', 'P-1', 2, $1::jsonb, now())`, idlePayload)
	m.exec(`update fees set version = 2 where id = 'P-1'`)
	m.configure(`"noted"`, `"notde"`)
	m.check(3)
	m.pass(status.Check)
	m.want(exitPartial, "replay", "approve", day+".2", "--id", "early")
	m.pass(status.Check)
	m.wantFee("P-1", 99)

	m.configure(`"notde"`, `"noted"`)
	m.check(3)
	m.want(exitDone, "replay", "approve", m.pass(status.Check)[0].Subject)
	m.pass()
	m.wantFee("P-1", 500)
}

func TestP16_Check_RaisedIntegerRow(t *testing.T) {
	m := newTeam(t, "")
	m.configure(`{ fee = "", text = "" }`, `{ fee = "" }`)
	m.exec(`alter table fees drop column text`)
	m.deploy(idleRule + `{state: {fee: (.payload.cents / 10)}} end`)
	m.trade(3, 2)
	day := m.findWrongFee()
	m.raiseRow("P-1", 3, idlePayload)
	m.pass(status.Check) // The day has grown, so it is checked again.
	m.wantVerified(1)
	m.want(exitDone, "replay", "approve", day+".2", "--id", "repair")
	m.pass()
	m.wantFee("P-1", 500)

	m.want(exitDone, "replay", "revert", "repair", "--confirm", "repair")
	m.wantFee("P-1", 99)
	m.pass(status.Check)
}

// The row's state is from an earlier day, which was right then. The consumer has spoiled it for the note.
func TestP16_Check_MendsTheRowOfAnEventWithoutAState(t *testing.T) {
	m := newRaisingTeam(t)
	m.check(3)
	m.pass()
	m.raiseRow("P-1", 2, idlePayload)
	m.raiseRow("P-2", 2, idlePayload)
	m.exec(`update fees set fee = 0 where id = 'P-1'`)
	m.wantVerified(1)
	day := m.check(2)
	m.pass(status.Check)
	m.answers("replay show "+day, exitDone, "compared 2 rows and 0 effects")
	m.want(exitDone, "replay", "approve", day)
	m.pass()
	m.wantFee("P-1", 500)
	m.wantVersion("P-1", 2)
}

// ship raises a row's version by an event of a type that the handler does not list.
func (m *team) ship(key string) {
	m.t.Helper()
	m.archiveNextWith(key, 2, `{}`)
	m.exec(`update evento_arquivado set tipo = 'shipped' where posicao = (select max(posicao) from evento_arquivado)`)
	m.exec(`update fees set version = version + 1 where id = $1`, key)
}

func TestP33_LaterType_HoldsTheRowAndItsCorrection(t *testing.T) {
	m := newTeam(t, "")
	m.deploy(feeRule + feeResult)
	m.trade(3, 3)
	m.exec(`update evento_arquivado set payload = jsonb_set(payload, '{cents}', '9000') where pedido_id <> 'P-3'`)
	m.ship("P-1")
	m.ship("P-3")
	m.answers("verify", exitPartial, "P-1")
	day := m.check(3)
	m.pass(status.Check)
	const held = `leaves alone: 1 (P-1). They hold later events of type "shipped"`
	m.answers("status", exitPartial, held)
	m.answers("replay approve "+day+" --accept history", exitPartial, held)
	m.pass(status.Check)
	m.wantAllFees("500 900 500")
	const correctedSQL = `
		select string_agg(evento_id, ' ' order by evento_id) from efeito_aplicado where tipo_efeito = 'corrigir'`
	m.wantText(correctedSQL, "ev-2")

	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:3", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "unapproved")
	m.answers("replay show unapproved", exitDone, "it holds later events of type shipped")
	m.want(exitDone, "replay", "cancel", "unapproved")
	m.wantText(correctedSQL, "ev-2")

	m.configure(`events = ["paid"]`, "events = [\"paid\"]\nignores = [\"shipped\"]")
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.wantAllFees("900 900 500")
	m.wantVersion("P-1", 2)
	m.wantText(correctedSQL, "ev-1 ev-2")
	m.want(exitDone, "verify", "--fail-on-difference")
}

func TestP33_LaterType_ARowThatItHasChangedCanBeKept(t *testing.T) {
	m := newRaisingTeam(t)
	m.ship("P-1")
	day := m.findWrongFee()
	m.want(exitDone, "replay", "acknowledge", day, "--keep-rows", "--note", "amended")
	m.ship("P-1")
	m.pass()
	m.want(exitDone, "verify", "--fail-on-difference")
	m.wantFee("P-1", 99)
}

func TestP16_OneAnswer_RaisedRowIsCompared(t *testing.T) {
	m := newRaisingTeam(t)
	day := m.findWrongFee()
	m.raiseRow("P-1", 3, idlePayload)
	m.pass(status.Check)
	if omitted := m.verdict(day + ".2").Omits; omitted.Stateless != 0 {
		t.Errorf("the check omits %+v, want no row", omitted)
	}
	if omitted := decode[past.Report](t, m.run("verify", "--json").out).Comparison.Omitted; omitted.Stateless != 0 {
		t.Errorf("verify omits %+v, want no row", omitted)
	}

	m.lagBehind(0)
	m.pass(status.Check)
	m.wantVerified(1)
}

// The bug's simulation has shown the fee as wrong, so the row looks like a raised one whose fee is right after all.
func TestP16_Verify_NamesARowAheadAfterARollback(t *testing.T) {
	m := newRaisingTeam(t)
	m.pass()
	m.deploy(rowsOnly(feeBug + feeResult))
	m.pass(status.Change)
	m.want(exitDone, "change", "acknowledge", "--note", "seen")
	m.deploy(rowsOnly(feeRule + feeResult))
	m.pass()
	m.exec(`update fees set text = 'edited', version = 101 where id = 'P-1'`)
	wantPhrases(t, m.run("verify").out, "P-1 has version 101")
	day := m.check(3)
	m.run("run", "--once")
	wantPhrases(t, m.run("replay", "show", day).out, "P-1 has version 101")
}

func TestP23_Approval_LeavesARaisedRowAheadOfTheArchive(t *testing.T) {
	m := newRaisingTeam(t)
	m.want(exitDone, "replay", "approve", m.findWrongFee())
	m.exec(`update fees set version = 2 where id = 'P-1'`)
	m.pass(status.Check)
	m.wantFee("P-1", 99)
}

// The approver has seen nothing of the text, so only a new check can take it back.
func TestP23_Approval_LeavesARaisedRowThatHasChanged(t *testing.T) {
	m := newRaisingTeam(t)
	m.want(exitDone, "replay", "approve", m.findWrongFee())
	m.raiseRow("P-1", 2, idlePayload)
	m.exec(`update fees set text = 'noted' where id = 'P-1'`)
	m.want(exitPartial, "run", "--once")
	m.wantText(`select fee || ' ' || text from fees where id = 'P-1'`, "99 noted")
	if first := m.verdict("nightly-" + m.date(3) + ".2").Left.First; first.Format(time.DateOnly) != m.date(3) {
		t.Errorf("the verdict dates the fault %s, want the day of the row's state", first)
	}
}

// The apply has read the row, and waits for another writer of the table, when somebody edits the row.
func TestP23_Approval_KeepsALateEditOfARaisedRow(t *testing.T) {
	t.Parallel()
	const shareTableSQL = `select pg_advisory_xact_lock_shared(1919250546, 'fees'::regclass::oid::int)`
	for edit, want := range map[string]string{`text = 'noted'`: "99 noted", `fee = 0, text = 'waived'`: "0 waived"} {
		t.Run(edit, func(t *testing.T) {
			m := newRaisingTeam(t)
			day := m.findWrongFee()
			m.raiseRow("P-1", 2, idlePayload)
			m.want(exitDone, "replay", "approve", day, "--id", "repair")
			writer, err := m.pool.Begin(t.Context())
			m.must(err)
			defer func() { _ = writer.Rollback(context.Background()) }()
			_, err = writer.Exec(t.Context(), shareTableSQL)
			m.must(err)

			apply := m.background("replay", "run", "repair")
			m.waitUntil("the apply waits", func() bool {
				return m.int(`select count(*) from pg_stat_activity
					where datname = current_database() and wait_event = 'advisory'`) > 0
			})
			m.exec(`update fees set ` + edit + ` where id = 'P-1'`)
			m.must(writer.Commit(t.Context()))
			if code := apply.wait(time.Minute); code != exitPartial {
				t.Errorf("the apply exits with %d: %s", code, apply.errout)
			}
			if got := m.text(`select fee || ' ' || text from fees where id = 'P-1'`); got != want {
				t.Errorf("the row has %q, want %q", got, want)
			}
		})
	}
}

func TestP33_LaterType_AfterTheApprovalHoldsTheRow(t *testing.T) {
	m := newRaisingTeam(t)
	day := m.findWrongFee()
	m.want(exitDone, "replay", "approve", day)
	m.ship("P-1")
	m.pass(status.Check, status.Replay)
	m.wantFee("P-1", 99)
	m.answers("replay show "+day, exitDone, `later events of type "shipped"`)
}

func TestP16_Check_RaisedRowComesBack(t *testing.T) {
	t.Parallel()
	for name, closeAndUndo := range map[string]func(m *team, day string){
		"an acknowledgement": func(m *team, day string) {
			m.want(exitDone, "replay", "acknowledge", day, "--note", "later")
			m.check(3)
		},
		"a lifted override": func(m *team, _ string) {
			m.want(exitDone, "override", "add", "P-1", "--note", "goodwill")
			m.pass()
			m.want(exitDone, "override", "lift", "override-1", "--note", "mistaken")
		},
		"a reverted repair": func(m *team, day string) {
			m.want(exitDone, "replay", "approve", day, "--id", "repair")
			m.pass()
			m.want(exitDone, "replay", "revert", "repair", "--confirm", "repair")
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newRaisingTeam(t)
			day := m.findWrongFee()
			m.raiseRow("P-1", 2, idlePayload)
			closeAndUndo(m, day)
			m.pass(status.Check)
			m.wantVerified(1)
		})
	}
}

func TestP21_Change_RaisedRowStaysInTheFinding(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		decide func(m *team)
		fee    int
	}{
		"a repair": {func(m *team) { m.want(exitDone, "replay", "approve", "change-2", "--accept", "change") }, 1000},
		"a repair after a further deploy": {func(m *team) {
			m.deploy(rowsOnly(doubledFee+feeResult) + " # a comment")
			m.pass(status.Change)
			m.want(exitDone, "replay", "approve", "change-3", "--accept", "change")
		}, 1000},
		"a repair after a revert": {func(m *team) {
			m.want(exitDone, "replay", "approve", "change-2", "--accept", "change", "--id", "repair")
			m.pass()
			m.want(exitDone, "replay", "revert", "repair", "--confirm", "repair")
			m.pass(status.Change)
			m.want(exitDone, "replay", "approve", m.change().Simulation, "--accept", "change")
		}, 1000},
		"an acceptance": {func(m *team) { m.want(exitDone, "change", "accept", "--note", "meant") }, 500},
	} {
		t.Run(name, func(t *testing.T) {
			m := newRaisingTeam(t)
			m.pass()
			m.deploy(rowsOnly(doubledFee + feeResult))
			m.pass(status.Change)
			m.raiseRow("P-1", 0, idlePayload)
			m.pass(status.Change)
			m.wantChange(change.Open, 2)

			c.decide(m)
			m.pass()
			m.wantFee("P-1", c.fee)
			m.wantVersion("P-1", 2)
		})
	}
}

func TestP33_LaterType_ThatIsIgnoredLetsASecondApprovalWrite(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 3)
	m.exec(`update fees set fee = 7`)
	day := m.check(3)
	m.pass(status.Check)
	m.ship("P-1")
	m.ship("P-2")
	m.answers("replay approve "+day, exitPartial, "leaves alone: 2 (P-1, P-2)")
	m.pass(status.Check)
	m.wantAllFees("7 7 500")

	m.configure(`events = ["paid"]`, "events = [\"paid\"]\nignores = [\"shipped\"]")
	wantCells(t, m.want(exitDone, "replay", "approve", day).out, "change orders 2 fee 14 1,000")
	m.pass()
	m.wantAllFees("500 500 500")
	wantPhrases(t, m.want(exitDone, "status").out, "All is well")
}
