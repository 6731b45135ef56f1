package exportfile

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/schema/bilingual"
)

// Log names the columns of a provider's log of one kind of effect, whose lines have neither event ids nor keys.
type Log struct {
	Kind        string
	Match, Told []string
	Time        string // "": the first line shows it
	Receipt     string // "": none
	Meanings
	// IgnoresKeys makes a file this log even if it has event ids or keys. Its lines then have all their times, because
	// only the attempts show which is that of the sending.
	IgnoresKeys bool
}

// EffectsOrLog returns the format of one file of sent effects: from the mapping or, if that is nil, with the usual
// names. kind is the default kind of effect. In its rows ID is the event, Kind the kind of effect, Order the part and
// Payload the content; unknown values are empty.
//
// The file may also be one of some logs. Its header or its first line decides; from then on chosen returns that log, or
// nil. A row of a log has no ID, and its Payload is a list of the cells of Match and Told. After the last file, ask
// [Outcomes.Unclear].
func EffectsOrLog(m *mapping.Mapping, kind string, outcomes *Outcomes, logs []Log) (
	f *decode.Format, chosen func() *Log,
) {
	f, x := effects(m, kind, outcomes)
	var (
		decided bool
		refusal error
	)
	decide := func(names []string, table bool) error {
		if !decided {
			decided, refusal = true, x.choose(f, logs, kind, names, table)
		}
		return refusal
	}
	if keyed := f.Bind; keyed != nil {
		f.Bind = func(d *decode.Decoder, names []string) error {
			if err := decide(names, true); err != nil || x.log != nil {
				return err
			}
			return keyed(d, names)
		}
	}
	f.Decode = func(c *decode.Document, r *decode.Row) {
		if !decided {
			_ = decide(slices.Sorted(maps.Keys(c.Map())), false) // the end of the file reports it
		}
		if refusal == nil && x.log != nil && x.log.Time == "" && !x.log.IgnoresKeys {
			refusal = x.adoptTime(f, c)
		}
		switch {
		case refusal != nil:
			c.Ignore(refusal)
		case x.log != nil:
			x.line(c, r)
		default:
			x.effect(c, r, kind)
		}
	}
	f.End = func(d *decode.Decoder) error {
		if refusal != nil {
			return refusal
		}
		return x.end(d)
	}
	return f, func() *Log { return x.log }
}

// identifies reports whether a file with these columns has event ids or keys.
func (x *export) identifies(names []string) bool {
	mapped := x.Columns[mapping.EffectKey].From != "" || x.Columns[mapping.EffectEvent].From != ""
	if mapped && !x.HasProgram() {
		return true
	}
	usual := slices.Concat(spellings[mapping.EffectKey], spellings[mapping.EffectEvent])
	return slices.ContainsFunc(names, func(name string) bool {
		return slices.ContainsFunc(usual, func(u string) bool { return heading.Fold(u) == heading.Stem(name) })
	}) || len(missing(names, x.Columns[mapping.EffectKey].From)) == 0 ||
		len(missing(names, x.Columns[mapping.EffectEvent].From)) == 0
}

// missing returns the paths that begin at none of the columns.
func missing(names []string, paths ...string) []string {
	return slices.DeleteFunc(slices.Clone(paths), func(path string) bool {
		found, _ := mapping.ColumnsOf(names, path)
		return len(found) > 0
	})
}

func (l Log) columns() []string {
	all := slices.Concat(l.Match, l.Told, []string{l.Time, l.Receipt})
	return slices.DeleteFunc(all, func(column string) bool { return column == "" })
}

// choose finds the log that a file is. Lines of JSON may each lack some members, so the matched ones suffice there.
func (x *export) choose(f *decode.Format, logs []Log, kind string, names []string, table bool) error {
	if len(logs) == 1 && logs[0].IgnoresKeys {
		return x.adopt(f, logs[0], names)
	}
	if x.identifies(names) {
		x.receipts = map[string]string{}
		for _, l := range logs {
			if found, rest := mapping.ColumnsOf(names, l.Receipt); len(found) > 0 {
				x.receipts[l.Kind] = gjson.Escape(found[0]) + mapping.LiteralPath(rest)
			}
		}
		return nil
	}
	var whole, partly []Log
	var lacking []error
	for _, l := range logs {
		switch absent := missing(names, l.columns()...); {
		case kind != "" && l.Kind != kind:
		case len(absent) == 0:
			whole = append(whole, l)
		case !table && len(missing(names, l.Match...)) == 0:
			partly = append(partly, l)
		default:
			lacking = append(lacking, bilingual.Errorf("effects.%s.log reads %s", "effects.%s.log lê %s",
				l.Kind, mapping.ListNames(absent)))
		}
	}
	if whole == nil {
		whole = partly
	}
	switch {
	case len(whole) == 1:
		return x.adopt(f, whole[0], names)
	case len(whole) > 1:
		return bilingual.Errorf("its columns fit the logs of %s and of %s; say which it is (--kind)",
			"as colunas servem aos logs de %s e de %s; diga qual é (--kind)",
			whole[0].Kind, whole[1].Kind)
	case table && lacking != nil:
		return bilingual.Errorf(
			"there is neither key nor event_id among the columns %s, and it lacks what a log needs: %w. "+
				"If that line is no header, give one (--columns)",
			"não há chave nem evento_id entre as colunas %s, e falta o que um log exige: %w. "+
				"Se essa linha não é um cabeçalho, informe um (--columns)", mapping.ListNames(names), bilingual.List(lacking))
	}
	return nil
}

// adopt reads the file as a log. A mapping still gives its list, its program, and the zone and unit of its times.
func (x *export) adopt(f *decode.Format, l Log, names []string) error {
	for _, path := range l.columns() {
		switch found, rest := mapping.ColumnsOf(names, path); {
		case len(found) == 0:
			f.Paths[path] = mapping.LiteralPath(path)
		case len(found) == 1:
			f.Paths[path] = gjson.Escape(found[0]) + mapping.LiteralPath(rest)
		default:
			return bilingual.Errorf("%q of effects.%s.log may be column %q or %q; rename one of them",
				"%q de effects.%s.log pode ser a coluna %q ou %q; renomeie uma delas", path, l.Kind, found[0], found[1])
		}
	}
	own, timed := *x.Mapping, x.Columns[mapping.EffectSentAt]
	timed.From = cmp.Or(l.Time, timed.From)
	own.Columns = map[string]mapping.Column{mapping.EffectSentAt: timed, mapping.EffectReceipt: {From: l.Receipt}}
	own.Payload = map[string]mapping.Field{}
	for i, path := range slices.Concat(l.Match, l.Told) {
		own.Payload[strconv.Itoa(i)] = mapping.Field{From: path} // so that it counts as used, and as no status
	}
	x.Mapping, x.log = &own, &l
	x.sayings = append(x.sayings, l.sayings()...) // after those of the command line, which outrank them
	return nil
}

// adoptTime finds the column of the times in a log's first line, unless a mapping names it.
func (x *export) adoptTime(f *decode.Format, c *decode.Document) (err error) {
	timed := x.Columns[mapping.EffectSentAt]
	if timed.From == "" {
		timed.From, err = findTime(c.Result, *x.log)
		if err != nil {
			return err
		}
		x.hasFoundTime = true
		c.D.Count(bilingual.Errorf("the time of sending was taken from column %s",
			"o horário do envio foi tirado da coluna %s", timed.From))
	}
	f.Paths[timed.From] = mapping.LiteralPath(timed.From)
	x.Columns[mapping.EffectSentAt] = timed
	x.log.Time = timed.From
	return nil
}

// line reads a line of a log. One that does not count as sent is read too, because it may end a message.
func (x *export) line(c *decode.Document, r *decode.Row) {
	x.survey(c, r)
	if x.log.IgnoresKeys {
		x.readAllTimes(c, DeliveryOf(r))
		return
	}
	var cells []string
	for i, path := range slices.Concat(x.log.Match, x.log.Told) {
		v := c.Get(path)
		if i < len(x.log.Match) {
			c.Unrounded([]byte(filled(v)))
		}
		if filled(v) == "" {
			v.Raw = "null"
		}
		cells = append(cells, v.Raw)
	}
	r.Kind, r.Payload = []byte(x.log.Kind), []byte("["+strings.Join(cells, ",")+"]")
	r.Receipt = x.receipt(c, x.log.Kind)
	if filled(c.Get(x.log.Time)) == "" {
		c.Fail(value.CodeTime, "%s is empty, and a line without a time cannot be matched",
			"%s está vazio, e uma linha sem horário não pode ser associada", x.log.Time)
		return
	}
	r.At = x.timeOfLine(c, x.Columns[mapping.EffectSentAt], DeliveryOf(r))
}
