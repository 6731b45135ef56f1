package importer

import (
	"errors"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/batch/events/mapping"
)

// The codes of rejected lines.
//
// Deprecated: use the same names in package value.
const (
	CodeBadJSON       = value.CodeBadJSON
	CodeCSV           = value.CodeCSV
	CodeDuplicateKey  = value.CodeDuplicateKey
	CodeMissing       = value.CodeMissing
	CodeNUL           = value.CodeNUL
	CodeNoZone        = value.CodeNoZone
	CodeNumber        = value.CodeNumber
	CodeOtherContent  = value.CodeOtherContent
	CodePosition      = value.CodePosition
	CodePositionTaken = value.CodePositionTaken
	CodeRefused       = value.CodeRefused
	CodeSameVersion   = value.CodeSameVersion
	CodeSurrogate     = value.CodeSurrogate
	CodeTime          = value.CodeTime
	CodeTooDeep       = value.CodeTooDeep
	CodeTooLong       = value.CodeTooLong
	CodeTruncated     = value.CodeTruncated
	CodeType          = value.CodeType
	CodeUTF8          = value.CodeUTF8
	CodeUnknownKey    = value.CodeUnknownKey
	CodeUnsupported   = value.CodeUnsupported
	CodeVersion       = value.CodeVersion
)

// The parts of a mapping.
//
// Deprecated: use the same names in package mapping.
type (
	Column  = mapping.Column
	Field   = mapping.Field
	Mapping = mapping.Mapping
)

// Deprecated: use [decode.ErrFormat].
var ErrFormat error = decode.ErrFormat

// Deprecated: use [input.ErrExpansion].
var ErrExpansion error = input.ErrExpansion

// Deprecated: no import returns it, because derived numbers continue those of the archive.
var ErrDerived = errors.New("derived numbers contradict the archive")

// Deprecated: use [formats.Names].
func Formats() []string { return formats.Names() }
