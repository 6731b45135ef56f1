package cmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
)

// book archives an event for each of the accounts A-first to A-last, and plays a consumer that uses the ledger. That
// adds a fee to each row. Only for the type "paid" does it send a mail.
func (m *team) book(eventType string, first, last, fee, daysAgo int) {
	m.t.Helper()
	m.exec(`with happened as materialized (
			select key, added.* from generate_series(@first::int, @last::int) n, concat('A-', n) key,
				evento_arquivado_acrescenta(gen_random_uuid()::text, @type, key, jsonb_build_object('cents', 10 * @fee::int),
					@day::timestamptz + n * interval '1 second') added
		), booked as (
			insert into fees select key, versao, @fee, 'fee' from happened
			on conflict (id) do update set version = excluded.version, fee = fees.fee + excluded.fee returning id, fee)
		select efeito_conclui(chave, dono) from happened join booked on booked.id = key,
			lateral (select * from efeito_reserva(happened.id, 'notificar-vendedor',
				jsonb_build_object('fee', booked.fee, 'text', 'fee')) where @type = 'paid') reserved`,
		pgx.StrictNamedArgs{
			"first": first, "last": last, "type": eventType, "fee": fee, "day": m.today.AddDate(0, 0, -daysAgo),
		})
}

// newTeamWithBonuses has eight right balances. Three of them include a bonus, of which the handler knows nothing.
func newTeamWithBonuses(t *testing.T) *team {
	t.Helper()
	m := newFoldTeam(t)
	m.book("paid", 1, 8, 100, 5)
	m.book("bonus", 1, 3, 50, 2)
	m.book("paid", 1, 8, 100, 2)
	return m
}

const (
	withBonuses    = "250 250 250 200 200 200 200 200"
	withoutBonuses = "200 200 200 200 200 200 200 200"
)

func TestP33_UnlistedType_KeepsRightBalances(t *testing.T) {
	m := newTeamWithBonuses(t)
	m.exec(`update fees set fee = 7 where id = 'A-8'`)
	check := m.check(2)
	found := m.pass(status.Check)[0]
	const held = "an apply leaves alone: 3 (A-1, A-2, A-3). Their keys have events that the handler may not understand: \"bonus\""
	m.answers("replay show "+check, exitDone, held)
	m.answers("replay show "+check, exitDone, "new type of event, which the handler does not list: bonus")
	if first := found.Ways[0]; first.Command != "" || !strings.Contains(first.What.String(), `takes "bonus" into account`) {
		t.Errorf("the first answer is %+v", first)
	}
	m.answers("replay approve "+check, exitPartial, held)
	found = m.pass(status.Check)[0]
	if found.Ways.Offer(remedy.Approve) {
		t.Errorf("an approval is offered that would do nothing: %+v", found.Ways)
	}
	m.wantAllFees(withBonuses)

	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:19", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "unapproved")
	m.answers("replay show unapproved", exitDone, "its row may be right, because its key has events that the handler may not understand: bonus")
	m.want(exitDone, "replay", "cancel", "unapproved")
	m.wantAllFees(withBonuses)
	m.wantCorrected()

	m.configure(`events = ["paid"]`, `events = ["paid", "bonus"]`)
	m.deploy(`.type as $type | ` + feeRule + feeFold + ` | if $type == "bonus" then del(.effects) else . end`)
	m.run("run", "--once")
	m.pass()
	m.wantAllFees(withBonuses)
	m.want(exitDone, "verify", "--fail-on-difference")
}

func TestP33_UnlistedType_EachAnswerEndsTheDoubt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		answer func(m *team, check string)
		want   string
	}{
		"the type is ignored": {func(m *team, check string) {
			m.want(exitPartial, "replay", "approve", check)
			m.pass(status.Check)
			m.configure(`events = ["paid"]`, "events = [\"paid\"]\nignores = [\"bonus\"]")
			m.answer(m.pass(status.Check)[0], remedy.Repair)
		}, withoutBonuses},
		"the history is accepted": {func(m *team, check string) {
			m.answers("replay approve "+check+" --accept history", exitDone, `may not understand ("bonus"): 3`)
		}, withoutBonuses},
		"a repair of the day accepts it": {func(m *team, check string) {
			m.run("repair", check, "--yes")
			m.wantAllFees(withBonuses)
			m.want(exitDone, "repair", check, "--yes", "--accept", "history")
		}, withoutBonuses},
		"the rows are kept": {func(m *team, check string) {
			m.want(exitDone, "replay", "acknowledge", check, "--keep-rows", "--keep-messages", "--note", "bonuses")
		}, withBonuses},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeamWithBonuses(t)
			check := m.check(2)
			m.pass(status.Check)
			c.answer(m, check)
			m.pass()
			m.wantAllFees(c.want)
		})
	}
}

func TestP33_UnlistedType_KeptRowsExcuseNoOther(t *testing.T) {
	m := newTeamWithBonuses(t)
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "acknowledge", check, "--keep-rows", "--keep-messages", "--note", "bonuses")
	m.book("bonus", 4, 4, 50, 1)
	m.book("paid", 1, 8, 100, 1)
	m.exec(`update fees set fee = 7 where id = 'A-1'`)
	check = m.check(1)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, "leaves alone: 1 (A-4)")
	m.pass(status.Check)
	m.wantAllFees("350 350 350 350 300 300 300 300")
}

func TestP33_UnlistedType_TwoDoNotExcuseEachOther(t *testing.T) {
	m := newFoldTeam(t)
	m.book("paid", 1, 8, 100, 5)
	m.book("viewed", 1, 8, 0, 4)
	m.book("bonus", 1, 4, 50, 2)
	m.book("cashback", 5, 7, 5, 2)
	m.book("paid", 1, 8, 100, 2)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, `may not understand: "bonus", "cashback", "viewed". If`)
	m.pass(status.Check)
	m.wantAllFees("250 250 250 250 205 205 205 200")
}

func TestP33_UnlistedType_OfEveryKeyNeedsAnAnswer(t *testing.T) {
	m := newFoldTeam(t)
	m.book("paid", 1, 4, 100, 5)
	m.book("bonus", 1, 4, 50, 2)
	m.book("paid", 1, 4, 100, 2)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay show "+check, exitDone, "an apply leaves alone: 4 (")
	m.answers("replay approve "+check+" --dry-run", exitDone, "4 rows stay until a warning is answered")
	m.answers("replay approve "+check+" --accept history", exitDone, `may not understand ("bonus"): 4`)
	m.pass()
	m.wantAllFees("200 200 200 200")
}

// wantPlainRepair requires that a check's approval has no warning, and mends all that is wrong.
func (m *team) wantPlainRepair(daysAgo int) {
	m.t.Helper()
	check := m.check(daysAgo)
	m.pass(status.Check)
	if printed := m.want(exitDone, "replay", "approve", check).out; strings.Contains(printed, "warning") {
		m.t.Errorf("the approval warns:\n%s", printed)
	}
	m.pass()
	m.want(exitDone, "verify", "--fail-on-difference")
}

func TestP33_HarmlessHistories_StopNothing(t *testing.T) {
	t.Parallel()
	bookTenTypes := func(m *team) {
		m.book("paid", 1, 30, 100, 5)
		for number := range 10 {
			m.book(fmt.Sprint("viewed-", number), 1+2*number, 10+2*number, 0, 4)
		}
		m.book("paid", 1, 30, 100, 2)
	}
	for name, play := range map[string]func(*team){
		"ten irrelevant types": func(m *team) {
			bookTenTypes(m)
			m.exec(`update fees set fee = 7 where id in ('A-2', 'A-11', 'A-12', 'A-25')`)
		},
		"every row is wrong, and the types are ignored": func(m *team) {
			m.configure(`events = ["paid"]`, "events = [\"paid\"]\nignores = [\"viewed\"]")
			m.book("paid", 1, 30, 100, 5)
			m.book("viewed", 1, 3, 0, 2)
			m.book("paid", 1, 30, 100, 2)
			m.exec(`update fees set fee = 7`)
		},
		"a member is optional": func(m *team) {
			m.book("paid", 1, 30, 100, 5)
			m.book("paid", 1, 30, 100, 2)
			m.exec(`update evento_arquivado set payload = payload || jsonb_build_object('coupon', 'x',
					'items', jsonb_build_object('sku-' || posicao, 1)) where posicao % 3 = 0;
				update fees set fee = 7 where id in ('A-2', 'A-11', 'A-12', 'A-25')`)
		},
		"versions are global serial numbers": func(m *team) {
			m.configure(`fold = true`, `fold = true, versions = "sparse"`)
			m.book("paid", 1, 12, 100, 5)
			m.book("paid", 1, 12, 100, 2)
			m.exec(`update evento_arquivado set versao = 100 + posicao;
				update fees set fee = 7, version = (select max(versao) from evento_arquivado where pedido_id = fees.id)`)
		},
		"a row is missing": func(m *team) {
			m.book("paid", 1, 8, 100, 2)
			m.book("viewed", 1, 3, 0, 2)
			m.exec(`delete from fees where id = 'A-1'`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFoldTeam(t)
			play(m)
			m.wantPlainRepair(2)
		})
	}
}

func TestP33_RowsThatAnApplyHasMended_AccuseNoType(t *testing.T) {
	m := newFoldTeam(t)
	m.book("paid", 1, 50, 100, 5)
	m.book("viewed", 31, 50, 0, 5)
	m.book("paid", 1, 50, 100, 2)
	m.exec(`update fees set fee = 7 where substr(id, 3)::int not between 9 and 42`)
	m.want(exitDone, "replay", "queue", "--id", "slow", "--positions", "1:120", "--handler", "fees", "--apply",
		"--rows-per-second", "20")
	m.want(exitDone, "replay", "run", "slow")
	m.wantText(`select string_agg(distinct fee::text, ' ') from fees`, "200")
}

// A bug that has hit every row says nothing in favour of a type, so one question names all of them.
func TestP33_UnlistedType_IsHeldOnADayWhenAllRowsDiffer(t *testing.T) {
	m := newTeamWithBonuses(t)
	m.book("viewed", 4, 4, 0, 2)
	m.exec(`update fees set fee = fee - 90`)
	check := m.check(2)
	m.pass(status.Check)
	printed := m.want(exitPartial, "replay", "approve", check).out
	wantPhrases(t, printed, "leaves alone: 4 (A-1, A-2, A-3, A-4)", `may not understand: "bonus", "viewed". If`)
	if questions := strings.Count(printed, "--accept"); questions != 1 {
		t.Errorf("%d questions, want one:\n%s", questions, printed)
	}
	m.pass(status.Check)
	m.wantAllFees("160 160 160 110 200 200 200 200")
	m.wantCorrected()
}

// The first events of three keys have their amount under a former name, which the handler takes for nothing.
func TestP33_RenamedMember_KeepsRightBalances(t *testing.T) {
	m := newFoldTeam(t)
	m.deploy(`(.payload.price.cents // 0) as $fee | "fee" as $text` + feeFold)
	m.book("paid", 1, 3, 100, 5)
	m.book("paid", 1, 9, 100, 2)
	m.exec(`update evento_arquivado set payload = case when posicao <= 3 then '{"price": {"usd": 100}}'
		else '{"price": {"cents": 100}}' end::jsonb; update fees set fee = 7 where id = 'A-8'`)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, `3 (A-1, A-2, A-3). Their keys have events that the handler may not `+
		`understand: "paid without price.cents". If`)
	m.pass(status.Check)
	m.wantAllFees("200 200 200 100 100 100 100 100 100")

	m.configure(`events = ["paid"]`, "events = [\"paid\"]\nignores = [\"paid without price.cents\"]")
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.wantAllFees("100 100 100 100 100 100 100 100 100")
}

func TestP33_LostBeginning_HoldsAMissingRow(t *testing.T) {
	m := newTeamWithLostBeginnings(t, 1)
	m.exec(`delete from fees where id in ('A-1', 'A-2')`)
	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:45", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "unapproved")
	const feesSQL = `select string_agg(id || '=' || fee, ' ' order by id) from fees where id in ('A-1', 'A-2')`
	m.wantText(feesSQL, "A-2=400")
	m.want(exitDone, "replay", "cancel", "unapproved")

	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check+" --dry-run", exitDone, "leaves alone: 1 (A-1)")
	m.want(exitDone, "replay", "approve", check, "--accept", "history")
	m.pass()
	m.wantText(feesSQL, "A-1=100 A-2=400")
}

// newTeamWithLostBeginnings has twelve right balances. A clean-up has deleted the first three events of some.
func newTeamWithLostBeginnings(t *testing.T, cleaned int) *team {
	t.Helper()
	m := newFoldTeam(t)
	m.configure(`fold = true`, `fold = true, versions = "sparse"`)
	m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select row_number() over (order by version, n), concat('ev-', n, '-', version), 'paid', 'A-' || n, version,
			'{"cents": 1000}', @day::timestamptz + n * interval '1 second'
		from generate_series(1, 12) n, generate_series(1, 4) version where n > @cleaned or version = 4`,
		pgx.StrictNamedArgs{"day": m.today.AddDate(0, 0, -2), "cleaned": cleaned})
	m.exec(`insert into fees select 'A-' || n, 4, 400, 'fee' from generate_series(1, 12) n`)
	m.deploy(feeRule + feeFold + ` | del(.effects)`)
	return m
}

func TestP33_LostBeginning_KeepsTheRow(t *testing.T) {
	m := newTeamWithLostBeginnings(t, 1)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, "1 (A-1). The archive lacks their first events: other keys begin at version 1")
	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--order", "A-1", "--handler", "fees", "--apply")
	m.run("run", "--once")
	m.answers("replay show unapproved", exitDone, "begin at version 4, and those of other keys at 1")
	m.want(exitDone, "replay", "cancel", "unapproved")
	m.wantText(`select fee::text from fees where id = 'A-1'`, "400")

	found := m.pass(status.Check)[0]
	if !strings.HasSuffix(found.Ways[0].Command, " --accept history") {
		t.Fatalf("the first answer is %+v", found.Ways[0])
	}
	m.answer(found, remedy.Repair)
	m.pass()
	m.wantText(`select fee::text from fees where id = 'A-1'`, "100")
}

func TestP33_LostBeginning_OfMostKeysDoesNotHideItself(t *testing.T) {
	m := newTeamWithLostBeginnings(t, 8)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, "leaves alone: 8 (")
	m.pass(status.Check)
	m.wantText(`select min(fee)::text from fees`, "400")
}

func TestP33_LaterBeginning_OfRowsThatAgreeStopsNothing(t *testing.T) {
	m := newTeamWithLostBeginnings(t, 6)
	m.exec(`update fees set fee = 100 where id in ('A-2', 'A-3', 'A-4', 'A-5', 'A-6')`)
	m.wantPlainRepair(2)
}

func TestP33_LostBeginning_HoldsOnADayWhenAllRowsDiffer(t *testing.T) {
	m := newTeamWithLostBeginnings(t, 1)
	m.exec(`update fees set fee = fee + 1`)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, "leaves alone: 1 (A-1)")
}

func TestP33_UnlistedType_HoldsTheCorrectionsOfARowThatAgrees(t *testing.T) {
	m := newTeamWithBonuses(t)
	m.book("bonus", 3, 3, -50, 2)
	m.book("paid", 3, 3, 100, 2)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, "leaves alone: 3 (A-1, A-2, A-3)")
	m.pass(status.Check)
	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--order", "A-3", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "unapproved")
	m.wantCorrected()
}

func TestP33_UnlistedType_ThatChangesOnlySomeRowsAsks(t *testing.T) {
	m := newFoldTeam(t)
	m.book("paid", 1, 50, 100, 5)
	m.book("bonus", 1, 8, 50, 2)
	m.book("bonus", 9, 20, 0, 2)
	m.book("paid", 1, 50, 100, 2)
	m.wantObjection(2, "an apply leaves alone: 8 (")
}

func TestP33_UnlistedType_OfEveryKeyStopsASchedule(t *testing.T) {
	m := newTeam(t, scheduledApply)
	m.configure(`measure = "fee"`, `measure = "fee", fold = true`)
	m.deploy(feeRule + feeFold)
	m.book("paid", 1, 4, 100, 5)
	m.book("bonus", 1, 4, 50, 1)
	m.book("paid", 1, 4, 100, 1)
	m.pass()
	m.want(exitDone, "schedule", "run", "mend")
	m.pass(status.Replay)
	m.wantAllFees("250 250 250 250")
	m.wantCorrected()
}

func TestP33_IgnoredType_HidesNoWrongRow(t *testing.T) {
	m := newFoldTeam(t)
	m.configure(`events = ["paid"]`, "events = [\"paid\"]\nignores = [\"viewed\"]")
	m.book("paid", 1, 4, 100, 2)
	m.book("viewed", 1, 2, 0, 2)
	m.book("bonus", 2, 2, 50, 2)
	m.book("viewed", 2, 3, 0, 1)
	m.exec(`update fees set fee = 7 where id in ('A-1', 'A-3')`)
	m.answers("verify --fail-on-difference", exitPartial, "3 orders differ")
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, "leaves alone: 1 (A-2)")
	m.pass(status.Check)
	m.wantText(`select string_agg(fee || '@' || version, ' ' order by id) from fees`, "100@2 150@4 100@2 100@1")
}

func TestP33_LostBeginning_SparesAKeyWithASnapshot(t *testing.T) {
	m := newTeamWithLostBeginnings(t, 1)
	m.exec(`create table openings (like fees including all); insert into openings values ('A-1', 3, 300, 'fee');
		update fees set fee = 7 where id = 'A-1'`)
	m.configure(`fold = true`, `fold = true, snapshot = { table = "openings" }`)
	m.wantPlainRepair(2)
	m.wantText(`select fee::text from fees where id = 'A-1'`, "400")
}

func TestP33_NewType_IsNamedOnce(t *testing.T) {
	m := newFoldTeam(t)
	m.book("paid", 1, 3, 100, 4)
	m.book("viewed", 1, 1, 0, 4)
	for daysAgo := 3; daysAgo >= 2; daysAgo-- {
		m.book("viewed", 1, 1, 0, daysAgo)
		m.book("rated", 2, 2, 0, daysAgo)
		m.book("paid", 1, 3, 100, daysAgo)
	}
	const named = "new type of event, which the handler does not list: rated"
	first := m.check(3)
	m.answers("run --once", exitDone, named)
	m.answers("report --night", exitDone, first+": "+named)
	second := m.check(2)
	m.pass()
	if types := m.verdict(second).Left.NewTypes; types != nil {
		t.Errorf("the second night names %v", types)
	}
}

func TestConfig_ATypeIsListedOrIgnored(t *testing.T) {
	m := newFoldTeam(t)
	m.configure(`events = ["paid"]`, "events = [\"paid\"]\nignores = [\"paid\"]")
	m.answers("config check", exitUsage, `"paid" is in both events and ignores`)
}

func TestP33_UnlistedType_HoldsAMissingRow(t *testing.T) {
	m := newTeamWithBonuses(t)
	m.exec(`delete from fees where id = 'A-3'`)
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitPartial, "replay", "approve", check)
	m.pass(status.Check)
	m.wantAllFees("250 250 200 200 200 200 200")
	m.wantCorrected()
}

func TestP33_UnlistedType_AsTheNewestEventHoldsTheCorrections(t *testing.T) {
	m := newTeamWithBonuses(t)
	m.book("bonus", 1, 3, 50, 2)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, "leaves alone: 3 (A-1, A-2, A-3)")
	m.pass(status.Check)
	m.wantCorrected()
}

func TestP33_LostBeginning_EndsWithItsImport(t *testing.T) {
	m := newTeamWithLostBeginnings(t, 1)
	m.check(2)
	m.pass(status.Check)
	m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select 45 + n, 'found-' || n, 'paid', 'A-1', n, '{"cents": 1000}', now() - interval '90 days' from generate_series(1, 3) n`)
	m.run("run", "--once")
	m.pass()
	m.wantText(`select fee::text from fees where id = 'A-1'`, "400")
}

func TestP33_Objection_MissingMailOfAKeptRow(t *testing.T) {
	m := newFoldTeam(t)
	m.book("paid", 1, 2, 100, 5)
	m.events = 2
	m.archiveNextWith("A-1", 2, `{"cents": 1000}`)
	m.exec(`update fees set fee = 250, version = 2 where id = 'A-1'`)
	m.want(exitDone, "override", "add", "A-1", "--note", "a bonus")
	m.wantObjection(2, "lack an effect from before it: 1 (")
}

func TestP33_UnlistedType_IsHeldBehindManyOtherKeys(t *testing.T) {
	m := newFoldTeam(t)
	m.book("paid", 9990, 9999, 100, 5)
	m.book("bonus", 9997, 9999, 50, 2)
	m.book("paid", 9990, 9999, 100, 2)
	m.book("bonus", 9997, 9999, 50, 2)
	// These keys come first by name. Their rows are right, and their mails are missing.
	m.exec(`with happened as (
			select key, added.versao from generate_series(1, 10000) n, concat('A-0', n) key,
				evento_arquivado_acrescenta('early-' || n, 'paid', key, '{"cents": 1000}', @day::timestamptz) added)
		insert into fees select key, versao, 100, 'fee' from happened`,
		pgx.StrictNamedArgs{"day": m.today.AddDate(0, 0, -2)})
	m.replay("all", "1:20000")
	m.answers("replay approve all --dry-run", exitDone, "leaves alone: 3 (A-9997, A-9998, A-9999)")
}

func TestP33_AcceptedHistory_CoversNoLaterDoubt(t *testing.T) {
	m := newTeamWithBonuses(t)
	m.replay("all", "1:100")
	m.want(exitDone, "replay", "approve", "all", "--accept", "history", "--without-kind", notify)
	m.book("bonus", 8, 8, 50, 1)
	m.book("paid", 8, 8, 100, 1)
	m.run("replay", "run", "apply-all")
	m.wantAllFees("200 200 200 200 200 200 200 350")
}

func TestP33_UnlistedType_ThatDeletesRowsHoldsThem(t *testing.T) {
	t.Parallel()
	for name, newSite := range map[string]func(*testing.T) *team{
		"fold":  newFoldTeam,
		"plain": func(t *testing.T) *team { return newTeam(t, "") },
	} {
		t.Run(name, func(t *testing.T) {
			m := newSite(t)
			m.book("paid", 1, 9, 100, 2)
			m.book("viewed", 1, 9, 0, 2)
			m.book("closed", 1, 2, 0, 2)
			m.exec(`delete from fees where id in ('A-1', 'A-2', 'A-9')`)
			check := m.check(2)
			m.pass(status.Check)
			m.answers("replay approve "+check, exitPartial,
				`2 (A-1, A-2). Their keys have events that the handler may not understand: "closed". If`)
			m.pass(status.Check)
			m.wantText(`select string_agg(id, ' ' order by id) from fees`, "A-3 A-4 A-5 A-6 A-7 A-8 A-9")

			m.want(exitDone, "replay", "approve", check, "--accept", "history")
			m.pass()
			m.wantFee("A-1", 100)
		})
	}
}
