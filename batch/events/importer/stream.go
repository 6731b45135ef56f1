package importer

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// Stream decodes the rows of a table or the messages of a topic exactly as an import decodes their export.
type Stream struct {
	run     *run
	file    *fileRun
	decoder *decode.Decoder
}

// Decoded is the result for some documents. The number of a line is the index of its document.
type Decoded struct {
	Format  string // the one under the mapping; "" while it is unknown, or if the mapping needs none
	Rows    []decode.Row
	Rejects []Reject
	Known   int64   // events that an earlier release archived in another form
	Ignored []int64 // the positions of entries that are no events; 0 for one without
	// Faulty has what is legible of the rejects, if that includes their order.
	Faulty  []decode.Row
	Warning error // about the events so far; nil if there is none
}

// NewStream returns a decoder with the options of an import. Its errors call the input name.
func NewStream(pool *pgxpool.Pool, name string, o Options) (s *Stream, err error) {
	o.Files = []string{name}
	if err := o.check(); err != nil {
		return nil, err
	}
	s = &Stream{run: newRun(pool, o), file: &fileRun{FileReport: FileReport{Name: name}}}
	s.run.flow.on = true
	return s, s.run.readMapping()
}

// Mapping returns a digest of what the mapping says; "" without one.
func (s *Stream) Mapping() string {
	if s.run.mapped == nil {
		return ""
	}
	if jq.IsCorrected(s.run.mapped.Program) { // It may give other ids than it gave when a source pinned it.
		return s.run.mapped.Digest() + record.CorrectedJQ
	}
	return s.run.mapped.Digest()
}

// Decode decodes JSON documents. The first events determine the format. generation goes before ids that are offsets.
func (s *Stream) Decode(ctx context.Context, documents [][]byte, generation string) (d Decoded, err error) {
	if len(documents) == 0 {
		return d, nil
	}
	if s.file.Read == 0 {
		if err := s.recognise(ctx, documents); err != nil {
			return d, err
		}
	}
	s.decoder.Generation = generation
	p := parcel{file: s.file, rows: make([]decode.Row, 0, len(documents))}
	add := func(row decode.Row, fault *value.Fault) {
		if err == nil {
			err = s.run.take(&p, row, fault)
		}
	}
	for i, text := range documents {
		if s.decoder.Decode(input.Line{Text: text, Number: int64(i)}, add); err != nil {
			return d, err
		}
	}
	s.file.Read += int64(len(p.rows))
	err = s.run.dispatch(ctx, p, func(p parcel) error {
		d = Decoded{Format: s.file.Format, Rows: p.rows, Rejects: p.rejects, Known: p.repeats, Ignored: p.ignoredAt}
		d.Faulty = p.faulty
		if s.run.shared.Notes[mapping.ErrEarlierScale.Error()] > 0 {
			d.Warning = mapping.ErrEarlierScale
		}
		return nil
	})
	return d, err
}

func (s *Stream) recognise(ctx context.Context, documents [][]byte) (err error) {
	r, f := s.run, s.file
	f.format, err = r.formatOf(func() (*decode.Format, error) {
		own, err := formats.OfDocuments(f.Name, r.o.Format, documents)
		if err == nil {
			f.Format = own.Name
		}
		return own, err
	})
	if err != nil {
		return err
	}
	if err := r.o.apply(f.format); err != nil {
		return err
	}
	if f.legacy, err = r.legacyOf(ctx, f.format); err != nil {
		return err
	}
	s.decoder = r.decoder(f)
	s.decoder.Stated = true // no COPY has doubled its backslashes
	s.decoder.Ordered = true
	return nil
}
