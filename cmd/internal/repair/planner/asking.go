package planner

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/account"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/reads"
)

// A read is part of finding the rows: one that it skips is not found, and one that it gives other columns is found with
// other values. A run looks at the query many times, and each request costs. So providers are asked for the plan,
// before a row's first step and for the proof. Any other look goes by the readings that the plan has stored.

// foundRow is a row of the query, with what the file's reads have made of it.
type foundRow struct {
	rowquery.Row
	// Reading is nil if there is none. IsAsked says that it is today's.
	Reading *reads.Reading
	IsAsked bool
}

// AskingProgress says how far the reads have come.
type AskingProgress struct{ Rows, Asked, Failed int64 }

// askingPass takes the rows of the query through the reads.
type askingPass struct {
	*Repair
	// asksFor chooses the rows. An event is nil for a new row, and fixed if no plan gives it other values any more.
	asksFor func(row *event, isFixed bool) bool
	// inspect may be nil. It gets the results of each page, and may end the pass.
	inspect func(context.Context, []reads.Result) error

	told     *positionSet
	lock     sync.Mutex
	progress AskingProgress
}

// The first page is small, so that a fault of the file shows after a few requests.
const (
	firstPageOfReads = 16
	pageOfReads      = 1024
)

func (r *Repair) hasReads() bool { return len(r.File.Reads) > 0 }

// WhileAsking asks the providers about every row of the query, and lets a survey go by those answers.
func (r *Repair) WhileAsking(ctx context.Context, use func() error) error {
	return (&askingPass{Repair: r, asksFor: func(*event, bool) bool { return true }}).run(ctx, use)
}

func (p *askingPass) run(ctx context.Context, use func() error) error {
	if !p.hasReads() {
		return use()
	}
	if err := p.Asker.Check(); err != nil {
		return asUsage(err)
	}
	unasked, err := newRowSpool()
	if err != nil {
		return err
	}
	defer unasked.close()
	asked, err := newRowSpool()
	if err != nil {
		return err
	}
	defer asked.close()
	if err := p.chooseRows(ctx, unasked); err != nil {
		return err
	}
	err = unasked.each(func(page []foundRow) error {
		if err := p.askPage(ctx, page); err != nil {
			return err
		}
		return asked.add(page)
	})
	if err != nil {
		return err
	}
	p.askedRows = asked
	defer func() { p.askedRows = nil }()
	return use()
}

// chooseRows reads the whole query, and marks the rows to ask for.
func (p *askingPass) chooseRows(ctx context.Context, spool *rowSpool) error {
	return withReader(ctx, p.Pool, p.record, func(events reader) (err error) {
		p.told, err = events.toldRows(ctx)
		if err != nil {
			return err
		}
		size := firstPageOfReads
		return p.eachOfQuery(ctx, func(found []foundRow) error {
			planned, err := events.eventsOf(ctx, found)
			for i, row := range planned {
				found[i].IsAsked = p.asksFor(row, p.isFixed(row))
				if found[i].IsAsked {
					p.progress.Rows++
				}
			}
			for ; err == nil && len(found) > 0; size = pageOfReads {
				size = min(size, len(found))
				err = spool.add(found[:size])
				found = found[size:]
			}
			return err
		})
	})
}

func (p *askingPass) isFixed(row *event) bool {
	return row != nil && !row.isWhollyUndone() && (row.isOwed() || p.told.has(row.Position))
}

func (p *askingPass) askPage(ctx context.Context, page []foundRow) error {
	var chosen []*foundRow
	var values []json.RawMessage
	for i := range page {
		if page[i].IsAsked {
			chosen = append(chosen, &page[i])
			values = append(values, page[i].Values)
		}
	}
	if len(chosen) == 0 {
		return nil
	}
	results, err := p.Asker.Ask(ctx, values, p.count)
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return err
	}
	if p.inspect != nil {
		if err := p.inspect(ctx, results); err != nil {
			return err
		}
	}
	if err := spellAsStored(ctx, p.Pool, results); err != nil {
		return err
	}
	for i, row := range chosen {
		row.Values = results[i].Values
		row.Reading = &results[i].Reading
	}
	return withReader(ctx, p.Pool, p.record, func(events reader) error { return p.markOwnDoing(ctx, events, page) })
}

func (p *askingPass) count(result reads.Result) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.progress.Asked++
	if result.HasFailed() {
		p.progress.Failed++
	}
	if p.AskingProgress != nil {
		p.AskingProgress(p.progress)
	}
}

const asStoredSQL = `select text::jsonb::text from unnest($1::text[]) with ordinality given(text, place) order by place`

// spellAsStored lets the database write the values, because it stores 1e3 as 1000, and readings are compared as texts.
func spellAsStored(ctx context.Context, pool *pgxpool.Pool, results []reads.Result) error {
	var texts []string
	for _, result := range results {
		texts = append(texts, string(result.Values))
	}
	stored, err := db.Collect(ctx, pool, pgx.RowTo[string], asStoredSQL, texts)
	for i, text := range stored {
		results[i].Values = json.RawMessage(text)
	}
	return err
}

// withStoredReading returns a row for which nobody was asked, as its plan and the last proof know it.
func (f foundRow) withStoredReading(row *event) foundRow {
	if f.IsAsked || row == nil || row.Reading == nil {
		return f
	}
	added := answers{}
	for _, column := range row.Reading.Columns {
		if value := cell(row.Values, column); value.Exists() && !cell(f.Values, column).Exists() {
			added[column] = json.RawMessage(value.Raw)
		}
	}
	f.Values = withMembers(f.Values, added)
	f.Reading = row.Reading
	isBack := row.marks.Standing == account.Returned || row.marks.Standing == account.OtherValues
	wasConfirmed := len(row.marks.LeftQueries) > 0 && !isBack && !row.isWhollyUndone()
	if wasConfirmed || row.isHidden() {
		f.Reading = &reads.Reading{IsSkipped: true}
	}
	return f
}

// withoutColumns returns an object without some members.
func withoutColumns(values json.RawMessage, columns []string) json.RawMessage {
	kept := answers{}
	for name, value := range gjson.ParseBytes(values).Map() {
		if !slices.Contains(columns, name) {
			kept[name] = json.RawMessage(value.Raw)
		}
	}
	object, _ := json.Marshal(kept) // Its members come from valid JSON.
	return object
}
