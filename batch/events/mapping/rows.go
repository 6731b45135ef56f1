package mapping

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// Rows lets the rows of an ordinary table stand for events. Row 17 is the event TYPE-17, which is also its key, and the
// whole row is its payload. Such a row may be updated: it stays the event that was archived first.
type Rows struct {
	Type string `toml:"type"`
	ID   string `toml:"id"`   // the column that tells one row from all others, and never changes
	Time string `toml:"time"` // the column with the time of the event
}

// String names the settings, as the configuration does. The zero value has none.
func (o Rows) String() string {
	if o == (Rows{}) {
		return ""
	}
	return fmt.Sprintf("type = %s, id = %s, time = %s", o.Type, o.ID, o.Time)
}

// Mapping returns the mapping for such rows.
func (o Rows) Mapping() (*Mapping, error) {
	if o.Type == "" || o.ID == "" || o.Time == "" {
		return nil, bilingual.New(`rows needs all of { type = "bills", id = "COLUMN", time = "COLUMN" }`,
			`rows precisa de tudo em { type = "bills", id = "COLUNA", time = "COLUNA" }`)
	}
	path := strings.NewReplacer(`\`, `\\`, ".", `\.`).Replace
	m := &Mapping{name: "rows of " + o.Type, columns: decode.ColumnNames[:], ofRows: true, Columns: map[string]Column{
		"id": {From: path(o.ID)}, "pedido_id": {From: path(o.ID)}, "tipo": {Value: o.Type},
		"payload": {From: "."}, ocorridoEm: {From: path(o.Time)},
	}}
	m.Trim = new(false) // to the database, ids that differ in a space are two
	return m, errors.Join(m.check()...)
}

// decodeRow gives no column a meaning by its name, as the formats of events and messages do.
func (m *Mapping) decodeRow(c *decode.Document, r *decode.Row) {
	m.place(c, r)
	r.Kind = []byte(m.Columns["tipo"].Value)
	if id := m.Identifier(c, m.Columns["id"].From); len(id) > 0 {
		r.ID = slices.Concat(r.Kind, []byte("-"), id)
		r.Order = r.ID
	}
	m.time(c, r)
	m.payload(c, r)
	if r.Place != nil {
		r.Names.Updatable = true
	}
}
