package decode

import (
	"bytes"
	"cmp"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/schema/bilingual"
)

// dates is the evidence for the order of day and month, which is one for a whole file.
type dates struct {
	met   bool        // a date needed the order
	ahead bool        // all dates were seen in advance
	order value.Dates // the only one that fits proof
	proof string

	isScout bool
}

// instant reads a time. The first one that needs the order of day and month has it settled.
func (d *Decoder) instant(text []byte) (value.Instant, *value.Fault) {
	text = bytes.TrimSpace(text)
	if f := d.file; f != nil && f.stop == nil {
		if only, needed := orderOf(text); needed {
			if !f.dates.met {
				f.dates.met = true
				f.stop = d.settleDates()
			}
			f.stop = cmp.Or(f.stop, f.dates.see(text, only, d.Dates))
		}
	}
	at, f := d.orderFor(text).Instant(text, d.Zone)
	if f != nil && d.Ordered {
		if first, second, is := when.Repeated(text, d.Zone); is {
			d.repeated = [2]int64{first.UnixMicro(), second.UnixMicro()}
			return value.Instant{Micros: d.repeated[0]}, nil
		}
	}
	return at, f
}

var dottedDate = lazy.Regexp(`^\d\d?\.\d\d?\.\d\d`)

// orderFor takes a date with dots in a provider's list to begin with the day, unless a person or the file says otherwise.
// No country writes it the other way. If a file does so all the same, its first such date stops the reading.
func (d *Decoder) orderFor(text []byte) value.Dates {
	f := d.file
	if d.Dates != "" || f == nil || !f.source.IsProviderList || f.dates.isScout || !dottedDate().Match(text) {
		return d.Dates
	}
	if _, fault := value.DayFirst.Instant(text, time.UTC); fault != nil && f.stop == nil {
		if _, fault := value.MonthFirst.Instant(text, time.UTC); fault == nil {
			f.stop = bilingual.Errorf("%q begins with the month, although it has dots: use --dates month-first",
				"%q começa com o mês, embora tenha pontos: use --dates month-first", value.Excerpt(text))
		}
	}
	return value.DayFirst
}

// orderOf recognises a text that begins like 14/10/, and returns the only order that it can have, if there is one.
func orderOf(text []byte) (only value.Dates, needed bool) {
	var n [2]int64
	for i := range n {
		end := bytes.IndexAny(text[:min(len(text), 3)], "/.-")
		if end < 0 {
			return "", false
		}
		if n[i], needed = value.WholeNumber(text[:end]); !needed {
			return "", false
		}
		text = text[end+1:]
	}
	switch {
	case len(text) < 4 || bytes.ContainsAny(text[:4], " ,T"): // 26/10/14 may also begin with the year: it proves nothing
	case n[0] > 12:
		only = value.DayFirst
	case n[1] > 12:
		only = value.MonthFirst
	}
	return only, true
}

// see returns an error for a date that contradicts another one, or the stated order.
func (s *dates) see(text []byte, only, stated value.Dates) error {
	if only == "" || only == s.order {
		return nil
	}
	if _, f := only.Instant(text, time.UTC); f != nil {
		return nil // no date in any order
	}
	switch {
	case s.order != "":
		return bilingual.Errorf("%q is %s, and %q is %s: write all dates in one order",
			"%q é %s, e %q é %s: escreva todas as datas na mesma ordem", s.proof, s.order, value.Excerpt(text), only)
	case stated != "" && stated != only:
		return bilingual.Errorf(
			"%q is not %s, so other dates would have day and month swapped: use --dates %s, and no day_first in a mapping",
			"%q não é %s, e outras datas ficariam com dia e mês trocados: use --dates %s, sem day_first no mapeamento",
			value.Excerpt(text), stated, only)
	}
	s.order, s.proof = only, value.Excerpt(text)
	return nil
}

// settleDates reads all dates of the file in advance.
func (d *Decoder) settleDates() error {
	if d.Dates != "" && d.Format.Rule != nil { // such a file is read to its end before anything is stored
		return nil
	}
	s, err := d.file.source.Ahead()
	if s == nil {
		return err
	}
	defer s.Close()
	scout := d.quiet()
	scout.file = &file{source: s, dates: dates{met: true, ahead: true, isScout: true}}
	next, err := scout.entries(s)
	for err == nil && scout.file.stop == nil { // the read that counts meets any error at its line
		err = next(func(Row, *value.Fault) {})
	}
	found := scout.file.dates
	found.isScout = false
	if d.file.dates = found; d.Dates == "" && found.order != "" {
		d.Dates = found.order
		d.Count(bilingual.Errorf("the dates of %s were read %s, as %q shows",
			"as datas de %s foram lidas como %s, pelo que mostra %q", s.Name, found.order, found.proof))
	}
	return scout.file.stop
}

// IsLookingAhead reports whether the decoder only reads the dates of its file in advance.
func (d *Decoder) IsLookingAhead() bool { return d.file != nil && d.file.dates.isScout }

// Unsettled reports that a later date may yet contradict the order in which dates were read.
func (d *Decoder) Unsettled() bool {
	return d.file != nil && d.Dates != "" && d.file.dates.met && !d.file.dates.ahead && d.file.dates.order == ""
}
