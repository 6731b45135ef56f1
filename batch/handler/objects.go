package handler

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"

	"reprise.dev/reprise/batch/base/value"
	files "reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/bilingual"
)

// each reads objects as an import does: one after the other, or in an array.
func each[T any](r io.Reader, encoding string, see func(n int, v T) error) error {
	s, err := files.Open(context.Background(), "-", r, encoding)
	if err != nil {
		return err
	}
	defer s.Close()
	s.Once()
	s.Name = "JSON" // the caller names the file
	objects := files.Values{Source: s}
	for n := 1; ; n++ {
		l, err := objects.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		var v T
		if err = unmarshal(l, &v); err == nil {
			err = see(n, v)
		}
		if err != nil {
			return bilingual.Errorf("object %d: %w (line %d)", "objeto %d: %w (linha %d)", n, err, l.Number)
		}
	}
}

// unmarshal words the errors of encoding/json for people.
func unmarshal(l files.Line, v any) error {
	switch {
	case l.TooLong:
		return files.TooLong().Reason
	case !utf8.Valid(l.Text):
		return bilingual.New("it is not UTF-8; save the file as UTF-8", "não é UTF-8; salve o arquivo como UTF-8")
	case bytes.IndexByte(l.Text, 0) >= 0:
		return bilingual.New(
			"it has NUL bytes; for UTF-16 without a byte order mark, give --encoding utf-16le or --encoding utf-16be",
			"tem bytes NUL; para UTF-16 sem marca de ordem de bytes, use --encoding utf-16le ou --encoding utf-16be")
	case l.Text[0] != '{':
		return bilingual.Errorf("%q is no JSON object", "%q não é um objeto JSON", value.Excerpt(l.Text))
	}
	decoder := json.NewDecoder(bytes.NewReader(l.Text))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(v)
	if err == nil {
		return nil
	}
	if wrong := (*json.UnmarshalTypeError)(nil); errors.As(err, &wrong) {
		switch wrong.Type.Kind() {
		case reflect.String:
			return bilingual.Errorf("%s must be a text in quotes", "%s deve ser um texto entre aspas", wrong.Field)
		case reflect.Int64:
			return bilingual.Errorf("%s must be a whole number without quotes", "%s deve ser um número inteiro sem aspas", wrong.Field)
		default:
			return bilingual.Errorf("%s must be an object", "%s deve ser um objeto", wrong.Field)
		}
	}
	if name, unknown := strings.CutPrefix(err.Error(), "json: unknown field "); unknown {
		return bilingual.Errorf("unknown field %s", "campo desconhecido %s", name)
	}
	if f := new(value.Scanner).Scan(l.Text); f != nil {
		return f.Reason
	}
	return err
}

// moment is a time in any spelling that needs no option.
type moment time.Time

func (m *moment) UnmarshalJSON(raw []byte) error {
	if (*time.Time)(m).UnmarshalJSON(raw) == nil { // in any year, with nanoseconds
		return nil
	}
	at, f := value.Dates("").Instant(bytes.Trim(raw, `" `), nil)
	if f != nil {
		return bilingual.Errorf("%s is not a time with its zone, like 2026-10-14T12:30:05Z",
			"%s não é um horário com fuso, como 2026-10-14T12:30:05Z", value.Excerpt(raw))
	}
	*m = moment(time.UnixMicro(at.Micros).UTC())
	return nil
}
