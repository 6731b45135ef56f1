// Package copyin encodes rows for PostgreSQL's COPY … from stdin with (format binary).
package copyin

import (
	"encoding/binary"
	"time"
)

// epoch2000 is the zero of PostgreSQL's timestamps, in microseconds since 1970.
var epoch2000 = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()

const (
	header      = "PGCOPY\n\xff\r\n\x00" + "\x00\x00\x00\x00" + "\x00\x00\x00\x00" // signature, flags, extension
	trailer     = "\xff\xff"
	jsonbFormat = 1 // the version byte of jsonb's binary form
	null        = 0xffffffff
)

// Buffer is the input of COPY: call [Buffer.Begin], then for each row [Buffer.Row] and its values, then [Buffer.End].
type Buffer []byte

// Begin clears the buffer but keeps its memory.
func (b *Buffer) Begin() { *b = append((*b)[:0], header...) }

// End writes the trailer.
func (b *Buffer) End() { *b = append(*b, trailer...) }

// Row starts a row with that many values.
func (b *Buffer) Row(values int) { *b = binary.BigEndian.AppendUint16(*b, uint16(values)) }

// Null writes null.
func (b *Buffer) Null() { *b = binary.BigEndian.AppendUint32(*b, null) }

// Int writes an int.
func (b *Buffer) Int(n int32) {
	*b = binary.BigEndian.AppendUint32(*b, 4)
	*b = binary.BigEndian.AppendUint32(*b, uint32(n))
}

// Bigint writes a bigint.
func (b *Buffer) Bigint(n int64) {
	*b = binary.BigEndian.AppendUint32(*b, 8)
	*b = binary.BigEndian.AppendUint64(*b, uint64(n))
}

// Bool writes a boolean.
func (b *Buffer) Bool(v bool) {
	*b = binary.BigEndian.AppendUint32(*b, 1)
	if v {
		*b = append(*b, 1)
	} else {
		*b = append(*b, 0)
	}
}

// Text writes a text.
func (b *Buffer) Text(text []byte) {
	*b = binary.BigEndian.AppendUint32(*b, uint32(len(text)))
	*b = append(*b, text...)
}

// JSONB writes a jsonb, given as text.
func (b *Buffer) JSONB(text []byte) {
	*b = binary.BigEndian.AppendUint32(*b, uint32(len(text)+1))
	*b = append(*b, jsonbFormat)
	*b = append(*b, text...)
}

// Timestamptz writes a timestamptz, given in microseconds since 1970.
func (b *Buffer) Timestamptz(micros int64) { b.Bigint(micros - epoch2000) }
