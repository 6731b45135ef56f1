package incidents_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

// TestP31_SupportIncidents requires that no order is paid twice, and that a repair calls itself complete only if each
// is paid and noted. Support acts at any moment, a trigger takes writes back, and a follow-up file repeats work.
func TestP31_SupportIncidents(t *testing.T) {
	playIncidents(t, createClaimsSQL, func(s *site) []string {
		played := &supportIncident{site: s, dice: rand.New(rand.NewPCG(uint64(s.seed), 31)), folder: s.t.TempDir()}
		played.till = &till{paid: map[int]int{}, keys: map[string]bool{}, mishaps: map[int]func() int{}}
		server := httptest.NewServer(played.till)
		defer server.Close()
		played.tillURL = server.URL
		played.play()
		return played.met
	})
}

// supportIncident is one drawn story of a right file, in a shop where others are at work too.
type supportIncident struct {
	*site
	dice            *rand.Rand
	till            *till
	tillURL, folder string
	form            fileForm
	canary          string
	orders          int
	// wasNamed has the orders that a proof has named as still found.
	wasNamed []int
	met      []string
	// support ends when its work beside a run has.
	support sync.WaitGroup
}

// quickConfig shortens the pauses between retries.
const quickConfig = "[ledger]\nsweep_age = \"4s\"\nmargin = \"500ms\"\n"

func (i *supportIncident) meet(what string) {
	i.say("%s", strings.ToUpper(what))
	i.met = append(i.met, what)
}

func (i *supportIncident) play() {
	i.orders = 4 + i.dice.IntN(3)
	i.canary = strconv.Itoa(i.dice.IntN(3))
	i.form = fileForm{
		pays:    []string{paysByRequest, paysByRequest, paysAfterRead, paysByStatement, paysByBalance}[i.dice.IntN(5)],
		isFirst: i.dice.IntN(2) == 0,
	}
	i.say("%d orders, canary %s, %+v", i.orders, i.canary, i.form)
	i.exec(`insert into customers select g, 0 from generate_series(0, 2) g`)
	i.exec(`insert into claims (id, customer, cents) select g, g % 3, 100 * g + 7 from generate_series(1, $1) g`, i.orders)
	if i.dice.IntN(3) == 0 {
		i.meet("a trigger takes a note back")
		i.exec(`update claims set loses_note = true where id = $1`, 2+i.dice.IntN(i.orders-1))
	}
	i.repair("first", i.form)
	i.drawSupport()
	i.finish("first", i.form)
	i.requireComplete()
	if i.form.pays != paysByBalance && i.dice.IntN(2) == 0 {
		i.followUp()
	}
	if *incidentCount == 1 {
		i.t.Log("\n" + strings.Join(i.story, "\n"))
	}
}

// payByHand is what support does. It notes the order in the table, unless the file's read can see the payment.
func (i *supportIncident) payByHand(id int) {
	if i.form.isRequest() && !i.till.payUnlessPaid(id, centsOf(id)) {
		return
	}
	i.say("      support pays order %d", id)
	switch i.form.pays {
	case paysByRequest:
		i.exec(`update claims set note = 'by hand', loses_note = false where id = $1`, id)
	case paysByStatement, paysByBalance:
		i.exec(`with paid as (update claims set note = 'by hand', loses_note = false where id = $1 and note is null returning *)
			update customers set balance = balance + cents from paid where customers.id = customer`, id)
	}
}

// payUnderLock commits support's payment only when a statement of the repair waits for that order, and so has read it.
func (i *supportIncident) payUnderLock(id int) {
	const isAwaitedSQL = `select exists (select from pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid)))`
	i.exec(`begin`)
	i.payByHand(id)
	i.support.Go(func() {
		for isAwaited := false; !isAwaited; time.Sleep(5 * time.Millisecond) {
			if i.database.QueryRow(i.t.Context(), isAwaitedSQL).Scan(&isAwaited) != nil {
				return
			}
		}
		i.exec(`commit`)
	})
}

func centsOf(id int) int { return 100*id + 7 }

// drawSupport chooses the moment at which support pays an order.
func (i *supportIncident) drawSupport() {
	id := 1 + i.dice.IntN(i.orders)
	switch moment := i.dice.IntN(5); {
	case moment == 0:
		i.meet("support pays after the plan")
		i.payByHand(id)
	case i.form.pays == paysByStatement && !i.form.isFirst:
		i.meet("support holds a row while its statement waits")
		i.payUnderLock(id)
	case !i.form.isRequest():
	case moment == 1:
		i.meet("support pays during a slow request")
		i.till.mishaps[1] = func() int {
			i.payByHand(max(id, 2))
			time.Sleep(time.Second) // The promise is that of a reading which is at most so old.
			return 0
		}
	case moment == 2:
		i.meet("support pays before a retry")
		i.till.mishaps[id] = func() int { i.payByHand(id); return 503 }
	case moment == 3:
		i.meet("support pays during a stop")
		i.till.mishaps[id] = func() int {
			i.exec(stopAllSQL)
			i.support.Go(func() { i.liftAfterPaying(id) })
			return 503
		}
	default:
		i.meet("a retry without support")
		i.till.mishaps[id] = func() int { return 503 }
	}
}

func (i *supportIncident) liftAfterPaying(id int) {
	const hasFailedSQL = `select exists (select from efeito_ocorrencia where tipo = 'falha-ambigua')`
	for hasFailed := false; !hasFailed; time.Sleep(10 * time.Millisecond) {
		if i.database.QueryRow(i.t.Context(), hasFailedSQL).Scan(&hasFailed) != nil {
			return
		}
	}
	i.till.lock.Lock()
	defer i.till.lock.Unlock()
	i.payByHand(id)
	i.exec(`delete from efeito_parada`)
}

const stopAllSQL = `insert into efeito_parada (tipo_efeito, nomes, por, nota) values ('', '{}', 'support', 'outage')`

func (i *supportIncident) repair(name string, form fileForm, flags ...string) (said authorReport) {
	path := filepath.Join(i.folder, name+".toml")
	must(i.t, os.WriteFile(path, []byte(form.text(i.tillURL)), 0o600))
	args := append([]string{"repair", path, "--nothing-sent", "--json", "--canary", i.canary}, flags...)
	exitCode, stdout := i.run(call{config: quickConfig, args: args})
	i.support.Wait()
	if json.Unmarshal([]byte(stdout), &said) != nil || (exitCode == exitDone) != (len(said.Needs) == 0) {
		i.fail("repair fails", "exit code %d", exitCode)
	}
	i.say("      %s %v", said.Outcome, said.Needs)
	i.requireNothingTwice()
	return said
}

// finish follows the advice until the repair is complete.
func (i *supportIncident) finish(name string, form fileForm) {
	const mostRounds = 12
	flags := []string{"--yes"}
	for range mostRounds {
		said := i.repair(name, form, flags...)
		if len(said.Needs) == 0 {
			return
		}
		flags = []string{"--yes"}
		for _, n := range said.Needs {
			i.met = append(i.met, "need "+n.Kind)
			flags = append(flags, i.answer(n)...)
		}
	}
	i.fail("advice goes in a circle", "after %d rounds", mostRounds)
}

// answer returns the flags for the next run.
func (i *supportIncident) answer(n need) (flags []string) {
	switch n.Kind {
	case "new-plan", "left-rows", "canary", "overtaken-rows":
	case "uncertain": // The provider's books show support's payment, and none under the key.
		for _, key := range n.Keys {
			i.run(call{args: []string{"review", "decide", key, "discard", "--force", "--note", "support has paid"}})
		}
	case "doubt:own-write":
		if i.form.pays != paysByBalance {
			i.fail("false alarm", "%+v", n)
		}
		return []string{"--accept", n.Kind}
	case "doubt:still-found", "other-values", "hidden-rows":
		for _, key := range n.Keys {
			id, _ := strconv.Atoi(key) // The model knows no order 0.
			i.wasNamed = append(i.wasNamed, id)
			if n.Kind != "hidden-rows" && !slices.Contains(i.idsWhere("loses_note"), id) {
				i.fail("false alarm", "%+v", n)
			}
			flags = append(flags, "--is-right", key)
		}
	default:
		i.fail("unexpected need", "%+v", n)
	}
	return flags
}

func (i *supportIncident) idsWhere(condition string) []int {
	i.till.lock.Lock()
	defer i.till.lock.Unlock()
	rows, _ := i.database.Query(i.t.Context(), `select id from claims where `+condition+` order by id`)
	ids, err := pgx.CollectRows(rows, pgx.RowTo[int])
	must(i.t, err)
	return ids
}

const balanceOfClaimSQL = `(select balance from customers where id = customer)`

const owedToCustomerSQL = `(select sum(cents) from claims other where other.customer = claims.customer)`

func (i *supportIncident) requireNothingTwice() {
	for id := 1; id <= i.orders; id++ {
		if paid := i.till.paidFor(id); paid > centsOf(id) {
			i.fail("paid twice", "order %d has got %d", id, paid)
		}
	}
	if ids := i.idsWhere(balanceOfClaimSQL + ` > ` + owedToCustomerSQL); len(ids) > 0 {
		i.fail("paid twice", "the customers of the orders %v have too much", ids)
	}
}

func (i *supportIncident) requireComplete() {
	for id := 1; id <= i.orders && i.form.isRequest(); id++ {
		if paid := i.till.paidFor(id); paid != centsOf(id) {
			i.fail("complete with wrong money", "order %d has got %d", id, paid)
		}
	}
	if ids := i.idsWhere(balanceOfClaimSQL + ` <> ` + owedToCustomerSQL); !i.form.isRequest() && len(ids) > 0 {
		i.fail("complete with wrong money", "the customers of the orders %v have a wrong balance", ids)
	}
	// A read that skips a paid order vouches for it.
	for _, id := range i.idsWhere(`note is null and tried`) {
		if !slices.Contains(i.wasNamed, id) && i.form.pays != paysAfterRead {
			i.fail("complete with a lost write", "order %d has lost its note, and nobody was told", id)
		}
	}
}

// followUp sends a second file for all orders that the first has paid, with other ids, another spelling, or both.
func (i *supportIncident) followUp() {
	form := i.form
	form.isFollowUp = true
	form.hasOtherIDs = i.dice.IntN(3) > 0
	form.isRespelt = !form.hasOtherIDs || i.dice.IntN(2) == 0
	i.meet(fmt.Sprintf("a follow-up file, other ids: %v, respelt: %v", form.hasOtherIDs, form.isRespelt))
	for range 2 {
		if said := i.repair("second", form, "--yes"); !said.needs("doubt:other-repair") {
			i.fail("repeat not named", "%+v", said.Needs)
		}
	}
}
