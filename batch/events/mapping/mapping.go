// Package mapping reads events by a user's description: the place of each column, or a program that produces events.
package mapping

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/BurntSushi/toml"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/schema/bilingual"
)

// Mapping describes where the archive's columns are in a file. It is written in TOML:
//
//	events = "Messages"                   # the list that holds the events, if they are in one
//	[columns]
//	posicao     = { from = "global_position" }
//	id          = { from = "id" }
//	tipo        = { from = "type", translate = { OrderPaid = "pedido.pago" } }
//	pedido_id   = { from = "stream_name", cut_after = "-" }
//	versao      = { from = "position", add = 1 }
//	payload     = { from = "data" }
//	ocorrido_em = { from = "time", zone = "UTC" }
//
// A path consists of keys joined by dots; a dot inside a key is escaped as "\.". A path may lead through texts that hold
// JSON. In a message it is searched in the content first, then in the message itself.
//
// Without posicao or versao these are derived. Other omitted columns are read by the rules of the file's own format.
type Mapping struct {
	Events  string            `toml:"events"`
	Columns map[string]Column `toml:"columns"`
	// Payload replaces the column payload by one composed of several values. The original is stored beside it.
	Payload map[string]Field `toml:"payload"`
	// Program, in jq, converts each event of the file to events: objects with the archive's columns, or with the paths
	// in Columns. It may be in a file beside the mapping.
	Program     string `toml:"program"`
	ProgramFile string `toml:"program_file"`
	// Trim removes the spaces around ids, types and keys, or keeps them. If it is nil, a table's row with any is rejected.
	Trim *bool `toml:"trim"`

	name    string
	text    string
	zone    *time.Location
	program *jq.Program
	columns []string // allowed names
	ofRows  bool     // it is that of [Rows]
}

// Column describes the place of one column. Settings that do not apply to the column are refused.
type Column struct {
	From       string            `toml:"from"`
	Add        int64             `toml:"add"`         // posicao, versao: added, so that they count from 1
	Value      string            `toml:"value"`       // tipo, instead of from: the type of all events
	Order      string            `toml:"order"`       // posicao, instead of from: a number that determines the order
	Log        string            `toml:"log"`         // posicao: the log that this number counts in, such as a partition
	CutAfter   string            `toml:"cut_after"`   // pedido_id: use only the text after its first occurrence
	PrefixFrom string            `toml:"prefix_from"` // pedido_id: this value and a hyphen go before it
	Parts      []string          `toml:"parts"`       // pedido_id, instead of from: these values, joined by "/"
	Translate  map[string]string `toml:"translate"`   // tipo
	Decode     string            `toml:"decode"`      // payload: "json" (it is text), "base64", "hex"
	Zone       string            `toml:"zone"`        // ocorrido_em: time zone of times without one
	Unit       string            `toml:"unit"`        // ocorrido_em: "s", "ms" or "us" since 1970
	DayFirst   bool              `toml:"day_first"`   // ocorrido_em: 14/10/2026 12:30
}

// sources returns the paths that a column's value is read from.
func (c Column) sources() []string {
	if c.From != "" {
		return []string{c.From}
	}
	return c.Parts
}

// Field is one value of a payload.
type Field struct {
	From string `toml:"from"`
	// As is the conversion: "" keeps the value, "number" parses a decimal number, "cents" an amount of Currency,
	// "percent" a rate, "fraction" a rate where 1 is 100 per cent.
	As           string `toml:"as"`
	Currency     string `toml:"currency"`
	CurrencyFrom string `toml:"currency_from"`
	DecimalComma bool   `toml:"decimal_comma"` // 1.599,00 means 1599.00
	// Scale chooses the minor unit of the currencies that earlier releases read otherwise: "iso" or "earlier".
	Scale    string `toml:"scale"`
	Optional bool   `toml:"optional"` // an absent value is null
}

// Read reads a mapping.
func Read(path string) (*Mapping, error) { return read(path, decode.ColumnNames[:]) }

func read(path string, columns []string) (*Mapping, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", record.ErrUsage, err)
	}
	m := &Mapping{columns: columns, text: string(text)}
	meta, err := toml.Decode(string(text), m)
	if err != nil && strings.Contains(err.Error(), "mapping.Column: expected table") {
		err = bilingual.Errorf(`%w; a column is written id = { from = "PATH" }`,
			`%w; uma coluna se escreve id = { from = "CAMINHO" }`, err)
	}
	if err != nil {
		return nil, bilingual.Errorf("%w: mapping %s: %w", "%w: mapeamento %s: %w", record.ErrUsage, path, err)
	}
	problems := m.check()
	for _, key := range meta.Undecoded() {
		problems = append(problems, bilingual.Errorf("key %s is unknown", "a chave %s é desconhecida", key))
	}
	if len(problems) == 0 {
		problems = append(problems, m.compile(path))
	}
	if err := errors.Join(problems...); err != nil {
		return nil, bilingual.Errorf("%w: mapping %s: %w", "%w: mapeamento %s: %w", record.ErrUsage, path, err)
	}
	m.name = fmt.Sprintf("mapping %x", sha256.Sum256(append(text, m.Program...)))[:len("mapping ")+16]
	return m, nil
}

// Name identifies the mapping's text in the record of an import.
func (m *Mapping) Name() string { return m.name }

// Digest identifies what the mapping says, whatever its comments and layout.
func (m *Mapping) Digest() string {
	var said map[string]any
	_, _ = toml.Decode(m.text, &said) // it was read before
	delete(said, "program_file")
	text, _ := json.Marshal([]any{said, m.Program}) // with sorted keys
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}

// compile compiles the program, if there is one.
func (m *Mapping) compile(path string) (err error) {
	if zone := cmp.Or(m.Columns[ocorridoEm].Zone, m.Columns[EffectSentAt].Zone); zone != "" {
		m.zone, _ = schedule.Zone(zone) // checked
	}
	file := path
	if m.ProgramFile != "" {
		file = filepath.Join(filepath.Dir(path), m.ProgramFile)
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		m.Program = string(text)
	}
	if m.Program == "" {
		return nil
	}
	if m.program, err = jq.Compile(file, m.Program); err != nil {
		return err
	}
	if len(m.Columns) == 0 && len(m.Payload) == 0 {
		m.Columns = map[string]Column{}
		for _, name := range m.columns {
			m.Columns[name] = Column{From: name}
		}
	}
	if !m.ofEffects() && !m.Complete() {
		return bilingual.Errorf(
			"columns of what a program gives are named all, or none",
			"das colunas do que um programa dá, cite todas ou nenhuma",
		)
	}
	return nil
}

// Complete reports whether the mapping has all columns, so that no other format is needed.
func (m *Mapping) Complete() bool {
	for _, name := range []string{"id", "tipo", "pedido_id", ocorridoEm} {
		if c := m.Columns[name]; c.sources() == nil && c.Value == "" {
			return false
		}
	}
	return m.Columns["payload"].From != "" || len(m.Payload) > 0
}

const ocorridoEm = "ocorrido_em"

var derived = bilingual.New(
	"posicao: sorted by time, or by the numbers that the mapping names; versao: the mapping's, else counted per order",
	"posicao: na ordem do horário, ou dos números que o mapeamento indica; versao: a do mapeamento, senão contada por pedido",
)

// Format returns the mapping as a format, on top of the file's own format unless the mapping is complete.
func (m *Mapping) Format(base *decode.Format) (*decode.Format, error) {
	f := &decode.Format{Name: m.name, Zone: m.zone, Split: m.Split, Wide: true}
	if m.Complete() {
		base, f.Closed, f.EmptyTexts = nil, m.program != nil, true
	}
	switch {
	case base != nil && (base == decode.Native || base == decode.CSV):
		return nil, bilingual.Errorf(
			"%w: this file has the archive's own columns; name all columns in the mapping, or none",
			"%w: este arquivo já tem as colunas do arquivo de eventos; cite todas as colunas no mapeamento, ou nenhuma",
			decode.ErrFormat,
		)
	case base != nil:
		f.Name += " over " + base.Name
		f.Categories = base.Categories && m.Columns["pedido_id"].sources() == nil
		f.Tenants, f.NonEvent = base.Tenants, base.NonEvent
		if f.Rule = base.Rule; f.Zone == nil {
			f.Zone = base.Zone
		}
	case m.Columns["posicao"].From == "" || m.Columns["versao"].From == "" || m.program != nil:
		f.Rule = derived
	}
	if base != nil && base.Split != nil {
		f.Split = func(d *decode.Decoder, doc gjson.Result) (parts []decode.Part) {
			for _, p := range m.Split(d, doc) {
				parts = append(parts, base.Split(d, p.Doc)...)
			}
			return parts
		}
	}
	m.Locate(f)
	if base != nil && base.Split != nil {
		f.Bind = nil // the paths are not those of a record
	}
	f.Decode = func(c *decode.Document, r *decode.Row) { m.decode(c, r, base) }
	if m.ofRows {
		f.Closed, f.Decode = true, m.decodeRow
	}
	return f, nil
}

// TimeUnits has the units of times that are counted from 1970, by their names in a mapping.
var TimeUnits = map[string]int64{"s": value.UnitSeconds, "ms": value.UnitMillis, "us": value.UnitMicros}

// Agrees refuses options that the mapping would overrule.
func (m *Mapping) Agrees(dates value.Dates, zone *time.Location) error {
	var option, setting string
	switch {
	case dates == value.MonthFirst && (m.Columns[ocorridoEm].DayFirst || m.Columns[EffectSentAt].DayFirst):
		option, setting = "--dates "+string(dates), "day_first"
	case zone != nil && m.zone != nil && zone.String() != m.zone.String():
		option, setting = "--zone "+zone.String(), fmt.Sprintf("zone = %q", m.zone)
	default:
		return nil
	}
	return bilingual.Errorf("%w: %s contradicts %s in the mapping; remove the wrong one",
		"%w: %s contradiz %s no mapeamento; tire o que está errado", record.ErrUsage, option, setting)
}

// Zone returns the zone of the times that name none, or nil.
func (m *Mapping) Zone() *time.Location { return m.zone }

// HasProgram reports whether a program in jq converts each line first.
func (m *Mapping) HasProgram() bool { return m.program != nil }
