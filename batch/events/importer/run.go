package importer

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	// The first batch is small and each further one twice as large, so that the first progress shows soon.
	firstRows  = 1000
	batchRows  = 10_000
	batchBytes = 4 << 20
	// A pipe cannot be read in advance. So many of its rows wait for a date that proves the order of day and month.
	unsettledRows = 50_000
)

// run is one import.
type run struct {
	o      Options
	pool   *pgxpool.Pool
	loader *loader
	mapped *mapping.Mapping // of Options.Mapping
	shared *decode.Shared
	inputs []*fileRun
	stage  *number.Stage // sorts events without numbers
	all    *rejectFile   // shared by all files, if named
	read   int64         // bytes of finished files
	// sorting is set during the first of two reads.
	sorting bool
	flow    flow
	total   int64 // bytes of all files; 0 is unknown
	report  Report
}

// fileRun is one file of an import.
type fileRun struct {
	FileReport
	format  *decode.Format
	source  *input.Source
	rejects *rejectFile
	legacy  legacy
	columns []string // of a table, as its format spells them
}

func newRun(pool *pgxpool.Pool, o Options) *run {
	r := &run{o: o, pool: pool, loader: &loader{begin: pool, news: o.FeedLive}, total: totalSize(o.Files)}
	r.report = Report{
		DryRun: o.DryRun, Rejected: map[string]int64{}, Ignored: map[string]int64{},
		Types: map[string]int64{}, Said: map[string]error{},
	}
	r.shared = new(decode.Shared)
	r.begin()
	if o.Rejects != "" {
		r.all = &rejectFile{path: o.Rejects}
	}
	return r
}

// begin resets the shared state of decoders.
func (r *run) begin() {
	*r.shared = decode.Shared{Memory: map[string]string{}, Notes: map[string]int64{}, Said: r.report.Said}
	r.report.Notes = r.shared.Notes
}

// files imports files whose events have numbers at once. The others are read twice: to sort their events, and to import
// them.
//
// An unreadable file does not stop the others; its error is part of the final error.
func (r *run) files(ctx context.Context) error {
	defer r.close()
	var unread []error
	for _, name := range r.o.Files {
		if err := r.first(ctx, name); err != nil {
			if !ofFile(ctx, err) {
				return errors.Join(append(unread, err)...)
			}
			unread = append(unread, err)
		}
	}
	if err := r.second(ctx); err != nil {
		return errors.Join(append(unread, err)...)
	}
	return errors.Join(append(unread, r.waiting(r.report.Read, func(begin func(number.Phase)) error {
		begin(Account)
		err := account(ctx, r.loader.begin, &r.report)
		if err == nil && !r.o.DryRun {
			err = analyze(ctx, r.pool, r.report.Imported)
		}
		return err
	}))...)
}

// ofFile reports whether an error concerns one file only, not the database or a cancellation.
func ofFile(ctx context.Context, err error) bool {
	var e *fileError
	return ctx.Err() == nil && errors.As(err, &e)
}

// fileError is the error of a file that cannot be read completely.
type fileError struct{ error }

func (e *fileError) Unwrap() error { return e.error }

// inFile marks an error as one of a file.
func inFile(err error) error {
	if err == nil {
		return nil
	}
	return &fileError{err}
}

func (r *run) close() {
	r.loader.unlock()
	for _, f := range r.inputs {
		f.source.Once()
	}
	if r.stage != nil {
		r.stage.Close()
	}
}

// first reads a file for the first time.
func (r *run) first(ctx context.Context, name string) error {
	s, err := input.Open(ctx, name, r.o.Stdin, r.o.Encoding)
	if err != nil {
		return inFile(formats.Foreign(name, err))
	}
	f := &fileRun{FileReport: FileReport{Name: name}, source: s, rejects: r.rejectsOf(name)}
	r.inputs = append(r.inputs, f)
	return closing(s, func() error {
		if err := r.shape(s); err != nil {
			return inFile(err)
		}
		if f.format, err = r.formatOf(func() (*decode.Format, error) { return r.ownFormatOf(s) }); err != nil {
			return inFile(err)
		}
		empty := f.format == decode.Native && !r.decoder(f).Stated && len(s.Peeked) == 0 // shows no format
		if err := r.o.apply(f.format); err != nil && !empty {
			return inFile(err)
		}
		if f.legacy, err = r.legacyOf(ctx, f.format); err != nil {
			return err
		}
		if f.Format = f.format.Name; s.Table != nil {
			f.columns = s.Table.Names
		}
		if f.format.Rule != nil {
			return r.place(ctx, f)
		}
		s.Once()
		return r.load(ctx, f)
	})
}

// second reads the files with sorted events again.
func (r *run) second(ctx context.Context) error {
	if r.stage == nil || r.flow.on {
		return nil
	}
	defer r.loader.unlock()
	err := r.sort(ctx)
	if err != nil {
		return err
	}
	for _, f := range r.inputs {
		if f.format == nil || f.format.Rule == nil {
			continue
		}
		r.report.Derived.Rule = r.rule(f)
		if f.source, err = f.source.Again(ctx); err != nil {
			return err
		}
		if err := closing(f.source, func() error {
			if err := r.shapeAgain(f, f.source); err != nil {
				return err
			}
			return r.load(ctx, f)
		}); err != nil {
			return err
		}
	}
	return r.stage.End()
}

// sort numbers the staged events. It locks the archive, so that those numbers stay free.
func (r *run) sort(ctx context.Context) error {
	r.begin()
	r.stage.News = r.o.FeedLive
	return r.waiting(r.stage.Staged, func(begin func(number.Phase)) (err error) {
		if err = r.hold(ctx); err == nil {
			r.report.Derived.Account, err = r.stage.Sort(ctx, begin)
		}
		return err
	})
}

func closing(s *input.Source, f func() error) error {
	err := f()
	if closing := s.Close(); err == nil {
		err = closing
	}
	return err
}

func (r *run) readMapping() (err error) {
	if r.o.Rows != (mapping.Rows{}) {
		r.mapped, err = r.o.Rows.Mapping()
		return err
	}
	if r.o.Mapping == "" {
		return nil
	}
	if r.mapped, err = mapping.Read(r.o.Mapping); err != nil {
		return err
	}
	return r.mapped.Agrees(r.o.Dates, r.o.Zone)
}

func (r *run) shape(s *input.Source) error {
	list := ""
	if r.mapped != nil {
		list = r.mapped.Events
	}
	return formats.Shape(s, list, r.o.Columns)
}

// shapeAgain prepares the second read of a file.
func (r *run) shapeAgain(f *fileRun, s *input.Source) error {
	err := r.shape(s)
	if s.Table != nil {
		s.Table.Names = f.columns
	}
	return err
}

// formatOf puts the mapping over the input's own format.
func (r *run) formatOf(own func() (*decode.Format, error)) (*decode.Format, error) {
	if r.mapped == nil {
		return own()
	}
	if r.mapped.Complete() {
		f, err := r.mapped.Format(nil)
		if err == nil && !f.Closed {
			f.NonEvent = formats.NonEvent
		}
		return f, err
	}
	base, err := own()
	if err != nil {
		return nil, bilingual.Errorf(
			"the mapping names not all columns, and what reads the others: %w",
			"o mapeamento não cita todas as colunas, e o que leria as outras: %w",
			err,
		)
	}
	return r.mapped.Format(base)
}

func (r *run) ownFormatOf(s *input.Source) (*decode.Format, error) {
	switch {
	case r.o.Format == "" || r.o.Format == formats.FormatAuto:
		return formats.Recognize(s)
	}
	return formats.Named(r.o.Format)
}

func (r *run) decoder(f *fileRun) *decode.Decoder {
	d := &decode.Decoder{
		Format: f.format, File: filepath.Base(f.Name), Shared: r.shared,
		Zone: r.o.Zone, Dates: r.o.Dates, Types: r.o.Types, Patterns: decode.Patterns(r.o.Types),
		IgnoreExtras: r.o.IgnoreExtras, Stated: r.o.Format != "" && r.o.Format != formats.FormatAuto,
		Tenant: r.o.Tenant, Category: r.o.Category, Key: r.o.Key, Prefix: r.o.IDPrefix,
		Bare: f.legacy.Bare, Former: f.legacy.Orders || f.legacy.Messages, Past: f.legacy.Past,
	}
	if !f.format.Closed {
		d.Open = formats.Open
	}
	if f.format.Zone != nil {
		d.Zone = f.format.Zone
	}
	return d
}

// place stages the places of a file's events.
func (r *run) place(ctx context.Context, f *fileRun) (err error) {
	if err := f.source.Twice(); err != nil {
		return err
	}
	if r.stage == nil {
		if r.stage, err = number.NewStage(ctx, r.pool, r.o.OrderBy); err != nil {
			return err
		}
	}
	file := len(r.inputs) - 1
	if r.total > 0 {
		r.total += totalSize([]string{f.Name})
	}
	r.sorting = true
	defer func() { r.sorting = false }()
	err = r.parcels(ctx, f, f.source, allEntries, func(p parcel) error { return r.pass(ctx, f, p) })
	if !r.sorting { // a pipe was imported as it came
		if err != nil {
			return err
		}
		return r.finish(ctx, f)
	}
	if ofFile(ctx, err) {
		f.format = decode.Native // the file is not read again
		return errors.Join(err, r.stage.Drop(ctx, file))
	}
	r.read += f.source.Stored.N.Load()
	return err
}

// load imports a file while reading it: one goroutine reads and decodes, another loads.
func (r *run) load(ctx context.Context, f *fileRun) (err error) {
	g, loading := errgroup.WithContext(ctx)
	parcels := make(chan parcel, 1)
	g.Go(func() error {
		defer close(parcels)
		return r.parcels(loading, f, f.source, allEntries, func(p parcel) error {
			select {
			case parcels <- p:
				return nil
			case <-loading.Done():
				return loading.Err()
			}
		})
	})
	g.Go(func() error {
		for p := range parcels {
			if err := r.enter(loading, p); err != nil {
				return bilingual.Errorf("import %s: %w", "importar %s: %w", f.Name, err)
			}
		}
		return nil
	})
	if err := g.Wait(); err != nil {
		return err
	}
	return r.finish(ctx, f)
}

// finish records a file that was read to its end.
func (r *run) finish(ctx context.Context, f *fileRun) (err error) {
	if f.SHA256, err = f.source.Sum(); err != nil {
		return err
	}
	r.read += f.source.Stored.N.Load()
	if r.o.DryRun {
		return nil
	}
	return recordImport(ctx, r.pool, f, r.rule(f), &r.o)
}

// rule returns how the numbers of a file's events were derived; "" if they were not.
func (r *run) rule(f *fileRun) string {
	switch rule := f.format.Rule; {
	case rule == nil:
		return ""
	case r.o.OrderBy == number.ByNothing:
		return r.shared.Say(rule)
	default:
		return r.shared.Say(bilingual.Errorf("%w; where that is open: by %s", "%w; onde isso fica em aberto: por %s", rule,
			r.o.OrderBy))
	}
}
