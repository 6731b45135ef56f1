// Package bilingual has texts and errors in English and Portuguese, for the command line, the dashboard, the
// configuration and the environment. Stored texts have a code in batch/message instead, which also translates these
// errors.
package bilingual

import (
	"fmt"
	"strings"
)

// Error has one text in each language, with the same arguments.
type Error struct {
	formats Text
	args    []any
	error         // the English error, with those that it wraps
	cause   error // a further cause, or nil
}

// Errorf is fmt.Errorf in both languages. Logs contain the English text.
func Errorf(english, portuguese string, args ...any) *Error {
	return &Error{formats: Text{english, portuguese}, args: args, error: fmt.Errorf(english, args...)}
}

// Because adds a cause, which the text need not mention.
func (e *Error) Because(cause error) *Error {
	e.cause = cause
	return e
}

// New is errors.New in both languages.
func New(english, portuguese string) *Error {
	escape := strings.NewReplacer("%", "%%").Replace
	return Errorf(escape(english), escape(portuguese))
}

// List joins errors with semicolons.
func List[E error](errs []E) *Error {
	format, args := strings.Repeat("; %w", len(errs)), make([]any, len(errs))
	for i, err := range errs {
		args[i] = err
	}
	format = strings.TrimPrefix(format, "; ")
	return Errorf(format, format, args...)
}

// Unwrap returns the cause, else the English error.
func (e *Error) Unwrap() error {
	if e.cause != nil {
		return e.cause
	}
	return e.error
}

// In returns the text in a language: 0 is English, 1 Portuguese. say translates an argument.
func (e *Error) In(language int, say func(any) any) string {
	said := make([]any, len(e.args))
	for i, arg := range e.args {
		said[i] = say(arg)
	}
	return fmt.Sprintf(strings.ReplaceAll(e.formats[language], "%w", "%v"), said...)
}
