package query

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/export"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

const diffSelectSQL = `
	select pedido_id as order_id, antes as before, depois as after, antes_versao as before_version,
		depois_versao as after_version,
		antes_estado as before_state, depois_estado as after_state
	from reprocessamento_diff
	where execucao_id = $1
		and ($2 in ('', '!') or starts_with(pedido_id, ltrim($2, '!')) <> starts_with($2, '!'))
		and (not $3 or antes is null and antes_estado is null)
		and (not $4 or (antes is not null or antes_estado is not null)
			and (antes, antes_estado) is distinct from (depois, depois_estado))
		and (not $9 or (antes, antes_estado) is distinct from (depois, depois_estado))`

// sortedBy are the sort keys of a diff, never null. New orders have no value before and come first. Rows without a
// percentage come last.
var sortedBy = map[record.DiffSort]string{
	record.ByOrder:   `0::numeric`,
	record.ByDelta:   `(depois - coalesce(antes, 0)::numeric)`,
	record.ByBefore:  `coalesce(antes, -9223372036854775808)::numeric`,
	record.ByAfter:   `depois::numeric`,
	record.ByPercent: percentSQL,
	record.ByVersion: `coalesce(depois_versao, 0)::numeric`,
	record.ByChange:  `abs(depois - coalesce(antes, 0)::numeric)`,
}

// diffSQL reads a page in the order of a sort key, then of the order id. A page continues after the key and id of the
// previous page's last row ($6, $5; $7: there is one). $8 is the limit.
func diffSQL(by record.DiffSort, descending bool) string {
	beyond, direction := `>`, ``
	if descending {
		beyond, direction = `<`, ` desc`
	}
	if by == record.ByOrder { // primary key
		return diffSelectSQL + ` and (not $7 or pedido_id ` + beyond +
			` $5 and $6::numeric is not null) order by pedido_id` + direction + ` limit $8`
	}
	key := sortedBy[by]
	return diffSelectSQL + ` and (not $7 or (` + key + `, pedido_id) ` + beyond + ` ($6::numeric, $5)) order by ` +
		key + direction + `, pedido_id` + direction + ` limit $8`
}

// percentSQL is the change in millionths of the old value, rounded exactly as the Go code does.
const percentSQL = `case when coalesce(antes, 0) = 0 then 1e30 else round((depois - antes::numeric) * 1000000 / abs(antes::numeric)) end`

func percent(r record.DiffRow) string {
	if r.Before == nil || *r.Before == 0 {
		return "1e30"
	}
	change, _ := new(big.Int).SetString(r.Delta(), 10)
	base := new(big.Int).Abs(big.NewInt(*r.Before))
	// Round half away from zero, as numeric does.
	twice := new(big.Int).Mul(change, big.NewInt(2_000_000))
	if change.Sign() < 0 {
		twice.Sub(twice, base)
	} else {
		twice.Add(twice, base)
	}
	return twice.Quo(twice, new(big.Int).Mul(base, big.NewInt(2))).String()
}

// sortKey returns a row's sort value, as text: a difference may exceed 64 bits.
func sortKey(q record.DiffQuery, r record.DiffRow) string {
	switch q.Sort {
	case record.ByDelta:
		return r.Delta()
	case record.ByChange:
		return strings.TrimPrefix(r.Delta(), "-")
	case record.ByBefore:
		if r.Before == nil {
			return "-9223372036854775808"
		}
		return strconv.FormatInt(*r.Before, 10)
	case record.ByPercent:
		return percent(r)
	case record.ByVersion:
		return strconv.FormatInt(*cmp.Or(r.AfterVersion, new(int64)), 10)
	case record.ByAfter:
		return strconv.FormatInt(r.After, 10)
	default:
		return "0"
	}
}

// Diff reads a page of a diff.
func (s *Reader) Diff(ctx context.Context, q record.DiffQuery) ([]record.DiffRow, error) {
	if q.Sort == "" {
		q.Sort = record.ByOrder
	}
	if _, ok := sortedBy[q.Sort]; !ok {
		return nil, bilingual.Errorf(
			"sort diff by %q: use %s, %s, %s, %s, %s, %s or %s: %w",
			"ordenar as diferenças por %q: use %s, %s, %s, %s, %s, %s ou %s: %w",
			q.Sort, record.ByOrder,
			record.ByChange, record.ByDelta, record.ByPercent, record.ByBefore, record.ByAfter, record.ByVersion,
			record.ErrUsage,
		)
	}
	if q.Limit == 0 {
		q.Limit = 100
	}
	after, key := record.DiffRow{}, "0"
	if q.After != nil {
		after, key = *q.After, sortKey(q, *q.After)
	}
	sql, err := s.overPlannedRows(ctx, q.Execution, diffSQL(q.Sort, q.Descending))
	if err != nil {
		return nil, err
	}
	page, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[record.DiffRow], sql,
		q.Execution, q.Prefix, q.NewOnly, q.ChangedOnly, after.OrderID, key, q.After != nil, q.Limit, q.DifferingOnly)
	if err != nil {
		return nil, fmt.Errorf("diff of %s: %w", q.Execution, err)
	}
	return page, s.noteCurrencies(ctx, q.Execution, page)
}

// fromTold selects what the replay $1 found sent with another value, without the keys $2 and the kinds $3.
const fromTold = `
	from reprocessamento_divergencia d where execucao_id = $1 and not em_duvida
		and (pedido_id = any($2::text[]) or substring(chave from ':([^:~]*)[^:]*$') = any($3::text[])) is not true`

const diffTotalsSQL = `
	select count(*) filter (where nova) as new, count(*) filter (where mudou) as changed,
		count(*) filter (where not nova and not mudou) as same, count(*) filter (where apagada) as deleted,
		coalesce(sum(depois) filter (where nova), 0)::text as new_after,
		coalesce(sum(antes) filter (where mudou), 0)::text as changed_before,
		coalesce(sum(depois) filter (where mudou), 0)::text as changed_after,
		(select count(*)` + fromTold + `) as told,
		(select count(correcao)` + fromTold + `
			and (substring(correcao from ':([^:~]*)[^:]*$') = any($3::text[])) is not true) as corrected
	from (
		select antes, depois, antes is null and antes_estado is null as nova, depois_estado = 'null' as apagada,
			(antes is not null or antes_estado is not null) and (antes, antes_estado) is distinct from (depois,
				depois_estado) as mudou
		from reprocessamento_diff where execucao_id = $1 and (pedido_id = any($2::text[])) is not true) d`

// A bucket covers a power of ten of cents, for one sign.
const diffHistogramSQL = `
	select sign(d)::int as sign, least(case when d = 0 then 0 else floor(log(abs(d)))::int end, 17) as power,
		count(*) as orders, greatest(least(min(d), 1e18 - 1), 1 - 1e18)::bigint as least,
		greatest(least(max(d), 1e18 - 1), 1 - 1e18)::bigint as greatest
	from (select depois - antes::numeric as d from reprocessamento_diff where execucao_id = $1 and antes is not null) x
	group by 1, 2`

// DiffTotals returns the totals of a diff.
func (s *Reader) DiffTotals(ctx context.Context, id string) (record.DiffTotals, error) {
	sql, err := s.overPlannedRows(ctx, id, diffTotalsSQL)
	if err != nil {
		return record.DiffTotals{}, err
	}
	return s.diffTotals(ctx, sql, id, record.Exclusion{})
}

// TotalsWithout returns [Reader.DiffTotals] and [Reader.ToldSums] of a simulation, without the part that an approval
// leaves out. The histogram is that of the whole diff.
func (s *Reader) TotalsWithout(ctx context.Context, id string, x record.Exclusion) (
	record.DiffTotals, []record.ToldSum, error,
) {
	totals, err := s.diffTotals(ctx, diffTotalsSQL, id, x)
	if err != nil {
		return totals, nil, err
	}
	sums, err := s.toldSums(ctx, id, x)
	return totals, sums, err
}

func (s *Reader) diffTotals(ctx context.Context, sql, id string, x record.Exclusion) (record.DiffTotals, error) {
	shape, err := s.ShapeOf(ctx, id)
	if err != nil {
		return record.DiffTotals{}, err
	}
	totals, err := db.Collect(ctx, s.pool, pgx.RowToStructByNameLax[record.DiffTotals], sql, id, x.Orders, x.Kinds)
	if err != nil {
		return record.DiffTotals{}, fmt.Errorf("totals of %s: %w", id, err)
	}
	t := totals[0]
	t.Shape = shape
	if err := s.splitByCurrency(ctx, &t, id, x.Orders); err != nil {
		return t, err
	}
	changes, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[magnitude], diffHistogramSQL, id)
	if err != nil {
		return t, fmt.Errorf("histogram of %s: %w", id, err)
	}
	t.Histogram = histogram(changes)
	return t, nil
}

// magnitude is the number of orders whose change has this magnitude.
type magnitude struct {
	Sign, Power             int
	Orders, Least, Greatest int64
}

// histogram returns the buckets, sorted by change.
func histogram(changes []magnitude) []record.DiffBucket {
	var buckets []record.DiffBucket
	for _, c := range changes {
		low := int64(1)
		for range c.Power {
			low *= 10
		}
		b := record.DiffBucket{From: low, To: 10 * low, Orders: c.Orders, Least: c.Least, Greatest: c.Greatest}
		if c.Sign < 0 {
			b.From, b.To = 1-10*low, 1-low
		} else if c.Sign == 0 {
			b.From, b.To = 0, 1
		}
		buckets = append(buckets, b)
	}
	slices.SortFunc(buckets, func(a, b record.DiffBucket) int { return cmp.Compare(a.From, b.From) })
	return buckets
}

// ExportDiff writes all selected rows as "csv" or "json" (one object a line), page by page from the first row. In CSV
// each value has two columns, before and after; the measure comes first, in its smallest unit. "csv-legacy" has the
// stored names of the columns, and no quotes around plain ids. See also [export.ExcelBR].
func (s *Reader) ExportDiff(ctx context.Context, q record.DiffQuery, format string, w io.Writer) error {
	id := q.Execution
	var write func(record.DiffRow) error
	flush := func() error { return nil }
	switch format {
	case "json":
		enc := export.NewJSON(w)
		write = func(r record.DiffRow) error { return enc.Encode(r) }
	case "csv", export.ExcelBR, "csv-legacy":
		shape, err := s.ShapeOf(ctx, id)
		if err != nil {
			return err
		}
		c := export.NewCSVAs(w, format)
		text := c.Text
		if format != "csv-legacy" {
			text("OrderID", "Before", "After", "Delta", "BeforeVersion", "AfterVersion") // same names as in JSON
		} else {
			text = c.Word
			text("pedido_id", "antes", "depois", "delta", "antes_versao", "depois_versao")
		}
		for _, column := range shape.Columns {
			c.Text(column+" before", column+" after")
		}
		if err := c.End(); err != nil {
			return err
		}
		write = func(r record.DiffRow) error {
			text(r.OrderID)
			if shape.Measure.Column == "" {
				c.Number("", "", "")
			} else if r.Deleted() {
				c.Number(number(r.Before), "", r.Delta())
			} else {
				c.Number(number(r.Before), strconv.FormatInt(r.After, 10), r.Delta())
			}
			c.Number(number(r.BeforeVersion), number(r.AfterVersion))
			for _, v := range r.Values(shape) {
				writeValue(c, v.Before)
				writeValue(c, v.After)
			}
			return c.End()
		}
		flush = c.Flush
	default:
		return fmt.Errorf("export as %q: use csv, excel-br or json: %w", format, record.ErrUsage)
	}
	q.Limit = exportPage
	return exportPages(func(after *record.DiffRow) ([]record.DiffRow, error) {
		q.After = after
		return s.Diff(ctx, q)
	}, write, flush)
}

const exportPage = 10_000 // rows

// exportPages writes all rows of a list, page by page.
func exportPages[T any](read func(after *T) ([]T, error), write func(T) error, flush func() error) error {
	for after := (*T)(nil); ; {
		page, err := read(after)
		if err != nil {
			return err
		}
		for _, row := range page {
			if err := write(row); err != nil {
				return fmt.Errorf("export: %w", err)
			}
		}
		if len(page) < exportPage {
			return flush()
		}
		after = &page[len(page)-1]
	}
}

// writeValue writes a JSON value as a spreadsheet cell.
func writeValue(c *export.CSV, value string) {
	var text string
	switch {
	case value == "" || value == "null":
		c.Number("")
	case json.Unmarshal([]byte(value), &text) == nil:
		c.Text(text)
	default:
		c.Number(value)
	}
}

func number(n *int64) string {
	if n == nil {
		return ""
	}
	return strconv.FormatInt(*n, 10)
}
