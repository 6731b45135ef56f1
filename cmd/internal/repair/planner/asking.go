package planner

import (
	"cmp"
	"context"
	"encoding/json"
	"sync"

	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A read is part of finding the rows: one that it skips is not found, and one that it gives other columns is found with
// other values. A run looks at the query many times, and each request costs. So providers are asked for the plan,
// before a row's first step and for the proof. Any other look goes by the readings that the plan has stored.

// AskingProgress says how far the reads have come.
type AskingProgress struct{ Rows, Asked, Failed int64 }

// askingPass takes the rows of the query through the reads.
type askingPass struct {
	*Repair
	// asksFor chooses the rows that providers are asked about. row is nil for a new row, and isFixed says that no plan
	// gives it other values any more.
	asksFor func(row *rowstore.Event, isFixed bool) bool
	// inspect may be nil. It gets the results of each page, and may end the pass.
	inspect func(context.Context, []reads.Result) error

	told     *rowstore.PositionSet
	lock     sync.Mutex
	progress AskingProgress
}

// The first page is small, so that a fault of the file shows after a few requests.
const (
	firstPageOfReads = 16
	pageOfReads      = 1024
)

func (r *Repair) HasReads() bool { return len(r.File.Reads) > 0 }

// WhileAsking asks the providers about the rows that asksFor chooses, or about all if it is nil, and then calls use.
// During that call, the rows of the query come with those answers.
func (r *Repair) WhileAsking(ctx context.Context, asksFor func(row *rowstore.Event, isFixed bool) bool,
	use func() error,
) error {
	return (&askingPass{Repair: r, asksFor: asksFor}).run(ctx, use)
}

func (p *askingPass) run(ctx context.Context, use func() error) error {
	if !p.HasReads() {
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
	err = unasked.each(func(page []FoundRow) error {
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
	return p.WithReader(ctx, func(events rowstore.Reader) (err error) {
		p.told, err = events.ToldRows(ctx)
		if err != nil {
			return err
		}
		size := firstPageOfReads
		return p.eachOfQuery(ctx, func(found []FoundRow) error {
			planned, err := eventsOf(ctx, events, found)
			for i, row := range planned {
				found[i].IsAsked = p.asksFor == nil || p.asksFor(row, p.isFixed(row))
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

func (p *askingPass) isFixed(row *rowstore.Event) bool {
	return row != nil && !row.IsWhollyUndone() && (row.IsOwed() || p.told.Has(row.Position))
}

func (p *askingPass) askPage(ctx context.Context, page []FoundRow) error {
	var chosen []*FoundRow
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
	if err := reads.SpellAsStored(ctx, p.Pool, results); err != nil {
		return err
	}
	for i, row := range chosen {
		row.Values = results[i].Values
		row.Reading = &results[i].Reading
	}
	return p.WithReader(ctx, func(events rowstore.Reader) error { return p.markOwnDoing(ctx, events, page) })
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
