package decode

import (
	"cmp"
	"strings"
	"unicode/utf8"
)

// Former is what the release with schema 6 archived for an event.
type Former struct {
	Order       string // without its category, or the key of its message as written
	ID, Payload string // of its message, unless that is just the event's payload
}

// Past says how releases up to schema 70 have used mappings on an archive. They scaled some currencies otherwise, and
// read a quoted empty cell as null.
type Past int

// The pasts.
const (
	NoMapping    Past = iota
	OtherMapping      // what those read is not known
	ThisMapping
)

// former completes [Row.Former] of a decoded event.
func (c *Document) former(r *Row) {
	if m := c.Message; m != nil && m.Whole != "" && strings.TrimSpace(m.Whole) != string(r.Payload) {
		r.Former.ID, r.Former.Payload = storable(cmp.Or(m.Header("ce_id", "id", "Nats-Msg-Id"), m.ID)), m.Whole
	}
	r.Former.Order = storable(r.Former.Order)
}

// storable returns "" for a text that no archive can hold.
func storable(text string) string {
	if !utf8.ValidString(text) || strings.ContainsRune(text, 0) {
		return ""
	}
	return text
}
