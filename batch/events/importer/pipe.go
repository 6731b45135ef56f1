package importer

import (
	"context"
	"math"
	"slices"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/number"
)

// flow follows the order of the events in a pipe. Events without numbers are sorted when their input ends, but a pipe
// may never end. If it pauses, and its events have come in order, those are imported, and the following ones are
// numbered as they come.
type flow struct {
	on       bool
	unsorted bool
	latest   int64            // time among its events
	ends     map[string]int64 // the last number in each log
}

// mostLogs bounds what a flow remembers: some sources have a log for each order.
const mostLogs = 10_000

// see tells the archive which rows follow all earlier ones, whatever their times say.
func (w *flow) see(rows []decode.Row, by number.By) {
	if w.ends == nil || len(w.ends) > mostLogs {
		w.ends = map[string]int64{}
	}
	for i := range rows {
		r := &rows[i]
		switch {
		case r.NewestFirst:
			w.unsorted = true
		case r.Log == "" && by == number.ByFile:
			r.Passed = math.MaxInt64
		case r.Log != "" && r.Number >= w.ends[r.Log]:
			r.Passed, w.ends[r.Log] = w.latest, r.Number
		case r.Log != "" || r.At.Micros < w.latest:
			w.unsorted = true
		}
		w.latest = max(w.latest, r.At.Micros)
	}
}

// pass takes the next parcel of a file whose events lack numbers, in its first read.
func (r *run) pass(ctx context.Context, f *fileRun, p parcel) error {
	piped := len(r.o.Files) == 1 && f.source.Piped()
	if piped || r.flow.on {
		r.flow.see(p.rows, r.o.OrderBy)
	}
	if r.flow.on {
		return r.enterUnsorted(ctx, p)
	}
	r.progress(f)
	if err := r.recognise(ctx, f, p.rows); err != nil {
		return err
	}
	if err := r.stage.Add(ctx, len(r.inputs)-1, p.rows); err != nil {
		return err
	}
	if err := r.stage.Hold(ctx, slices.Index(r.o.Files, f.Name), p.faulty); err != nil {
		return err
	}
	if p.pausedAfter == 0 || !piped || r.flow.unsorted {
		return nil
	}
	return r.catchUp(ctx, f, p.pausedAfter)
}

// catchUp imports the first entries of a pipe like a file that ends there.
func (r *run) catchUp(ctx context.Context, f *fileRun, entries int) error {
	defer r.loader.unlock()
	defer r.stage.Close()
	defer f.source.Once()
	r.sorting = false
	if err := r.sort(ctx); err != nil {
		return err
	}
	r.report.Derived.Rule = r.rule(f)
	s, err := f.source.SoFar(ctx)
	if err != nil {
		return err
	}
	err = closing(s, func() error {
		if err := r.shapeAgain(f, s); err != nil {
			return err
		}
		return r.parcels(ctx, f, s, entries, func(p parcel) error { return r.enter(ctx, p) })
	})
	if r.flow.on = true; err != nil {
		return err
	}
	return r.stage.End()
}

func (r *run) enterUnsorted(ctx context.Context, p parcel) error {
	for i := range p.rows {
		row := &p.rows[i]
		if row.Own = row.Own && r.stage.KeepsNumbers(row.Log); !row.Own {
			r.report.Derived.Positions++
		}
		if row.Position = 0; row.Version == 0 {
			r.report.Derived.Versions++
		}
	}
	return r.enter(ctx, p)
}
