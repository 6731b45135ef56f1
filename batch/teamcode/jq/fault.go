package jq

import (
	"errors"
	"fmt"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/itchyny/gojq"
)

// SyntaxError is an error in the text of a program.
type SyntaxError struct {
	File         string
	Line, Column int    // from 1; the column counts characters
	Word         string // at fault; "" at the end of the text
	Why          string
}

func (f *SyntaxError) Error() string {
	return fmt.Sprintf("%s:%d:%d: %s", f.File, f.Line, f.Column, f.Why)
}

// impure maps functions whose result depends on more than the input to their replacement.
var impure = map[string]string{
	"now":           "the clock is not the event's; use a time of the input",
	"localtime":     "the zone of the host is not the event's; use gmtime",
	"strflocaltime": "the zone of the host is not the event's; use strftime",
	"env":           "a program has no environment",
	"$ENV":          "a program has no environment",
	inputs:          "not defined",
	traceVariable:   "not defined",
}

// impureError is the use of an impure function.
type impureError struct{ word string }

func (e impureError) Error() string { return e.word + " is not allowed: " + impure[e.word] }

// pure refuses a program whose result could depend on host or time, or that uses an unknown format.
func pure(query *gojq.Query) error {
	defined, used := map[string]bool{}, []string(nil)
	var formats []string
	EachNode(query, func(node any) {
		switch n := node.(type) {
		case *gojq.FuncDef:
			defined[n.Name] = true
		case *gojq.Func:
			used = append(used, n.Name)
		case *gojq.Term:
			formats = append(formats, n.Format)
		case *gojq.String:
			formats = append(formats, n.Format)
		}
	})
	for _, format := range formats {
		if err := checkFormat(format); err != nil {
			return err
		}
	}
	for _, name := range used {
		if impure[name] != "" && !defined[name] {
			return impureError{name}
		}
	}
	return nil
}

// checkFormat refuses an unknown format, which the compiler accepts.
func checkFormat(name string) error {
	if name == "" {
		return nil
	}
	query, err := gojq.Parse(name)
	if err != nil {
		return err
	}
	if v, _ := query.Run("").Next(); v != nil {
		if err, ok := v.(error); ok && wordOf(err) == name {
			return err
		}
	}
	return nil
}

// notDefined matches the compiler's error for an unknown word.
var notDefined = lazy.Regexp(`^\w+ not defined: (@?\$?\w+)`)

func wordOf(err error) string {
	var i impureError
	if errors.As(err, &i) {
		return i.word
	}
	if m := notDefined().FindStringSubmatch(err.Error()); m != nil {
		return m[1]
	}
	return ""
}

// locate finds the position of an error in the text. The parser reports it, but the compiler names only the word. To
// find the right occurrence, locate replaces each one with another word until the compiler reports that one.
func locate(file, text string, around frame, err error) *SyntaxError {
	f := &SyntaxError{File: file, Line: 1, Column: 1, Why: err.Error()}
	var syntax *gojq.ParseError
	if errors.As(err, &syntax) {
		f.Word = syntax.Token
		f.at(text, syntax.Offset-len(syntax.Token))
		return f
	}
	f.Word = wordOf(err)
	if f.Word == "" {
		return f
	}
	for at := 0; ; at += len(f.Word) {
		i := strings.Index(text[at:], f.Word)
		if i < 0 {
			return f
		}
		at += i
		other := f.Word + "_elsewhere"
		if _, err := compile(text[:at]+other+text[at+len(f.Word):], around, false); err != nil && wordOf(err) == other {
			f.at(text, at)
			return f
		}
	}
}

func (f *SyntaxError) at(text string, offset int) {
	before := text[:max(0, min(offset, len(text)))]
	f.Line = 1 + strings.Count(before, "\n")
	f.Column = 1 + len([]rune(before[strings.LastIndexByte(before, '\n')+1:]))
}
