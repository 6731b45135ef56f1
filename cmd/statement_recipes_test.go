package cmd

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"testing"

	"reprise.dev/reprise/ledger"
)

// billing has six accounts with one bill each. The tax of 10% is twice in the totals of the even ones.
const billing = `
	create table accounts (id bigint primary key, balance bigint not null);
	create table bills (id bigint primary key, account bigint, net bigint, tax bigint, total bigint, transfer_id text);
	create table entries (id bigserial primary key, account bigint not null, cents bigint not null, corrects bigint);
	create table jobs (id bigserial primary key, class text not null, args jsonb not null);
	create table rates (valid_from timestamptz primary key, percent numeric not null);
	insert into bills select g, g, 1000 * g, 100 * g, 1200 * g - 100 * g * (g % 2) from generate_series(1, 6) g;
	insert into accounts select account, total from bills;
	insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
	select id, 'ev-' || id, 'bill.issued', id, 1, to_jsonb(bills),
		'2026-10-14T12:00:00Z'::timestamptz + id * interval '1 minute'
	from bills`

const (
	balancesSQL   = `select string_agg(balance::text, ' ' order by id) from accounts`
	wrongBalances = "1100 2400 3300 4800 5500 7200"
	rightBalances = "1100 2200 3300 4400 5500 6600"
)

// billingSite has those tables, and the configuration of a recipe.
func billingSite(t *testing.T, section string) *site {
	t.Helper()
	s := newStorySite(t, ledger.Keep, "")
	s.must(os.WriteFile(s.config, []byte(recipe(t, section, "toml")), 0o600))
	s.exec(billing)
	return s
}

// repairDay simulates the day and applies the approved simulation; both end with the code.
func (s *site) repairDay(id string, code int) {
	s.t.Helper()
	s.want(exitDone, "replay", "queue", "--id", "sim-"+id, "--from", "2026-10-14", "--to", "2026-10-15")
	s.want(code, "replay", "run", "sim-"+id)
	s.want(exitDone, "replay", "approve", "sim-"+id, "--id", id)
	s.want(code, "replay", "run", id)
}

// readsTheTable makes a recipe read each bill as it is now.
func (s *site) readsTheTable() {
	s.configure("cross join jsonb_populate_record(null::bills, e.payload) b", "join bills b on b.id = e.key::bigint")
}

func (s *site) wantText(sql, want string) {
	s.t.Helper()
	if got := s.text(sql); got != want {
		s.t.Errorf("%s\n got %s\nwant %s", sql, got, want)
	}
}

func TestRecipe_BookADifference(t *testing.T) {
	t.Parallel()
	s := billingSite(t, "Book a difference")
	s.prints(`{"@account":2,"@cents":200}`, exitDone, "handler", "try", "ev-2")
	s.wantText(balancesSQL, wrongBalances)
	s.exec(`update accounts set balance = balance - 7 where id = 2`)
	s.repairDay("first", exitDone)
	s.applyAll("again", exitDone)
	s.wantText(balancesSQL, "1100 2193 3300 4400 5500 6600")
	s.want(exitDone, "verify", "--from", "2026-10-14", "--to", "2026-10-15")
}

func TestRecipe_CompensatingEntry(t *testing.T) {
	t.Parallel()
	s := billingSite(t, "Append a compensating entry")
	const entriesSQL = `
		select string_agg(e.account || ':' || e.cents || coalesce(' of ' || first.account, ''), ', '
			order by e.account, e.id)
		from entries e left join entries first on first.id = e.corrects`
	s.repairDay("first", exitDone)
	s.exec(`update bills set total = net + tax`)
	s.applyAll("mended", exitDone)
	s.wantText(entriesSQL, "2:-200, 4:-400, 6:-600")
	s.configure("'account', b.account", "'account', case b.id when 2 then 1 else b.account end",
		"where b.total", "where b.id <> 4 and b.total")
	s.repairDay("second", exitDone)
	s.wantText(entriesSQL, "1:-200 of 2, 2:-200, 2:200 of 2, 4:-400, 4:400 of 4, 6:-600")
	s.configure("b.id <> 4 and ", "", "b.tax - b.total)", "b.tax - b.total + case b.id when 4 then 300 else 0 end)")
	s.repairDay("third", exitDone)
	s.applyAll("again", exitDone)
	s.wantText(entriesSQL, "1:-200 of 2, 2:-200, 2:200 of 2, 4:-400, 4:400 of 4, 4:-100 of 4, 6:-600")
}

func TestRecipe_TransferID(t *testing.T) {
	t.Parallel()
	s := billingSite(t, "Store a transfer's id")
	var transfers atomic.Int64
	bank := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		transfers.Add(1)
		fmt.Fprintf(w, `{"id": "'; -- %s"}`, r.Header.Get("Idempotency-Key"))
	}))
	defer bank.Close()
	s.configure("https://bank.example.com", bank.URL)
	s.repairDay("first", exitDone)
	s.applyAll("again", exitDone)
	s.wantText(`select string_agg(id || '=' || transfer_id, ' ' order by id) from bills`,
		"2='; -- ev-2:transfer 4='; -- ev-4:transfer 6='; -- ev-6:transfer")
	if n := transfers.Load(); n != 3 {
		t.Errorf("%d transfers", n)
	}
}

func TestRecipe_EnqueueAJob(t *testing.T) {
	t.Parallel()
	s := billingSite(t, "Enqueue a job")
	s.repairDay("first", exitDone)
	s.applyAll("again", exitDone)
	s.wantText(`select string_agg(e.evento_id || args::text, ' ' order by e.evento_id)
		from jobs full join efeito_aplicado e on e.resultado->'recibo' = to_jsonb(jobs.id)`,
		`ev-2{"bill": 2} ev-4{"bill": 4} ev-6{"bill": 6}`)
}

func TestRecipe_RateOfTheTime(t *testing.T) {
	t.Parallel()
	s := billingSite(t, "Use the rate of the event's time")
	s.exec(`insert into rates values ('2026-10-14T12:02:00Z', 10), ('2026-10-14T12:05:30Z', 15), ('2026-11-01', 50)`)
	s.repairDay("first", exitPartial)
	s.wantText(balancesSQL, "1100 2200 3300 4400 5500 6900")
	s.wantText(`select string_agg(distinct posicao::text, ' ') from reprocessamento_falha where motivo like '%@cents is null%'`, "1")
}
