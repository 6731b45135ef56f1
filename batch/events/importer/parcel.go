package importer

import (
	"context"
	"errors"
	"io"
	"math"
	"slices"
	"unicode"
	"unicode/utf8"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/bilingual"
)

// parcel is the unit that the reader of a file passes to the loader.
type parcel struct {
	file    *fileRun
	rows    []decode.Row
	rejects []Reject
	faulty  []decode.Row // the rejects that name their order, before sorting
	repeats int64        // events that occurred earlier in the file, with the same content
	ignored map[string]int64
	bytes   int

	ignoredAt, rejectedAt []int64 // positions; 0: unknown

	pausedAfter int // entries that a pipe had delivered when it paused; 0: it did not
}

// add adds an event, or its fault.
func (p *parcel) add(r decode.Row, f *value.Fault) error {
	p.bytes += r.Size()
	switch {
	case f == nil:
		p.rows = append(p.rows, r)
	case f.Code == value.CodeFatal:
		return bilingual.Errorf("%w of %s, line %d: %w", "%w de %s, linha %d: %w", decode.ErrFormat, p.file.Name, r.Line.Number, f.Reason)
	case f.Code == value.CodeRepeated:
		p.repeats++
	case f.Code == value.CodeIgnored:
		if p.ignored == nil {
			p.ignored = map[string]int64{}
		}
		p.ignored[f.Reason.Error()]++
		p.ignoredAt = append(p.ignoredAt, r.Position)
	default:
		if len(r.Order) > 0 {
			p.faulty = append(p.faulty, r)
		}
		p.rejectedAt = append(p.rejectedAt, r.Position)
		p.rejects = append(p.rejects, rejectOf(p.file, r.Line, f.Column, f.Code, f.Reason))
	}
	return nil
}

// dispatch compares a parcel with what an earlier release archived, gives its events their derived numbers once they
// are sorted, and sends it.
func (r *run) dispatch(ctx context.Context, p parcel, send func(parcel) error) error {
	if p.file.legacy.Messages {
		if err := r.dropArchivedMessages(ctx, &p); err != nil {
			return err
		}
	}
	if p.file.format.Rule == nil || r.sorting || r.flow.on {
		if p.file.legacy.Orders {
			if err := r.refuseSplit(ctx, &p); err != nil {
				return err
			}
		}
		return send(p)
	}
	rows := p.rows
	p.rows = rows[:0]
	for i := range rows {
		fault, err := r.stage.Give(r.o.Files, &rows[i])
		if err == nil {
			err = p.add(rows[i], fault)
		}
		if err != nil {
			return inFile(err)
		}
	}
	return send(p)
}

// take adds a decoded event, or its fault, to a parcel.
func (r *run) take(p *parcel, row decode.Row, fault *value.Fault) error {
	if fault == nil {
		fault = row.LongName()
	}
	if p := row.Payload; fault == nil && len(p) > 1 && p[0] == '"' && (p[1] == '{' || p[1] == '[') {
		r.shared.Remark(
			`its payload is a text that holds JSON, and stays a text; a mapping opens it (decode = "json")`,
			`o payload é um texto que contém JSON, e continua texto; um mapeamento o abre (decode = "json")`,
		)
	}
	if fault == nil && unsendable(row.ID) {
		r.shared.Remark(
			"its id begins with a blank or has a control character, which no HTTP header carries: "+
				"its effects need a provider with key_digest = true",
			"seu id começa com espaço ou tem um caractere de controle, que nenhum cabeçalho HTTP leva: "+
				"seus efeitos precisam de um provedor com key_digest = true")
	}
	if fault != nil && fault.Code == value.CodeIgnored {
		r.shared.Say(fault.Reason)
	}
	if fault != nil || r.o.Renumber {
		row.Position = r.positionOf(&row)
	}
	return p.add(row, fault)
}

func unsendable(id []byte) bool {
	first, _ := utf8.DecodeRune(id)
	return unicode.IsSpace(first) || slices.ContainsFunc(id, func(c byte) bool { return c < ' ' || c == 0x7f })
}

// allEntries is no limit for [run.parcels].
const allEntries = math.MaxInt

// parcels decodes the first entries of a file, and passes them to send when a parcel is full or a pipe pauses.
func (r *run) parcels(ctx context.Context, f *fileRun, s *input.Source, entries int, send func(parcel) error) error {
	d := r.decoder(f)
	if r.o.Rejects == "" {
		d.ReadOn = "--rejects FILE"
	}
	next, err := d.Events(s)
	if err != nil {
		return inFile(err)
	}
	p, most, read := parcel{file: f}, firstRows, 0
	var fatal, unsent error
	add := func(row decode.Row, fault *value.Fault) { fatal = errors.Join(fatal, r.take(&p, row, fault)) }
	flush := func() error {
		unsent = r.dispatch(ctx, p, send)
		p = parcel{file: f, rows: make([]decode.Row, 0, len(p.rows))}
		return unsent
	}
	s.OnPause(func() error {
		p.pausedAfter = read
		return flush()
	})
	defer s.OnPause(nil)
	for ; read < entries; read++ {
		err := next(add)
		switch {
		case unsent != nil:
			return unsent
		case errors.Is(err, io.EOF):
			if s.Values != nil && s.Values.More {
				r.shared.Remark("the list says that there are more (has_more): they are on its next page",
					"a lista diz que há mais (has_more): estão na próxima página")
			}
			return flush()
		case err != nil:
			return inFile(err)
		case fatal != nil:
			return inFile(fatal)
		}
		held := len(p.rows) + len(p.rejects) + len(p.ignoredAt)
		if f.format.Rule == nil && d.Unsettled() && held < unsettledRows && p.bytes < 4*batchBytes {
			continue
		}
		if held >= most || p.bytes >= batchBytes {
			if err := flush(); err != nil {
				return err
			}
			most = min(2*most, batchRows)
		}
	}
	return flush()
}
