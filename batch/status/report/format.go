package report

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/export"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/schema/bilingual"
)

// writer formats values for a language.
type writer struct {
	language message.Language
	zone     *time.Location
	key      bilingual.Text
	handlers *record.Handlers
}

// about returns the writer with one handler's word for a key.
func (w writer) about(handler string) writer {
	if w.handlers != nil {
		w.key = facts.KeyWord(*w.handlers, handler)
	}
	return w
}

func (w writer) voice() message.Voice {
	return message.Voice{Language: w.language, Zone: w.zone, Key: w.key}
}

func (w writer) say(words bilingual.Text) string  { return w.voice().Words(words) }
func (w writer) word(stored string) string        { return clean(message.Word(stored).In(w.language)) }
func (w writer) message(m message.Message) string { return clean(w.voice().Say(m)) }
func (w writer) number(n int64) string            { return message.Group(strconv.FormatInt(n, 10), w.language) }

// some returns a number, or "" for zero.
func (w writer) some(n int64) string {
	if n == 0 {
		return "–"
	}
	return w.number(n)
}

func (w writer) time(t time.Time) string { return message.DateMinute.Format(t, w.language, w.zone) }

func (w writer) clock(t time.Time, seconds bool) string {
	if seconds {
		return message.BareSecond.Format(t, w.language, w.zone)
	}
	return message.BareMinute.Format(t, w.language, w.zone)
}

// longest is the maximum length of a text from data.
const longest = 300

// clean fits a text from data into one line, and removes characters that hide or reorder others.
func clean(s string) string {
	var b strings.Builder
	for i, r := range strings.ToValidUTF8(s, "\uFFFD") {
		switch {
		case i > longest:
			return b.String() + "…"
		case export.Hidden(r):
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}
