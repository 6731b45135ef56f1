package service

import (
	"context"
	"errors"
	"sync"

	"reprise.dev/reprise/cmd/internal/repair/sent"

	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// RunSeed counts or records, and shows the progress.
func RunSeed(ctx context.Context, a *app.App, out sheet.Sheet, o seed.Options) (report seed.Report, err error) {
	line := a.StatusLine()
	defer line.Done()
	if len(o.Logs) > 0 {
		defer app.LiftMemoryLimit()() // The lines of a log are held whole.
	}
	o.RequestToSend = sent.RequestToSend(a.ContractOf)
	o.Progress = func(p seed.Progress) { line.Show(out.SeedLine(p)) }
	if !o.Apply {
		return seed.Run(ctx, a.Pool, o)
	}
	err = a.Noted(ctx, func() (err error) { report, err = seed.Run(ctx, a.Pool, o); return err })
	return report, err
}

// OfSource names the source of an error.
func OfSource(name string, err error) error {
	if err == nil {
		return nil
	}
	named := bilingual.Errorf("source %s: %w", "fonte %s: %w", name, err)
	if errors.Is(err, source.ErrStopped) {
		return named.Because(record.ErrState)
	}
	return named
}

func PullAll(ctx context.Context, a *app.App, list []*source.Source,
	do func(*source.Source, context.Context, func(source.Report)) (source.Report, error),
) ([]source.Report, []error) {
	app.TuneMemory(100) // batches of megabytes are in memory
	out, line := a.Sheet(), a.StatusLine()
	reports, errs := make([]source.Report, len(list)), make([]error, len(list))
	var all sync.WaitGroup
	var showing sync.Mutex
	for i, s := range source.Together(list) {
		all.Go(func() {
			reports[i], errs[i] = do(s, ctx, func(r source.Report) {
				showing.Lock()
				defer showing.Unlock()
				out.ShowReading(line, s.Name, r.Read, r.Behind)
			})
		})
	}
	all.Wait()
	line.Done()
	for i, r := range reports {
		if errs[i] = OfSource(r.Source, errs[i]); !a.JSON && (errs[i] == nil || r.Read > 0) {
			out.Pulled(r)
		}
	}
	return reports, errs
}
