package decode

import (
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Format describes how a source writes events.
type Format struct {
	Name string
	// Matches recognises a line.
	Matches func(gjson.Result) bool
	// Decode decodes one event.
	Decode func(*Document, *Row)
	// Split separates the events of a document that holds several; nil: a document is an event.
	Split func(*Decoder, gjson.Result) []Part
	// Rule describes the derivation of missing numbers and of other values; nil if nothing is derived.
	Rule *bilingual.Error
	// NonEvent says what an entry is instead of an event, such as a link; nil for events. Without it all are events.
	NonEvent func(gjson.Result) error
	// Tenants: the source may hold several tenants, so that a person can choose one.
	Tenants bool
	// Categories: the source puts each order into a category, so that a person can choose one, or a rule for keys.
	Categories bool
	// Zone is the time zone of the format; nil if undefined.
	Zone *time.Location
	// Closed disables the unwrapping of transport envelopes.
	Closed bool
	// EmptyTexts keeps a table's quoted empty cell apart from null.
	EmptyTexts bool
	// Wide also searches the envelope for a path that the event lacks.
	Wide bool
	// Paths are the places of the paths that a person spelled otherwise.
	Paths map[string]string
	// Bind gets the columns of a table before its records, and End follows a file's last event. Both may refuse the
	// file, and may be nil.
	Bind func(d *Decoder, names []string) error
	End  func(*Decoder) error
}

// Part is one event of a line, or its fault.
type Part struct {
	Doc     gjson.Result
	Message *Message     // its envelope; nil if there is none
	Outer   gjson.Result // the unparsed envelope
	// Original is the source of a converted document; nil if it is unchanged.
	Original []byte
	Fault    *value.Fault
}

// Message is a transport's metadata for a document.
type Message struct {
	Topic   string
	Log     string // the log that Number counts in
	Number  gjson.Result
	FromOne bool // Number counts from 1, else from 0
	Key     gjson.Result
	Whole   string // its content, before anything is unwrapped
	Sent    gjson.Result
	Stored  *value.Fault                 // why Sent is not the time of the event
	Header  func(names ...string) string // returns the first header that exists
	First   func(names ...string) string // like Header, with the first of several values; nil if none has several
	Headers gjson.Result                 // all of them
	ID      string                       // the message's place, which a re-created log repeats
}

// Has matches objects with all these keys.
func Has(paths ...string) func(gjson.Result) bool {
	return func(doc gjson.Result) bool {
		for _, p := range paths {
			if !doc.Get(p).Exists() {
				return false
			}
		}
		return true
	}
}

// Elements splits a line that is an array, or that holds one under path, into its elements.
func Elements(path string) func(*Decoder, gjson.Result) []Part {
	return func(_ *Decoder, doc gjson.Result) []Part {
		list := doc
		if path != "" && doc.IsObject() {
			list = doc.Get(path)
		}
		if !list.IsArray() {
			return []Part{{Doc: doc}}
		}
		var parts []Part
		for _, e := range list.Array() {
			parts = append(parts, Part{Doc: e})
		}
		return parts
	}
}

// ErrFormat: the format of the file is unknown, or differs from the stated one. Name the right one, or write a mapping.
// It is a [record.ErrUsage].
var ErrFormat = bilingual.Errorf("%w: format", "%w: formato", record.ErrUsage)
