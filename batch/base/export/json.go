package export

import (
	"encoding/json"
	"io"
)

// JSON writes a sequence of values, with hidden characters escaped.
type JSON struct {
	w      io.Writer
	indent string
}

// NewJSON returns a writer of one value a line.
func NewJSON(w io.Writer) *JSON { return &JSON{w: w} }

// NewIndented returns a writer of indented values.
func NewIndented(w io.Writer) *JSON { return &JSON{w: w, indent: "  "} }

// Encode writes one value.
func (j *JSON) Encode(v any) error {
	var text []byte
	var err error
	if j.indent == "" {
		text, err = json.Marshal(v)
	} else {
		text, err = json.MarshalIndent(v, "", j.indent)
	}
	if err != nil {
		return err
	}
	_, err = j.w.Write(append(escaped(text), '\n'))
	return err
}
