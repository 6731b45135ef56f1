package incidents_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/failpoint"
)

// TestP25_FileIncidents requires of a repair file what [TestP25_Incidents] requires of the other form, and that a mail
// says only what has happened.
func TestP25_FileIncidents(t *testing.T) { playFileIncidents(t, false) }

func playFileIncidents(t *testing.T, asksBank bool) {
	playIncidents(t, createOrdersSQL, func(s *site) []string {
		played := &fileIncident{
			site: s, dice: rand.New(rand.NewPCG(uint64(s.seed), 14)),
			checkedMails: map[string]bool{}, unloaded: map[string]bool{},
			bank: &bank{
				blocked: map[int]bool{}, refunds: map[int][]int{}, keys: map[string]int{},
				mails: map[string][][]repayment{},
			},
			folder: s.t.TempDir(),
		}
		var handler http.Handler = played.bank
		if asksBank {
			played.counter = newBankCounter(played.bank)
			handler = played.counter
		}
		server := httptest.NewServer(handler)
		defer server.Close()
		played.bankURL = server.URL
		played.play()
		return played.met
	})
}

// fileIncident is one drawn story of a repair file.
type fileIncident struct {
	*site
	dice            *rand.Rand
	bank            *bank
	counter         *bankCounter // It is nil unless the file has a read.
	bankURL, folder string
	orders          []*order
	checkedMails    map[string]bool
	unloaded        map[string]bool // The joined table lacks these customers for now.
	met             []string

	canary          string
	reversesRefunds bool
	// edition changes the file without changing what it does.
	edition int
}

func (i *fileIncident) file() string {
	reversal := ""
	if i.reversesRefunds {
		reversal = `undo = { url = "BANK/reverse", request = '{body: {id: .content.id, receipt: refund_receipt}}', timeout = "2s" }`
	}
	return strings.ReplaceAll(fmt.Sprintf(`
		rows = """select id, email, cents, by_card, not by_card as by_credit from orders join customers using (email)
			where repaid is null and is_loaded -- edition %d"""
		[[step]]
		name = "refund"
		when = "by_card"
		url = "BANK/refund"
		receipt = "id"
		refused_statuses = [422]
		timeout = "2s"
		%s
		[[step]]
		name = "credit"
		when = "by_credit"
		statement = "insert into credits values (@id, @cents)"
		undo = "delete from credits where order_id = @id"
		[[step]]
		name = "note"
		statement = "update orders set repaid = coalesce(@refund_receipt, 'credit') where id = @id"
		undo = "update orders set repaid = null where id = @id"
		[[step]]
		name = "mail"
		per = "email"
		url = "BANK/mail"
		timeout = "2s"`, i.edition, reversal), "BANK", i.bankURL)
}

type fileStep struct {
	name string
	play func()
}

func (i *fileIncident) play() {
	i.canary = fmt.Sprint(i.dice.IntN(3))
	i.reversesRefunds = i.dice.IntN(3) > 0
	i.say("canary %s, reversals %v", i.canary, i.reversesRefunds)
	for range 3 + i.dice.IntN(3) {
		i.addOrder()
	}
	steps := []fileStep{
		{"look", func() { i.repair("", "coupon") }},
		{"send", func() { i.repair("", "coupon", "--yes") }},
		{"send", func() { i.repair("", "coupon", "--yes") }},
		{"kill", func() { i.kill("--yes") }},
		{"kill an undo", func() { i.kill("--undo", "--yes") }},
		{"undo", func() { i.followAdvice("--undo") }},
		{"finish", func() { i.followAdvice() }},
		{"pay by hand", i.payByHand},
		{"edit an amount", i.editAmount},
		{"new order", i.addOrder},
		{"block a card", func() { i.bank.block(i.drawOrder().id, true) }},
		{"reload a table", i.unloadCustomer},
		{"edit the file", func() { i.edition++ }},
		{"pass without the file", func() { i.command("run", "--once") }},
		{"purge", func() { i.command("purge", "--older-than", "1h", "--apply", "--every-event") }},
		{"copy the file", func() { i.playCopy() }},
	}
	steps = append(steps, i.stepsAtBank()...)
	if i.dice.IntN(2) == 0 {
		i.repair("", "coupon")
	}
	for left := 3 + i.dice.IntN(4); left > 0; left-- {
		next := steps[i.dice.IntN(len(steps))]
		i.say("%s", strings.ToUpper(next.name))
		i.met = append(i.met, next.name)
		next.play()
	}
	i.say("THE END")
	i.loadCustomers()
	i.followAdvice()
	if exitCode, _ := i.run(call{args: []string{"status"}}); exitCode != exitDone {
		i.fail("status is not clean", "exit code %d", exitCode)
	}
	if *incidentCount == 1 {
		i.t.Log("\n" + strings.Join(i.story, "\n"))
	}
}

func (i *fileIncident) drawOrder() *order { return i.orders[i.dice.IntN(len(i.orders))] }

func (i *fileIncident) addOrder() {
	o := &order{
		id: len(i.orders) + 1, cents: 10 * (1 + i.dice.IntN(9)), email: fmt.Sprint("k", i.dice.IntN(3)), byCard: i.dice.IntN(3) > 0,
	}
	i.orders = append(i.orders, o)
	i.say("  %+v", *o)
	i.exec(`with customer as (insert into customers values ($2) on conflict do nothing) insert into orders values ($1, $2, $3, $4)`,
		o.id, o.email, o.cents, o.byCard)
	o.wasNamed = i.unloaded[o.email] // No query can have seen it.
}

func (i *fileIncident) payByHand() {
	if o := i.drawOrder(); len(i.repaidOf(o)) == 0 && !i.isNoted(o) && !i.mayBeRetried(o) {
		i.say("  order %d", o.id)
		o.wasPaidByHand = true
		i.exec(`update orders set repaid = 'hand' where id = $1`, o.id)
	}
}

func (i *fileIncident) editAmount() {
	if o := i.drawOrder(); len(i.repaidOf(o)) == 0 && !o.mayHaveBegun {
		o.cents++
		i.say("  order %d has %d", o.id, o.cents)
		i.exec(`update orders set cents = $2 where id = $1`, o.id, o.cents)
	}
}

// unloadCustomer hides a customer from the query. An order that no plan has seen cannot be missed.
func (i *fileIncident) unloadCustomer() {
	email := i.drawOrder().email
	i.say("  %s", email)
	i.unloaded[email] = true
	i.exec(`update customers set is_loaded = false where email = $1`, email)
	for _, o := range i.orders {
		o.wasNamed = o.wasNamed || (o.email == email && len(i.repaidOf(o)) == 0)
	}
}

func (i *fileIncident) loadCustomers() {
	i.exec(`update customers set is_loaded = true`)
	for _, o := range i.orders {
		o.wasNamed = o.wasNamed && (!i.unloaded[o.email] || len(i.repaidOf(o)) > 0)
	}
	clear(i.unloaded)
}

func (i *fileIncident) kill(flags ...string) {
	points := []string{
		failpoint.AfterPlan, failpoint.BeforeReserve, failpoint.AfterReserve, failpoint.RequestWritten,
		failpoint.AfterCall, failpoint.AfterRecord, failpoint.BeforeCheckpoint, failpoint.BeforeConclude,
	}
	at := fmt.Sprint(points[i.dice.IntN(len(points))], ":", 1+i.dice.IntN(5))
	i.say("  at %s", at)
	i.repair(at, "coupon", flags...)
	for _, o := range i.orders {
		o.mayHaveBegun = true
	}
	i.outliveKilledProcess()
}

// playCopy looks at the plan of the same file under another name, which must stop if it would repeat a step.
func (i *fileIncident) playCopy() {
	mustStop := false
	for _, o := range i.orders {
		if i.counter != nil && (o.byCard || i.counter.isDown(o.id)) {
			continue // The read keeps it out of the copy.
		}
		mustStop = mustStop || (len(i.repaidOf(o)) > 0 && !i.isNoted(o) && !i.unloaded[o.email])
	}
	if r := i.repair("", "copy"); mustStop && !r.needs("equal-step") {
		i.fail("may repeat", "the copy needs %v", r.Needs)
	}
}

// command runs a command without the file.
func (i *fileIncident) command(args ...string) string {
	exitCode, stdout := i.run(call{args: args})
	if exitCode != exitDone && exitCode != exitPartial {
		i.fail("advice fails", "exit code %d", exitCode)
	}
	i.requireNothingWrong()
	return stdout
}

// repair runs the file under a name, and judges what it says by the model.
func (i *fileIncident) repair(killedAt, name string, flags ...string) (r report) {
	path := filepath.Join(i.folder, name+".toml")
	must(i.t, os.WriteFile(path, []byte(i.withRead(i.file())), 0o600))
	// A credit belongs in the mail as a refund does, and the bank's server takes the mails too.
	meant := []string{"--accept", "doubt:skipping-member", "--accept", "doubt:late-request"}
	args := slices.Concat([]string{"repair", path, "--nothing-sent", "--json", "--canary", i.canary}, meant, flags)
	exitCode, stdout := i.run(call{args: args, killedAt: killedAt})
	i.requireNothingWrong()
	if exitCode == exitKilled || strings.Contains(i.lastOutput, "has no repair named") {
		return report{exitCode: exitCode}
	}
	if err := json.Unmarshal([]byte(stdout), &r); err != nil {
		i.fail("repair fails", "exit code %d", exitCode)
	}
	r.exitCode = exitCode
	i.say("      %s %v", r.Outcome, r.Needs)
	isComplete := exitCode == exitDone && r.Outcome != "planned" && name == "coupon"
	switch {
	case isComplete && len(flags) > 0 && flags[0] == "--undo":
		i.requireAllUndone()
	case isComplete && !slices.Contains(flags, "--undo"):
		i.requireAllRepaid()
	case exitCode != exitDone && len(r.Needs) == 0:
		i.fail("nothing named", "exit code %d", exitCode)
	}
	return r
}
