package importer_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

func stripe(id, order string, created int) string {
	return fmt.Sprintf(`{"id":%q,"object":"event","created":%d,"data":{"object":{"metadata":{"pedido_id":%q}}},"livemode":true,"type":"t"}`, id, created, order)
}

func kcat(partition, offset, ts int, id, payload string) string {
	return fmt.Sprintf(`{"topic":"pedidos","partition":%d,"offset":%d,"tstype":"create","ts":%d,"broker":1,"headers":["ce_id",%q],"key":"P","payload":%q}`,
		partition, offset, ts, id, payload)
}

func cloudEvent(id, order string, at int64) string {
	return fmt.Sprintf(`{"specversion":"1.0","id":%q,"source":"s","type":"t","subject":%q,"time":%q,"data":{}}`,
		id, order, time.Unix(at, 0).UTC().Format(time.RFC3339))
}

// numbersOf returns position, id, order and version of archived events.
func numbersOf(rows []string) (list []string) {
	for _, row := range rows {
		parts := strings.Split(row, "|")
		list = append(list, strings.Join([]string{parts[0], parts[1], parts[3], parts[4]}, " "))
	}
	return list
}

const second = 1791981005

// TestOrder_OpenIsAsked: if only times order the events of a key, and two are equal or contradict the file, nothing is
// imported until a person chooses the order.
func TestOrder_OpenIsAsked(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	cases := map[string]struct {
		lines []string
		by    map[number.By][]string
	}{
		"equal times": {
			[]string{
				stripe("c", "P", second), stripe("a", "P", second), stripe("b", "P", second),
				stripe("0", "Q", second+1),
			},
			map[number.By][]string{
				number.ByID:   {"1 a P 1", "2 b P 2", "3 c P 3", "4 0 Q 1"},
				number.ByTime: {"1 c P 1", "2 a P 2", "3 b P 3", "4 0 Q 1"},
				number.ByFile: {"1 c P 1", "2 a P 2", "3 b P 3", "4 0 Q 1"},
			},
		},
		"a file against its times": {
			[]string{cloudEvent("b", "P", second+1), cloudEvent("a", "P", second)},
			map[number.By][]string{
				number.ByTime: {"1 s#a P 1", "2 s#b P 2"},
				number.ByFile: {"1 s#b P 1", "2 s#a P 2"},
			},
		},
		"partitions that share an order": {
			[]string{kcat(1, 7, second*1000, "b", "{}"), kcat(0, 90, second*1000, "a", "{}")},
			map[number.By][]string{number.ByTime: {"1 a P 1", "2 b P 2"}},
		},
	}
	for name, c := range cases {
		path := write(t, "day", c.lines...)
		_, err := importer.Import(t.Context(), pool, importer.Options{Files: []string{path}})
		if !errors.Is(err, number.ErrOrder) || !errors.Is(err, record.ErrUsage) ||
			!strings.Contains(err.Error(), "--order-by file") || len(archived(t, pool)) != 0 {
			t.Errorf("%s: %v", name, err)
		}
		for by, want := range c.by {
			empty(t, pool)
			r := do(t, pool, importer.Options{Files: []string{path}, OrderBy: by})
			if diff := cmp.Diff(want, numbersOf(archived(t, pool))); diff != "" {
				t.Errorf("%s, by %s: %s", name, by, diff)
			}
			var format string
			if err := pool.QueryRow(t.Context(),
				"select formato from importacao order by id desc limit 1").Scan(&format); err != nil ||
				!strings.Contains(format, r.Derived.Rule) || !strings.HasSuffix(r.Derived.Rule, "by "+string(by)) {
				t.Errorf("the record says %q, %v", format, err)
			}
			if r := do(t, pool, importer.Options{Files: []string{path}}); r.Repeated != int64(len(want)) {
				t.Errorf("%s, by %s: asked again, though all is archived: %+v", name, by, r)
			}
		}
		empty(t, pool)
	}
}

// TestOrder_OffsetDecides: within a partition the offset determines the order of events, regardless of their times.
func TestOrder_OffsetDecides(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	one := []string{kcat(0, 41, second*1000+20, "a", "{}"), kcat(0, 42, second*1000, "b", "{}")}
	r := do(t, pool, importer.Options{Files: []string{write(t, "day", one...)}})
	if diff := cmp.Diff([]string{"42 a P 1", "43 b P 2"}, numbersOf(archived(t, pool))); diff != "" ||
		r.Derived.Backwards != 1 {
		t.Errorf("%s%+v", diff, r.Derived)
	}
	// The next offsets, in a file of their own, with an even earlier time.
	do(t, pool, importer.Options{Files: []string{write(t, "next", kcat(0, 43, second*1000-9, "c", "{}"))}})
	if diff := cmp.Diff([]string{"42 a P 1", "43 b P 2", "44 c P 3"}, numbersOf(archived(t, pool))); diff != "" {
		t.Error(diff)
	}
	empty(t, pool)
	other := strings.Replace(kcat(1, 7, second*1000+30, "c", "{}"), `"P"`, `"Q"`, 1)
	r = do(t, pool, importer.Options{Files: []string{write(t, "two", append(one, other)...)}})
	if diff := cmp.Diff([]string{"1 a P 1", "2 b P 2", "3 c Q 1"}, numbersOf(archived(t, pool))); diff != "" ||
		r.Derived.Backwards != 1 {
		t.Errorf("%s%+v", diff, r.Derived)
	}
}

// TestNumbers_TakenPositions: the offsets of a second topic are those of the first one's events.
func TestNumbers_TakenPositions(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	topic := func(name string, offsets ...int) string {
		var lines []string
		for _, n := range offsets {
			lines = append(lines, strings.NewReplacer(`"pedidos"`, `"`+name+`"`, `"P"`, `"`+name+
				`"`).Replace(kcat(0, n, second*1000+n, fmt.Sprint(name, n), "{}")))
		}
		return write(t, name, lines...)
	}
	do(t, pool, importer.Options{Files: []string{topic("a", 41, 42)}})
	b := topic("b", 41, 43)
	want := []string{"42 a41 a 1", "43 a42 a 2", "44 b41 b 1", "45 b43 b 2"}
	for range 2 {
		r := do(t, pool, importer.Options{Files: []string{b}})
		if diff := cmp.Diff(want, numbersOf(archived(t, pool))); diff != "" || !r.Derived.Taken ||
			r.Derived.Positions != 2 || r.Partial() {
			t.Errorf("%s%+v", diff, r)
		}
	}
	r := do(t, pool, importer.Options{Files: []string{topic("a", 42, 43, 44)}})
	if diff := cmp.Diff(append(want, "46 a43 a 3", "47 a44 a 4"), numbersOf(archived(t, pool))); diff != "" ||
		r.Repeated != 1 {
		t.Errorf("%s%+v", diff, r)
	}
}

// TestDerived_SameAgain, or the import stops before it writes anything.
func TestDerived_SameAgain(t *testing.T) {
	pool := pgtest.New(t)
	first := write(t, "first", stripe("a", "P", second), stripe("b", "P", second+1), stripe("c", "Q", second+2))
	next := write(t, "next", stripe("d", "P", second+9), stripe("e", "Q", second+9))
	do(t, pool, importer.Options{Files: []string{write(t, "other", event(4, paid))}})
	do(t, pool, importer.Options{Files: []string{first}})
	do(t, pool, importer.Options{Files: []string{next}})
	want := []string{"4 ev-4 P-4 1", "5 a P 1", "6 b P 2", "7 c Q 1", "8 d P 3", "9 e Q 2"}
	if diff := cmp.Diff(want, numbersOf(archived(t, pool))); diff != "" {
		t.Fatal(diff)
	}

	again := func(files ...string) importer.Report {
		t.Helper()
		r := do(t, pool, importer.Options{Files: files})
		if diff := cmp.Diff(want, numbersOf(archived(t, pool))); diff != "" {
			t.Error(diff)
		}
		return r
	}
	if r := again(first); r.Repeated != 3 {
		t.Errorf("%+v", r)
	}
	if r := again(next, first); r.Repeated != 5 {
		t.Errorf("%+v", r)
	}
	// What a crash left out is put in its place.
	if _, err := pool.Exec(t.Context(), "delete from evento_arquivado where id in ('a', 'c', 'e')"); err != nil {
		t.Fatal(err)
	}
	if r := again(first, next); r.Imported != 3 || r.Repeated != 2 {
		t.Errorf("%+v", r)
	}

	// An event that belongs before archived ones of its order has no version left.
	for name, lines := range map[string][]string{
		"an event in between": {
			stripe("a", "P", second), stripe("a2", "P", second), stripe("b", "P", second+1),
			stripe("c", "Q", second+2),
		},
		"the last one for another":  {stripe("a", "P", second), stripe("b", "P", second+1), stripe("z", "Q", second+2)},
		"one more at the beginning": {stripe("0", "P", second-9), stripe("a", "P", second)},
	} {
		r := do(t, pool, importer.Options{Files: []string{write(t, "changed", lines...)}, OrderBy: number.ByID})
		if diff := cmp.Diff(want, numbersOf(archived(t, pool))); diff != "" || r.Rejected[value.CodeLate] != 1 ||
			r.Repeated != int64(len(lines)-1) {
			t.Errorf("%s: %s%+v", name, diff, r)
		}
	}
	// One that follows them is added, beside events that are known.
	more := write(t, "more", stripe("b", "P", second+1), stripe("d", "P", second+9), stripe("f", "P", second+10))
	r := do(t, pool, importer.Options{Files: []string{more}})
	if diff := cmp.Diff(append(want, "10 f P 4"), numbersOf(archived(t, pool))); diff != "" || r.Imported != 1 ||
		r.Repeated != 2 {
		t.Errorf("%s%+v", diff, r)
	}
}

func TestPartitionsAreMerged(t *testing.T) {
	pool := pgtest.New(t)
	one := write(t, "one", kcat(1, 7, second*1000+5, "b", "{}"), kcat(1, 8, second*1000+5, "d", "{}"))
	zero := write(t, "zero", kcat(0, 90, second*1000+5, "a", "{}"), kcat(0, 91, second*1000+9, "e", "{}"),
		kcat(0, 92, second*1000+9, "a", "{}"))
	r := do(t, pool, importer.Options{Files: []string{one, zero}, OrderBy: number.ByTime})
	if diff := cmp.Diff([]string{"1 a P 1", "2 b P 2", "3 d P 3", "4 e P 4"},
		numbersOf(archived(t, pool))); diff != "" || r.Repeated != 1 || r.Files[1].Repeated != 1 {
		t.Errorf("%s%+v", diff, r)
	}

	pool = pgtest.New(t)
	r = do(t, pool, importer.Options{Files: []string{zero}})
	if diff := cmp.Diff([]string{"91 a P 1", "92 e P 2"}, numbersOf(archived(t, pool))); diff != "" ||
		r.Derived.Positions != 0 || r.Derived.Versions != 2 {
		t.Errorf("%s%+v", diff, r)
	}
}

func TestEvents_Contradicting(t *testing.T) {
	pool := pgtest.New(t)
	path := write(t, "day",
		kcat(0, 1, second*1000, "a", `{"versao":1}`), kcat(0, 2, second*1000, "b", `{}`),
		kcat(0, 3, second*1000, "a", `{"versao":1,"x":2}`))
	r := do(t, pool, importer.Options{Files: []string{path}})
	if r.Imported != 1 || r.Rejected[value.CodeVersion] != 1 || r.Rejected[value.CodeOtherContent] != 1 || r.Read != 3 {
		t.Errorf("%+v", r)
	}
}

func TestFeed_NewestFirst(t *testing.T) {
	entry := func(n int) string {
		return fmt.Sprintf(`{"eventId":"e%d","eventType":"t","eventNumber":%d,"data":"{}","streamId":"pedido-P","isJson":true,"updated":"2026-10-14T12:30:05Z"}`, n, n)
	}
	page := func(numbers ...int) string {
		var entries []string
		for _, n := range numbers {
			entries = append(entries, entry(n))
		}
		return `{"title":"pedido-P","streamId":"pedido-P","entries":[` + strings.Join(entries, ",") + `]}`
	}
	pool := pgtest.New(t)
	do(t, pool, importer.Options{Files: []string{write(t, "feed", page(4, 3), page(2, 1, 0))}})
	if diff := cmp.Diff([]string{
		"1 e0 pedido-P 1", "2 e1 pedido-P 2", "3 e2 pedido-P 3", "4 e3 pedido-P 4",
		"5 e4 pedido-P 5",
	}, numbersOf(archived(t, pool))); diff != "" {
		t.Error(diff)
	}
}

// TestDerived_NotBeyondLastPosition: an archive that holds the last position takes no event after it.
func TestDerived_NotBeyondLastPosition(t *testing.T) {
	pool := pgtest.New(t)
	last := strings.Replace(event(1, paid), `"posicao":1`, `"posicao":9223372036854775806`, 1)
	do(t, pool, importer.Options{Files: []string{write(t, "last", last)}})
	_, err := importer.Import(t.Context(), pool,
		importer.Options{Files: []string{write(t, "next", stripe("a", "P", second))}})
	if !errors.Is(err, number.ErrFull) || len(archived(t, pool)) != 1 {
		t.Errorf("%v", err)
	}
}

// TestLogs_OrderOfLines checks that the numbers of a log decide, in whatever order its file lists the events, and also
// if it lists some of them twice.
func TestLogs_OrderOfLines(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	var lines []string
	for n := range 12 {
		at := second*1000 + 10*n
		if n%5 == 4 { // a clock that went back
			at -= 35
		}
		lines = append(lines, kcat(n%3, n/3, at, fmt.Sprint("e", n), "{}"))
	}
	do(t, pool, importer.Options{Files: []string{write(t, "day", lines...)}})
	want := numbersOf(archived(t, pool))
	reversed := slices.Clone(lines)
	slices.Reverse(reversed)
	for name, other := range map[string][]string{"reversed": reversed, "repeated": append(reversed, lines...)} {
		empty(t, pool)
		r := do(t, pool, importer.Options{Files: []string{write(t, "day", other...)}})
		if diff := cmp.Diff(want, numbersOf(archived(t, pool))); diff != "" || r.Imported != 12 || r.Partial() {
			t.Errorf("%s: %s%+v", name, diff, r)
		}
	}
}
