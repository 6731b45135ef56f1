package mapping

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// Proposal is a mapping for an unknown format, guessed from names and values.
type Proposal struct {
	First   string // the first event, unchanged
	Columns []Guess
	// SoleKind is the path that says of which kind or tenant each key is, if all have one so far and the key lacks it.
	SoleKind string
	Refusal  error `json:"-"` // why there is no proposal
	Warning  error `json:"-"` // a part of the key holds a separator

	fields []Guess // of a payload that is composed of a table's other columns
}

// Guess is the probable place of a column.
type Guess struct {
	Column  string
	From    string   // "" if nothing matches
	More    string   // further settings of the column, such as a unit
	Samples []string // some values

	Rivals   []Guess `json:",omitempty"` // other places that fit as well, and have other values
	ByValues bool    `json:",omitempty"` // its name says nothing
	Value    string  `json:",omitempty"` // tipo, instead of From: the type of all events

	Parts []string `json:",omitempty"` // pedido_id, instead of From: the paths of a key of several columns
}

// Known is what a database or a person can tell of the events, beyond their values.
type Known struct {
	Table  bool              // the events are its rows, and its own columns come before their members
	Cursor string            // a column whose number grows with each row, or ""
	Unique [][]string        // sets of columns that are unique
	Chosen map[string]string // paths by the archive's column; "": none; 'TEXT': the type of all; A,B: a key's parts

	Required []string       // columns that are never null
	Others   []gjson.Result // further events, of which only the parts of the key are read
}

// Propose guesses the archive's columns from some events.
func Propose(events []gjson.Result) Proposal { return Known{}.Propose(events) }

// Propose guesses the archive's columns from some events, the oldest first.
func (k Known) Propose(events []gjson.Result) Proposal {
	if len(events) == 0 {
		return Proposal{}
	}
	s, err := newSurvey(k, events)
	if err != nil {
		return Proposal{Refusal: err}
	}
	p := Proposal{First: value.Printable(events[0].Raw, maxShown)}
	found := s.place()
	p.SoleKind, p.Warning = s.soleKind, s.warning
	for _, column := range decode.ColumnNames {
		g := found[column]
		g.Column = column
		if column == "payload" && g.From == "" && !k.Table {
			g.From = "."
		}
		p.Columns = append(p.Columns, s.sampled(g))
	}
	if !k.Table && found["payload"].From == "" {
		p.fields = s.proposeFields(p.Columns, leavesOf(events[0], "", nil))
	}
	return p
}

const maxShown = 1000 // bytes of the first event

// at returns the value at a path, which may lead through texts that hold JSON.
func at(doc gjson.Result, path string) gjson.Result {
	if path == "." {
		return doc
	}
	v := doc.Get(LiteralPath(path))
	for i := 1; i < len(path) && !v.Exists(); i++ {
		if path[i] == '.' && path[i-1] != '\\' {
			if inner, is := jsonIn(doc.Get(LiteralPath(path[:i]))); is {
				return at(inner, path[i+1:])
			}
		}
	}
	return v
}

// jsonIn returns the object that a text holds.
func jsonIn(v gjson.Result) (inner gjson.Result, is bool) {
	if v.Type != gjson.String || !strings.HasPrefix(strings.TrimSpace(v.Str), "{") || !gjson.Valid(v.Str) {
		return gjson.Result{}, false
	}
	return gjson.Parse(v.Str), true
}

// leavesOf returns the paths of an event, outer ones first.
func leavesOf(doc gjson.Result, prefix string, depths []string) []string {
	const deepest = 3
	var inner []string
	doc.ForEach(func(key, v gjson.Result) bool {
		path := prefix + strings.ReplaceAll(key.Str, ".", `\.`)
		if !isPath(path) || key.Str == "" {
			return true
		}
		depths = append(depths, path)
		if held, is := jsonIn(v); is {
			v = held
		}
		if v.IsObject() && strings.Count(path, ".") < deepest {
			inner = leavesOf(v, path+".", inner)
		}
		return true
	})
	return append(depths, inner...)
}

// timeOf returns the settings for reading a time.
func timeOf(v gjson.Result) (more string, known bool) {
	if v.Type == gjson.String {
		if _, f := value.ParseInstant([]byte(v.Str), nil); f == nil {
			return "", true
		}
		if _, f := value.ParseInstant([]byte(v.Str), time.UTC); f == nil {
			return utc, true
		}
		_, notDay := value.DayFirst.Instant([]byte(v.Str), time.UTC)
		if _, notMonth := value.MonthFirst.Instant([]byte(v.Str), time.UTC); notMonth == nil {
			return utc, true // the whole file shows the order, or the import asks
		} else if notDay == nil {
			return `day_first = true, zone = "UTC"`, true
		}
	}
	for _, unit := range []string{"s", "ms", "us"} {
		if _, f := value.InstantOf([]byte(decode.Written(v)), TimeUnits[unit]); f == nil {
			return fmt.Sprintf("unit = %q", unit), true
		}
	}
	return "", false
}

// Missing returns the columns that were not found and cannot be derived.
func (p Proposal) Missing() (list []string) {
	for _, g := range p.Columns {
		if g.Paths() == nil && g.Value == "" && g.Column != "posicao" && g.Column != "versao" {
			list = append(list, g.Column)
		}
	}
	return list
}

// TOML returns the proposal as a mapping, with a sample beside each column.
func (p Proposal) TOML() string {
	var b strings.Builder
	b.WriteString("# Look at each line: names and values were all there was to go by.\n[columns]\n")
	for i, g := range slices.Concat(p.Columns, p.fields) {
		if i == len(p.Columns) {
			b.WriteString("\n[payload]\n")
		}
		if g.From == "." && p.fields != nil {
			continue
		}
		if g.Column == "" || strings.ContainsFunc(g.Column, func(r rune) bool { return r > 'z' }) {
			g.Column = quoted(g.Column)
		}
		var remarks []string
		if len(g.Samples) > 0 {
			remarks = append(remarks, strings.Join(g.Samples, ", "))
		}
		if strings.Contains(g.More, "zone") {
			remarks = append(remarks, "of which time zone?")
		}
		if strings.Contains(g.More, "currency =") {
			remarks = append(remarks, "in this currency?")
		}
		for _, rival := range g.Rivals {
			remarks = append(remarks, "or "+quoted(rival.From)+"?")
		}
		sample := ""
		if remarks != nil {
			sample = " # " + strings.Map(oneLine, strings.Join(remarks, "; "))
		}
		switch {
		case g.Value != "":
			fmt.Fprintf(&b, "%-11s = { value = %s }\n", g.Column, quoted(g.Value))
		case g.Parts != nil:
			parts := make([]string, len(g.Parts))
			for i, part := range g.Parts {
				parts[i] = quoted(part)
			}
			fmt.Fprintf(&b, "%-11s = { parts = [%s] }\n", g.Column, strings.Join(parts, ", "))
		case g.From == "" && g.More != "":
			fmt.Fprintf(&b, "%-11s = { %s }\n", g.Column, g.More)
		case g.From != "" && g.More != "":
			fmt.Fprintf(&b, "%-11s = { from = %s, %s }%s\n", g.Column, quoted(g.From), g.More, sample)
		case g.From != "":
			fmt.Fprintf(&b, "%-11s = { from = %s }%s\n", g.Column, quoted(g.From), sample)
		case g.Column == "posicao" || g.Column == "versao":
			fmt.Fprintf(&b, "# %s is in no path that is called so: it will be derived\n", g.Column)
		case g.Column == "tipo":
			fmt.Fprintf(&b, "%-11s = { from = '' } # which path? or value = 'order.paid', if all events are of one type\n", g.Column)
		default:
			fmt.Fprintf(&b, "%-11s = { from = '' } # which path?\n", g.Column)
		}
	}
	return b.String()
}

func oneLine(r rune) rune {
	if r < ' ' || r == 0x7f {
		return ' '
	}
	return r
}
