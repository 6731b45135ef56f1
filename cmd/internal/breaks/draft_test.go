package breaks

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// ordersSQL takes the number of orders and a drawn number. All orders are of one bill. Each product of cents and rate
// is an even number and a half, each price has seven digits, and no order is placed at midnight.
const ordersSQL = `
	create table orders (id int primary key, charge text, email text, account int, family int, bill int, cents numeric,
		rate float8, price real, placed_at timestamptz, tags text[], extra jsonb, is_gift boolean, total int,
		fee int, amount numeric(12, 2), label text, refund_id text);
	insert into orders
	select id, 'ch_' || id, 'customer' || (id + 1) / 2 || '@example.com', 700 + id, id %% 4, 1, 8 * (id + %[2]d) + 2,
		0.25, 12000.67 + id + %[2]d, '2026-10-14T01:00Z'::timestamptz + (id + %[2]d) * interval '1 minute',
		array['x', 'tag ' || id], jsonb_build_object('n', id + %[2]d), id %% 2 = 0, 100000
	from generate_series(1, %[1]d) id`

// busyStatuses lets a release leave a request for later.
const busyStatuses = "not_sent_statuses = [429]"

// draft is a job while a shape draws it.
type draft struct {
	job
	random *rand.Rand

	columns    []string
	conditions []string
	steps      []string
	ownActs    []act
	// hasRequest puts a request before the steps of a shape that has none, so that a provider can hold the repair up.
	hasRequest bool
	// isInSequence has the rows go one by one, so that a repair which stops always stops at the same row.
	isInSequence bool
}

func shapeOf(seed int) shape { return shapes[seed%len(shapes)] }

func drawJob(seed int) job {
	kind := shapeOf(seed)
	d := &draft{job: job{shape: kind.name, since: kind.since}, random: rand.New(rand.NewPCG(uint64(seed), 0))}
	d.tablesSQL = fmt.Sprintf(ordersSQL, 10+d.random.IntN(4), d.random.IntN(900))
	d.hasRequest = d.random.IntN(2) == 0 || kind.inSample.isHalfSent
	kind.draw(d)
	if d.hasRequest && !strings.Contains(strings.Join(d.steps, ""), busyStatuses) {
		own := d.steps
		d.steps = nil
		d.refunds(oneOf(d, "", `receipt = "id"`))
		d.steps = append(d.steps, own...)
	}
	order := oneOf(d, "", " order by id")
	if d.isInSequence {
		order = " order by id"
	}
	d.file = fmt.Sprintf("rows = '''select id, %s from orders where %s%s'''\n%s", strings.Join(d.columns, ", "),
		strings.Join(d.conditions, " and "), order, strings.Join(d.steps, ""))
	if !kind.since.isBefore(firstWithStrict) {
		d.file = "strict = true\n" + d.file
	}
	d.since = cmp.Or(d.since, firstWithFiles)
	d.acts = actsAround(d.ownActs...)
	return d.job
}

func oneOf[T any](d *draft, choices ...T) T { return choices[d.random.IntN(len(choices))] }

// table adds a statement to those that make the tables.
func (d *draft) table(format string, args ...any) {
	d.tablesSQL += ";\n" + fmt.Sprintf(format, args...)
}

// selects adds to the file's query, which always has the id.
func (d *draft) selects(columns, condition string) {
	d.columns = append(d.columns, columns)
	d.conditions = append(d.conditions, condition)
}

func (d *draft) step(name string, keys ...string) {
	d.steps = append(d.steps, fmt.Sprintf("\n[[step]]\nname = %q\n%s\n", name, strings.Join(keys, "\n")))
}

func (d *draft) statement(name, sql string, keys ...string) {
	if d.isInSequence {
		keys = append(keys, "concurrency = 1")
	}
	d.step(name, append([]string{fmt.Sprintf("statement = %q", sql)}, keys...)...)
}

// refunds adds a request for each row.
func (d *draft) refunds(keys ...string) {
	request := oneOf(d, "", `request = '{body: .content}'`, `request = '{form: {order: .content.id}}'`)
	concurrency := oneOf(d, "", "concurrency = 1")
	if d.isInSequence {
		concurrency = "concurrency = 1"
	}
	d.step("refund", slices.Concat([]string{`url = "PROVIDER/refund"`, busyStatuses, request, concurrency}, keys)...)
}
