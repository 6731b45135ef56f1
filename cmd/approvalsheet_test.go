package cmd

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

var (
	sheetCases = flag.Int("sheets.cases", 16, "number of drawn sites in TestP17_SheetIsWhatTheApplyDoes")
	sheetFrom  = flag.Int("sheets.from", 1, "seed of the first of them")
)

// billingProgram charges each event, and mails a receipt. A row has the amount of its key's newest event.
const billingProgram = `.payload as $paid | {state: {fee: $paid.cents, text: "", currency: $paid.currency}, effects: [
	{kind: "notificar-vendedor", content: $paid},
	{kind: "receipt", content: {to: "\(.key)@example.com", total: $paid}}]}`

// newChargingTeam bills in several currencies. receiptRule has further settings of the receipts.
func newChargingTeam(t *testing.T, receiptRule string) *team {
	t.Helper()
	m := newTeam(t, "[effects.receipt]\nmode = 'aplicar'\nprovider = 'p'\n"+receiptRule)
	m.configure(`effects = ["notificar-vendedor"]`, `effects = ["notificar-vendedor", "receipt"]`,
		`text = "" }`, `text = "", currency = "" }`)
	m.exec(`alter table fees add currency text`)
	m.deploy(billingProgram)
	return m
}

// bill archives an event of a key, and returns its position.
func (m *team) bill(key string, cents int, currency string, daysAgo int) int {
	m.events++
	m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select $1::int, 'ev-' || $1::int, 'paid', $2::text, (select count(*) + 1 from evento_arquivado where pedido_id = $2),
			jsonb_build_object('cents', $3::int, 'currency', $4::text), $5::timestamptz + $1::int * interval '1 minute'`,
		m.events, key, cents, currency, m.today.AddDate(0, 0, -daysAgo))
	return m.events
}

// writeRow plays a consumer that writes the row of a key for its newest event, with an error in the amount.
func (m *team) writeRow(key string, wrongBy int) {
	m.exec(`insert into fees select pedido_id, versao, (payload ->> 'cents')::int + $2, '', payload ->> 'currency'
		from evento_arquivado where pedido_id = $1 order by versao desc limit 1
		on conflict (id) do update set version = excluded.version, fee = excluded.fee`, key, wrongBy)
}

// attempt plays a consumer that tries an effect of an event. An empty failure is a success.
func (m *team) attempt(position int, kind, failure string, wrongBy int) {
	m.exec(`select case when @failure::text = '' then efeito_conclui(chave, dono)::text
			else efeito_falha(chave, dono, @failure)::text end
		from evento_arquivado event,
			lateral (select payload || jsonb_build_object('cents', (payload ->> 'cents')::int + @wrong_by)) told(paid),
			efeito_reserva(event.id, @kind::text, case when @kind = 'receipt'
				then jsonb_build_object('to', pedido_id || '@example.com', 'total', paid) else paid end)
		where posicao = @position and situacao = 'minha'`,
		pgx.StrictNamedArgs{"position": position, "kind": kind, "failure": failure, "wrong_by": wrongBy})
}

func (m *team) sheetOf(arguments ...string) record.ApprovalSheet {
	m.t.Helper()
	shown := m.want(exitDone, slices.Concat([]string{"replay", "approve", "--dry-run", "--json"}, arguments)...)
	return decode[record.ApprovalPreview](m.t, shown.out).AsSheet()
}

// drawnBilling is a site on which consumers, reviewers, repair files and people have had their hands.
type drawnBilling struct {
	*team
	random     *rand.Rand
	keys       []string
	currencies map[string]string
	isOrdered  bool
}

func (d drawnBilling) sometimes(percent int) bool { return d.random.IntN(100) < percent }

func pickOne[T any](d drawnBilling, from ...T) T { return from[d.random.IntN(len(from))] }

func drawBilling(t *testing.T, seed int) drawnBilling {
	t.Helper()
	d := drawnBilling{random: rand.New(rand.NewPCG(uint64(seed), 0)), currencies: map[string]string{}}
	rule := pickOne(d, "", "after = 'notificar-vendedor'\n") + pickOne(d, "", "", "max_age = '120h'\n") +
		pickOne(d, "", "", "when = 'se-gravado'\n")
	d.team = newChargingTeam(t, rule)
	d.isOrdered = d.sometimes(35)
	if d.isOrdered {
		d.configure(`events = ["paid"]`, "events = [\"paid\"]\nordered = true")
	}
	if d.sometimes(30) { // The currency is then a column of the team.
		d.configure(`, currency = "" }`, ` }`)
		d.deploy(strings.Replace(billingProgram, `, currency: $paid.currency`, "", 1))
	}
	t.Logf("ordered: %v; receipts: %q", d.isOrdered, rule)
	for n := range 8 {
		key := fmt.Sprint("K-", n)
		currency := pickOne(d, "EUR", "CHF", "JPY")
		d.keys = append(d.keys, key)
		d.currencies[key] = currency
		for _, daysAgo := range pickOne(d, []int{2}, []int{9, 2}, []int{3, 2}) {
			d.bill(key, 100+d.random.IntN(900), currency, daysAgo)
		}
		if d.sometimes(70) {
			d.writeRow(key, pickOne(d, 0, 7))
		}
	}
	return d
}

// disturbEffects has a consumer try some effects, and a reviewer decide some of those that need one.
func (d drawnBilling) disturbEffects(percent int, mayErr bool) {
	for position := 1; position <= d.events; position++ {
		for _, kind := range []string{notify, "receipt"} {
			if !d.sometimes(percent) {
				continue
			}
			failure := pickOne(d, "", "", "falha-ambigua", "recusado", "nao-enviado")
			wrongBy := 0
			if mayErr && failure == "" && kind == notify && d.sometimes(50) {
				wrongBy = 30
			}
			d.t.Logf("ev-%d:%s ends with %q, wrong by %d", position, kind, failure, wrongBy)
			d.attempt(position, kind, failure, wrongBy)
		}
	}
}

func (d drawnBilling) review() {
	d.exec(`update efeito_aplicado set quarentena_ate = now() - interval '1 minute' where estado = 'incerto'`)
	for _, key := range strings.Fields(d.text(`select coalesce(string_agg(chave, ' ' order by chave), '')
		from efeito_aplicado where estado = 'incerto'`)) {
		if verdict := pickOne(d, "", "confirm", "resend", "discard"); verdict != "" {
			d.t.Logf("%s: %s", key, verdict)
			d.run("review", "decide", key, verdict, "--note", "asked the provider")
		}
	}
	// Later effects of an ordered key would wait for a resend that only a sweep sends.
	if d.isOrdered {
		d.run("sweep")
	}
}

func (d drawnBilling) disturbRows() {
	for _, key := range d.keys {
		action := pickOne(d, "mend", "edit", "override", "move on", "", "", "", "", "", "")
		d.t.Logf("%s: %s", key, action)
		switch action {
		case "mend":
			d.writeRow(key, 0)
		case "edit":
			d.exec(`update fees set fee = 1 where id = $1`, key)
		case "override":
			d.run("override", "add", key, "--handler", "fees", "--note", "meant")
		case "move on":
			d.bill(key, 50, d.currencies[key], 1)
			d.writeRow(key, 0)
		}
	}
}

type billedRow struct {
	Key, Currency string
	Fee           int
}

func (m *team) billedRows() map[string]billedRow {
	rows, err := m.pool.Query(m.t.Context(), `select id, coalesce(currency, ''), fee from fees`)
	m.must(err)
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[billedRow])
	m.must(err)
	byKey := map[string]billedRow{}
	for _, row := range list {
		byKey[row.Key] = row
	}
	return byKey
}

// figures are the numbers of a sheet, or of what has happened, by name. Those that are zero are left out.
type figures map[string]int

func (f figures) add(number int, name ...string) {
	path := strings.Join(name, " ")
	f[path] += number
	if f[path] == 0 {
		delete(f, path)
	}
}

func figuresOfSheet(sheet record.ApprovalSheet) figures {
	whole := func(number string) int {
		value, _ := strconv.Atoi(number)
		return value
	}
	said := figures{}
	said.add(int(sheet.Rows.Changed), "changed rows")
	said.add(int(sheet.Rows.New), "new rows")
	for _, sum := range sheet.Rows.ChangedSums {
		said.add(whole(sum.Before), "changed from", sum.Currency)
		said.add(whole(sum.After), "changed to", sum.Currency)
	}
	for _, sum := range sheet.Rows.NewSums {
		said.add(whole(sum.After), "new", sum.Currency)
	}
	for _, effects := range sheet.Effects {
		said.add(int(effects.Count), effects.Kind)
		said.add(int(effects.Recipients.Count), effects.Kind, "recipients")
		for _, sum := range effects.Sums {
			if !effects.IsCorrection {
				said.add(whole(sum.Total.String()), effects.Kind, sum.Currency)
			}
		}
	}
	return said
}

// figuresSince returns what the table and the provider's books show beyond some earlier rows and keys.
func (m *team) figuresSince(rows map[string]billedRow, sentKeys []string) figures {
	done := figures{}
	for key, row := range m.billedRows() {
		switch before, existed := rows[key]; {
		case !existed:
			done.add(1, "new rows")
			if row.Currency != "" { // Otherwise nothing names the currency, and the sheet must have no sum.
				done.add(row.Fee, "new", row.Currency)
			}
		case before != row:
			done.add(1, "changed rows")
			done.add(before.Fee, "changed from", before.Currency)
			done.add(row.Fee, "changed to", row.Currency)
		}
	}
	recipients := map[string]bool{}
	for _, key := range m.provider.Keys() {
		if slices.Contains(sentKeys, key) {
			continue
		}
		_, kind, _ := strings.Cut(strings.Split(key, "~")[0], ":")
		done.add(m.provider.Delivered(key), kind)
		paid := gjson.ParseBytes(m.provider.Bodies(key)[0])
		if kind == "receipt" {
			recipients[paid.Get("to").Str] = true
			paid = paid.Get("total")
		}
		if kind != "corrigir" {
			done.add(int(paid.Get("cents").Int()), kind, paid.Get("currency").Str)
		}
	}
	done.add(len(recipients), "receipt", "recipients")
	return done
}

// TestP17_SheetIsWhatTheApplyDoes compares the sheet of an approval with the table and with the provider's books.
func TestP17_SheetIsWhatTheApplyDoes(t *testing.T) {
	t.Parallel()
	for i := range *sheetCases {
		t.Run(fmt.Sprint(*sheetFrom+i), func(t *testing.T) {
			skipUnlessDrawn(t, i < 2)
			d := drawBilling(t, *sheetFrom+i)
			d.disturbEffects(25, true)
			approval := []string{"drawn"}
			d.want(exitDone, "replay", "queue", "--id", "drawn", "--positions", fmt.Sprint("1:", d.events), "--handler", "fees")
			d.run("replay", "run", "drawn")
			d.disturbEffects(10, false)
			d.review()
			if d.sometimes(40) {
				d.repairWith("lost", `select n as id, 'k-' || n || '@example.com' as "to" from generate_series(2, 3) n`,
					"provider = 'p'", besideTheCheck...)
			}
			if d.sometimes(30) && d.int(`select count(*) from fees where id <= 'K-1'`) > 0 {
				d.repairWith("promise", `select id from fees where id <= 'K-1' and fee > 5`,
					`statement = "update fees set fee = 5 where id = @id"`)
			}
			d.disturbRows()
			if d.sometimes(25) {
				approval = append(approval, "--without-order", pickOne(d, d.keys...))
			}
			if d.sometimes(25) {
				approval = append(approval, "--without-kind", pickOne(d, notify, "receipt"))
			}
			for _, name := range []string{"unrecorded", "overtaken", "repeat", "edit", "unversioned"} {
				if d.sometimes(50) {
					approval = append(approval, "--accept", name)
				}
			}
			sheet := d.sheetOf(approval...)
			shown := d.run(append([]string{"replay", "approve"}, approval...)...)
			want := exitDone
			if strings.Contains(shown.out, "this is held back, unless") {
				want = exitPartial
			}
			if shown.code != want {
				t.Fatalf("the approval exits with %d, want %d:\n%s%s", shown.code, want, shown.out, shown.errout)
			}
			rows := d.billedRows()
			sentKeys := d.provider.Keys()
			ran := d.run("replay", "run", "apply-drawn")
			said := figuresOfSheet(sheet)
			done := d.figuresSince(rows, sentKeys)
			if !maps.Equal(said, done) {
				t.Errorf("the sheet said\n%v\nand the apply did\n%v\n%v\n%s%s", said, done, d.provider.Keys(), shown.out, ran.out)
			}
		})
	}
}

func TestApproval_CountsOnlyWhatWillGo(t *testing.T) {
	m := newTeamWithLostMails(t)
	m.sendLostMails()
	check := m.check(2)
	m.pass(status.Check)
	lines := strings.Split(m.want(exitDone, "replay", "approve", check).out, "\n")
	if want := []string{
		"                         count  amount    sum",
		"send notificar-vendedor      3  fee     1,500",
		"writes    no row will be written",
		"holds     notificar-vendedor: 2 go to review, because a repair may have sent them (lost)",
	}; !slices.Equal(lines[:4], want) || !strings.HasPrefix(lines[4], "request   notificar-vendedor to p, for 3 addresses: {") {
		t.Errorf("the approval begins with %q, want %q and a request", lines[:5], want)
	}
	m.run("run", "--once")
	m.wantHandlerSent("ev-4 ev-5 ev-6")
}

func TestApproval_SumsAPartlyOverriddenRowAsItWillBe(t *testing.T) {
	for member, want := range map[string]string{"fee": "fee (CHF) 0 90,000", "currency": "fee (JPY) 90,000 600"} {
		t.Run(member, func(t *testing.T) {
			m := newChargingTeam(t, "")
			m.cover(notify, "receipt")
			m.bill("K-1", 600, "CHF", 2)
			m.exec(`insert into fees values ('K-1', 1, 90000, '', 'JPY')`)
			m.replay("all", "1:1")
			m.want(exitDone, "override", "add", "K-1", "--handler", "fees", "--member", member, "--note", "meant")
			said := figuresOfSheet(m.sheetOf("all", "--accept", "edit"))
			wantCells(t, m.want(exitDone, "replay", "approve", "all", "--accept", "edit").out, want)
			rows := m.billedRows()
			m.run("replay", "run", "apply-all")
			if done := m.figuresSince(rows, nil); !maps.Equal(said, done) {
				t.Errorf("the sheet said\n%v\nand the apply did\n%v", said, done)
			}
		})
	}
}

func TestApproval_SaysWhereAFoldHasLeftItsSimulation(t *testing.T) {
	const caveat = "the sums do not hold for 1 row"
	for name, story := range map[string]struct {
		afterSimulation func(*team)
		wantFee         string
	}{
		"nothing": {func(*team) {}, "510"},
		"an override of a row that is behind": {func(m *team) {
			m.want(exitDone, "override", "add", "P-1", "--handler", "fees", "--member", "fee", "--note", "meant")
		}, "460"},
		"a further event": {func(m *team) {
			m.archiveNext("P-1", 1)
			m.exec(`update fees set fee = 470, version = 3 where id = 'P-1'`)
		}, "520"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFoldTeam(t)
			m.trade(2, 1)
			m.exec(`update fees set fee = 450`)
			m.archiveNext("P-1", 2)
			m.replay("all", "1:2")
			story.afterSimulation(m)
			sheet := m.sheetOf("all")
			shown := m.want(exitDone, "replay", "approve", "all").out
			m.run("replay", "run", "apply-all")
			m.wantAllFees(story.wantFee)
			sumHolds := sheet.Rows.ChangedSums[0].After == story.wantFee
			if sumHolds == strings.Contains(shown, caveat) {
				t.Errorf("the apply has written %s after this sheet:\n%s", story.wantFee, shown)
			}
		})
	}
}

func TestApproval_SaysWhatFollowsFromLeavingOutTheFirstEffect(t *testing.T) {
	m := newChargingTeam(t, "after = 'notificar-vendedor'\n")
	m.bill("K-1", 600, "CHF", 2)
	m.replay("all", "1:1")
	m.answers("replay approve all --without-kind "+notify, exitDone, "receipt: 1 cannot go without the effect before it")
	m.run("replay", "run", "apply-all")
	m.answers("replay approve all --without-kind "+notify, exitDone, "apply-all is partial, so nothing was queued")
}

func TestApproval_CountsNoEffectBehindOneThatLacksItsFirst(t *testing.T) {
	m := newChargingTeam(t, "after = 'notificar-vendedor'\n")
	m.configure(`events = ["paid"]`, "events = [\"paid\"]\nordered = true")
	m.bill("K-1", 600, "CHF", 3)
	m.attempt(m.bill("K-1", 700, "CHF", 2), notify, "", 0)
	m.replay("all", "1:2")
	said := figuresOfSheet(m.sheetOf("all", "--without-kind", notify))
	m.want(exitDone, "replay", "approve", "all", "--without-kind", notify)
	m.run("replay", "run", "apply-all")
	if said["receipt"] != 0 || len(m.provider.Keys()) != 0 {
		t.Errorf("the sheet said %v, and the provider has got %v", said, m.provider.Keys())
	}
}

func TestApproval_WarnsOfAMissingEffectOfAKeptRow(t *testing.T) {
	m := newChargingTeam(t, "")
	m.bill("K-1", 454, "EUR", 2)
	m.writeRow("K-1", -447)
	m.want(exitDone, "override", "add", "K-1", "--handler", "fees", "--note", "promised")
	m.replay("all", "1:1")
	m.answers("replay approve all --dry-run", exitDone, "the handler's values, and not the kept ones")
}
