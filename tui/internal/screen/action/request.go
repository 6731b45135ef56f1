package action

import (
	"encoding/csv"
	"errors"
	"io"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/screen"
)

// parseRequest reads the form. With an error it also returns the valid part, for the preview of the window, and the
// field with the error.
func parseRequest(e *screen.Env, v form.Values) (q record.Request, field, problem string) {
	q = record.Request{ID: v["id"], Handler: v["handler"], Mode: record.Mode(v["mode"])}
	wrong := func(name string, m bilingual.Text, args ...any) {
		if problem == "" {
			field, problem = name, e.S(m, args...)
		}
	}
	number := func(name string, label bilingual.Text, least, most int64) int64 {
		if v[name] == "" {
			return 0
		}
		n, err := parseNumber(v[name])
		if err != nil || n < least || n > most {
			wrong(name, text.QueueBadNumber, e.S(label), e.Int(least), e.Int(most))
		}
		return n
	}
	values := func(name string, label bilingual.Text) []string {
		list, err := parseList(v[name])
		if err != nil {
			wrong(name, text.QueueBadList, e.S(label))
		}
		return list
	}
	q.Scope.Types, q.Scope.Orders = values("types", text.QueueTypes), values("orders", text.QueueOrders)
	q.Limits.Effects = number("limit", text.QueueLimit, 1, mostEffects)
	q.Partitions = int(number("partitions", text.QueuePartitions, 1, 4096))
	q.Priority = int(number("priority", text.QueuePriority, 1, 4))

	if v["from"] != "" || v["to"] != "" {
		loc, err := schedule.Zone(v["zone"])
		if v["zone"] == "" || err != nil {
			wrong("zone", text.QueueBadZone, text.Clean(v["zone"]))
			return q, field, problem
		}
		q.Scope.Zone = loc.String()
		from, day, err := e.Times(loc).Instant(v["from"])
		if err != nil {
			wrong("from", badTime(err), text.Clean(v["from"]))
			return q, field, problem
		}
		to := schedule.DayOf(from, loc).Add(1).Start()
		if v["to"] != "" {
			if to, _, err = e.Times(loc).Instant(v["to"]); err != nil {
				wrong("to", badTime(err), text.Clean(v["to"]))
				return q, field, problem
			}
		} else if !day {
			wrong("to", text.QueueNeedsEnd)
			return q, field, problem
		}
		if !from.Before(to) {
			wrong("to", text.QueueEmptyWindow)
			return q, field, problem
		}
		q.Scope.From, q.Scope.To = &from, &to
	}
	if v["positions"] != "" {
		a, b, _ := strings.Cut(v["positions"], ":")
		first, err1 := strconv.ParseInt(strings.TrimSpace(a), 10, 64)
		last, err2 := strconv.ParseInt(strings.TrimSpace(b), 10, 64)
		if err1 != nil || err2 != nil || first > last {
			wrong("positions", text.QueueBadPositions)
			return q, field, problem
		}
		q.Scope.FirstPos, q.Scope.LastPos = &first, &last
	}
	if q.Scope.From == nil && q.Scope.FirstPos == nil && len(q.Scope.Orders) == 0 {
		wrong("from", text.QueueNoScope)
	}
	return q, field, problem
}

// parseNumber reads a whole number, with or without thousands separators.
func parseNumber(s string) (int64, error) {
	if groupedDigits().MatchString(s) {
		s = strings.NewReplacer(".", "", ",", "", " ", "").Replace(s)
	}
	return strconv.ParseInt(s, 10, 64)
}

// groupedDigits matches a number with separators of thousands. Any other point is a decimal one, and without it the
// number would be ten times as large.
var groupedDigits = lazy.Regexp(`^-?[1-9]\d{0,2}([., ]\d{3})+$`)

// badTime describes the error of a time.
func badTime(err error) bilingual.Text {
	if errors.Is(err, when.ErrClockChange) {
		return text.QueueClockChange
	}
	if errors.Is(err, when.ErrOrder) {
		return text.QueueDayOrMonth
	}
	return text.QueueBadTime
}

// parseList reads values separated by semicolons, as in spreadsheets: a value may hold a comma, and in quotes a
// semicolon.
func parseList(s string) (values []string, err error) {
	r := csv.NewReader(strings.NewReader(s))
	r.Comma, r.TrimLeadingSpace = ';', true
	fields, err := r.Read()
	if errors.Is(err, io.EOF) {
		return nil, nil
	}
	for _, f := range fields {
		if f = strings.TrimSpace(f); f != "" {
			values = append(values, f)
		}
	}
	return values, err
}
