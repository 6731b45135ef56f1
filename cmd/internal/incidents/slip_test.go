package incidents_test

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"
)

// TestP26_DrawnRightFiles requires the result of plain SQL from right files, without any question.
func TestP26_DrawnRightFiles(t *testing.T) {
	playIncidents(t, slipTablesSQL, func(s *site) []string {
		shop := newSlipShop(s)
		file := drawRightFile(shop.dice)
		wanted := shop.oracle(file)
		code, report := shop.repair(file.text(shop.url))
		if got := shop.books(); code != exitDone || !maps.Equal(got, wanted) {
			s.fail("a right file fails", "exit code %d\ngot  %v\nwant %v", code, got, wanted)
		}
		return []string{cmp.Or(gjson.Get(report, "Doubts.0.Name").Str, "no doubt")}
	})
}

// TestP26_DrawnSlips requires that a slip harms at most the rows of a canary, and does not end with 0.
func TestP26_DrawnSlips(t *testing.T) {
	playIncidents(t, slipTablesSQL, func(s *site) []string {
		const canaryRows = 3
		shop := newSlipShop(s)
		drawn := pickFrom(shop.dice, drawnSlips)
		meant := drawRightFile(shop.dice)
		for drawn.in(meant) == meant {
			meant = drawRightFile(shop.dice)
		}
		file := drawn.in(meant)
		if drawn.isMeant {
			meant = file
		}
		before := shop.books()
		wanted := shop.oracle(meant)
		code, _ := shop.repair(file.text(shop.url))
		got := shop.books()
		harmed := 0
		for account, entry := range got {
			if entry != before[account] && entry != wanted[account] {
				harmed++
			}
		}
		switch {
		case code == exitDone && maps.Equal(got, wanted):
			return []string{"right result: " + drawn.kind}
		case code > 1 && harmed <= canaryRows && !drawn.isMeant:
			return []string{fmt.Sprintf("caught, %d harmed: %s", harmed, drawn.kind)}
		case !drawn.isUnseen:
			s.fail("a slip does harm", "%s: exit code %d, %d harmed", drawn.kind, code, harmed)
		}
		return []string{"no evidence: " + drawn.kind}
	})
}

// slipShop has the tables of one drawn file, and a provider that notes each recipient and amount.
type slipShop struct {
	*site
	dice *rand.Rand
	url  string

	lock     sync.Mutex
	requests []string
}

func newSlipShop(s *site) *slipShop {
	shop := &slipShop{site: s, dice: rand.New(rand.NewPCG(uint64(s.seed), 26))}
	server := httptest.NewServer(shop)
	s.t.Cleanup(server.Close)
	shop.url = server.URL
	s.exec(fmt.Sprintf(fillSlipTablesSQL, shop.dice.Float64()))
	return shop
}

func (s *slipShop) ServeHTTP(_ http.ResponseWriter, request *http.Request) {
	body, _ := io.ReadAll(request.Body)
	form, _ := url.ParseQuery(string(body))
	field := func(name string) string { return cmp.Or(form.Get(name), gjson.GetBytes(body, name).String()) }
	s.lock.Lock()
	defer s.lock.Unlock()
	s.requests = append(s.requests, strings.TrimPrefix(request.URL.Path, "/")+field("to")+" "+field("amount"))
}

func (s *slipShop) repair(text string) (exitCode int, report string) {
	s.say("%s", text)
	path := filepath.Join(s.t.TempDir(), "drawn.toml")
	must(s.t, os.WriteFile(path, []byte(text), 0o600))
	canary := pickFrom(s.dice, []string{"3", "3", "1", "0"})
	return s.run(call{args: []string{"repair", path, "--nothing-sent", "--yes", "--json", "--canary", canary}})
}

const slipBooksSQL = `
	select concat('order', id, ' ', (trim_scale(credit), state, fixed,
		array(select rebate from lines where order_id = orders.id order by id),
		array(select trim_scale(cents) from credits where order_id = orders.id))) from orders
	union all select concat('customer', id, ' ', trim_scale(balance)) from customers`

func (s *slipShop) texts(query string) []string {
	rows, err := s.database.Query(s.t.Context(), query)
	must(s.t, err)
	texts, err := pgx.CollectRows(rows, pgx.RowTo[string])
	must(s.t, err)
	return texts
}

// books returns what each order, customer and recipient has got.
func (s *slipShop) books() map[string]string {
	s.lock.Lock()
	defer s.lock.Unlock()
	return s.booksWith(s.requests)
}

func (s *slipShop) booksWith(requests []string) map[string]string {
	books := map[string]string{}
	for _, line := range append(s.texts(slipBooksSQL), requests...) {
		account, entry, _ := strings.Cut(line, " ")
		books[account] += entry + ";"
	}
	return books
}

// oracle does the work of a file by plain SQL, and rolls it back.
func (s *slipShop) oracle(file drawnFile) map[string]string {
	var requests []string
	if file.request.asSQL != "" {
		requests = s.texts("with planned as (" + file.rows + ") " + file.request.asSQL)
	}
	s.exec("begin")
	defer s.exec("rollback")
	if file.statement.statement != "" {
		s.exec(file.asLoop())
	}
	return s.booksWith(requests)
}
