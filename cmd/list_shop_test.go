package cmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"reprise.dev/reprise/ledger"
)

const listShopFile = `rows = "select id, charge, cents, placed_at as time from orders where refund_id is null order by id"

[[step]]
name = "refund"
url = "URL"
receipt = "id"
acts_within = "0s"
log = LOG

[[step]]
name = "note"
statement = "update orders set refund_id = @refund_receipt where id = @id"
`

// listShop owes three refunds. Its provider's list has those of the first two orders, and lacks the third.
type listShop struct {
	*site
	layout listLayout
	path   string

	lock    sync.Mutex
	isDown  bool
	refunds [3]int
}

// ServeHTTP loses the answer for the second order while it is down, and the request for the third.
func (s *listShop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var order struct{ ID int }
	if json.NewDecoder(r.Body).Decode(&order) != nil {
		return
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	if !s.isDown || order.ID < 3 {
		s.refunds[order.ID-1]++
	}
	if s.isDown && order.ID > 1 {
		panic(http.ErrAbortHandler)
	}
	fmt.Fprintf(w, `{"id": "re_%d"}`, order.ID)
}

func (s *listShop) setProvider(isDown bool, refunds [3]int) {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.isDown = isDown
	s.refunds = refunds
}

func (s *listShop) counted() [3]int {
	s.lock.Lock()
	defer s.lock.Unlock()
	return s.refunds
}

func newListShop(t *testing.T, layout listLayout) *listShop {
	t.Helper()
	t.Parallel()
	s := &listShop{site: newStorySite(t, ledger.Keep, ""), layout: layout, path: filepath.Join(t.TempDir(), "coupon.toml")}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	s.exec(`create table orders (id int primary key, charge text, cents int, refund_id text,
		placed_at timestamptz default '2026-01-04T17:42:00Z')`)
	s.exec(`insert into orders select id, charge, 1000 * id from unnest($1::text[]) with ordinality given(charge, id)`,
		layout.allCharges()[1:4])
	log := cmp.Or(layout.log, `{ match = { charge = "Charge" }, receipt = "id" }`)
	s.must(os.WriteFile(s.path, []byte(strings.NewReplacer("URL", server.URL, "LOG", log).Replace(listShopFile)), 0o600))
	return s
}

func (s *listShop) saveLists() (paths []string) {
	for i, text := range s.layout.files() {
		paths = append(paths, filepath.Join(s.t.TempDir(), fmt.Sprint("list", i+1)))
		s.must(os.WriteFile(paths[i], []byte(text), 0o600))
	}
	return paths
}

func (s *listShop) repair(flags ...string) result {
	return s.run(slices.Concat([]string{"repair", s.path, "--canary", "0", "--yes"}, flags)...)
}

// repairsWithList gives the list to a repair that has not begun.
func (s *listShop) repairsWithList() result {
	s.setProvider(false, [3]int{1, 1, 0})
	flags := append([]string{"--sent-is-complete"}, s.layout.flags...)
	if s.layout.zoneFlag != "" {
		flags = append(flags, "--sent-zone", s.layout.zoneFlag)
	}
	for _, path := range s.saveLists() {
		flags = append(flags, "--sent", path)
	}
	return s.repair(flags...)
}

// backdateSQL moves the attempts to the minute that the lists tell of.
const backdateSQL = `
	begin;
	set local session_replication_role = replica;
	update efeito_aplicado
	set primeira_tentativa_em = attempt.at, tentativa_em = attempt.at, atualizado_em = attempt.at,
		quarentena_ate = case when estado = 'incerto' then attempt.at + interval '5 minutes' end
	from (select timestamptz '2026-01-04T17:42:04Z' as at) attempt;
	commit`

// matchesList gives the list to the review queue of a repair that has met an outage, and lets the repair go on.
func (s *listShop) matchesList() result {
	s.setProvider(true, [3]int{})
	s.repair("--nothing-sent")
	s.wantStates("concluido incerto incerto")
	s.exec(backdateSQL)
	s.setProvider(false, s.counted())
	args := slices.Concat([]string{"review", "match", "--apply", "--note", "list"}, s.saveLists(), s.layout.flags)
	if s.layout.zoneFlag != "" {
		args = append(args, "--zone", s.layout.zoneFlag)
	}
	said := s.run(args...)
	if said.code != exitUsage {
		s.repair("--nothing-sent")
	}
	return said
}

func (s *listShop) wantStates(want string) {
	s.t.Helper()
	s.wantText(`select coalesce(string_agg(estado, ' ' order by chave), '') from efeito_aplicado
		where tipo_efeito = 'coupon.refund'`, want)
}

// wantEnding takes the states that the refunds had before the list was given.
func (s *listShop) wantEnding(said result, want listEnding, statesBefore string) {
	s.t.Helper()
	output := strings.Join(strings.Fields(said.out+said.errout), " ")
	isRight := want.states == "" && !want.isRefusal
	if (said.code == exitDone) != isRight || !strings.Contains(output, want.says) {
		s.t.Errorf("exit %d, want %+v:\n%s%s", said.code, want, said.out, said.errout)
	}
	refunds := [3]int{1, 1, 1}
	switch {
	case isRight:
		s.wantText(`select string_agg(coalesce(refund_id, '-'), ' ' order by id) from orders`, "re_1 re_2 re_3")
	case want.isRefusal:
		s.wantStates(statesBefore)
		s.wantText(`select count(*)::text from efeito_revisao where decisao in ('semear', 'confirmar', 'reenviar')`, "0")
		refunds[2] = 0
	default:
		s.wantStates(want.states)
		if strings.HasSuffix(want.states, "incerto") {
			refunds[2] = 0
		}
	}
	if got := s.counted(); got != refunds {
		s.t.Errorf("the provider has counted %v refunds, want %v", got, refunds)
	}
}
