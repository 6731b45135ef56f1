package value

import (
	"fmt"
	"strings"

	"reprise.dev/reprise/schema/bilingual"
)

// Codes of rejected events.
const (
	CodeBadJSON       = "bad-json"
	CodeTruncated     = "truncated" // the file ends inside its last event
	CodeUTF8          = "invalid-utf-8"
	CodeNUL           = "nul"            // PostgreSQL's text and jsonb cannot hold NUL
	CodeSurrogate     = "lone-surrogate" // half of a character
	CodeNumber        = "number"         // a reader would get a different number
	CodeDuplicateKey  = "duplicate-key"
	CodeMissing       = "missing"
	CodeUnknownKey    = "unknown-key"
	CodeType          = "wrong-type"
	CodePosition      = "position"
	CodeVersion       = "version"
	CodeTime          = "time"
	CodeNoZone        = "time-without-zone"
	CodeTooLong       = "too-long"
	CodeTooDeep       = "too-deep"
	CodeCSV           = "bad-csv"
	CodeUnsupported   = "unsupported"   // valid in the format, but not an event: a link, a tombstone
	CodeOtherContent  = "other-content" // an archived event has the same id and other content
	CodePositionTaken = "position-taken"
	CodeSameVersion   = "same-version"  // another event has this version of the order
	CodeLate          = "late"          // belongs before an archived event of the order, where no version is free
	CodeHeld          = "held"          // another event of its order was rejected, and versions are counted
	CodeUndelivered   = "not-delivered" // a failed attempt in an export of effects
	CodeKind          = "unknown-kind"  // of effect
	CodeProgram       = "program"       // the program of a mapping failed
	CodeRefused       = "refused-by-database"
)

// Codes of lines that are not rejects.
const (
	CodeIgnored  = "ignored"  // no event
	CodeRepeated = "repeated" // a repetition of an earlier event in the file
	CodeFatal    = "fatal"    // ends the import
)

// Fault is the reason for rejecting a line, with its place.
type Fault struct {
	Code   string
	Column int // byte in the line, from 1; 0 for the whole line
	Reason error
}

func Faultf(code, english, portuguese string, args ...any) *Fault {
	return &Fault{Code: code, Reason: bilingual.Errorf(english, portuguese, args...)}
}

// In prefixes the reason with a place.
func (f *Fault) In(place string) { f.Reason = fmt.Errorf("%s: %w", place, f.Reason) }

// Printable returns the beginning of a text of several words.
func Printable(text string, most int) string {
	if len(text) > most {
		text = text[:most] + "…"
	}
	return strings.ToValidUTF8(text, "\uFFFD")
}

const maxExcerpt = 60 // characters of a value that a reason quotes

// Excerpt quotes the beginning of a value in a reason.
func Excerpt[T string | []byte](raw T) string {
	if len(raw) <= maxExcerpt {
		return strings.ToValidUTF8(string(raw), "\uFFFD")
	}
	return strings.ToValidUTF8(string(raw[:maxExcerpt]), "") + "…"
}
