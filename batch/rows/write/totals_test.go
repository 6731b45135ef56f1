package write_test

import (
	"fmt"
	"os"
	"regexp"
	"testing"

	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
)

// The manual's recipe keeps a sum per seller through an apply with parallel shards, a consumer beside it, and a revert.
func TestManual_Totals(t *testing.T) {
	t.Parallel()
	manual, err := os.ReadFile("../../../cmd/manual/handlers.md")
	if err != nil {
		t.Fatal(err)
	}
	s := newSite(t, `n int, seller text not null, fee bigint not null`)
	s.exec(`alter table conta rename to orders;
		insert into orders select 'k' || g, 1, 0, 's' || g % 7, g from generate_series(100, 399) g`)
	s.exec(string(regexp.MustCompile("(?s)### Totals across keys.*?```sql\n(.*?)```").FindSubmatch(manual)[1]))
	s.table.Name, s.borders = "orders", write.Borders{"k200", "k300", "k400"}
	s.table.Columns = []replay.Column{{Name: "seller"}, {Name: "fee"}}
	const totals = `select string_agg(seller || '=' || fee, ' ' order by seller) from %s where fee <> 0`
	wantRight := func(when string) string {
		kept := s.text(fmt.Sprintf(totals, "seller_totals"))
		if sums := s.text(fmt.Sprintf(totals, `(select seller, sum(fee) as fee from orders group by 1) o`)); kept != sums {
			t.Errorf("%s the totals are %s, and the sums %s", when, kept, sums)
		}
		return kept
	}
	before := wantRight("at first")
	for k := 150; k < 450; k++ { // orders change their fee and their seller, are deleted, and are created
		payload := fmt.Sprintf(`{"set":0,"more":{"seller":"s%d","fee":%d}}`, k%5, 2*k)
		if k%10 == 0 && k < 200 {
			payload = remove
		}
		s.event(fmt.Sprint("k", k), 2, payload)
	}
	r, _ := s.project(1)
	var writers errgroup.Group
	for range 3 {
		writers.Go(func() (err error) {
			for found := true; found && err == nil; {
				found, err = writeForASecond(t.Context(), s.writer, r)
			}
			return err
		})
	}
	writers.Go(func() (err error) {
		for i := 0; i < 40 && err == nil; i++ {
			_, err = s.pool.Exec(t.Context(), `update orders set fee = fee + $1 where id = 'k100'`, 1-2*(i%2))
		}
		return err
	})
	s.must(writers.Wait())
	if wantRight("after the apply") == before {
		t.Error("the apply changed no total")
	}
	s.wantRevert(300, 0)
	if after := wantRight("after the revert"); after != before {
		t.Errorf("the totals are %s, and were %s", after, before)
	}
}
