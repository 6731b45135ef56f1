package mapping

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Limits of a survey. Of very wide events it takes fewer.
const (
	mostColumns = 10_000 // with the members of their JSON
	mostValues  = 500_000
)

func newSurvey(k Known, events []gjson.Result) (*survey, error) {
	s := &survey{Known: k, events: events, values: map[string][]gjson.Result{}, found: map[string]Guess{}}
	for _, path := range slices.Concat(leavesOf(events[0], "", nil), leavesOf(events[len(events)-1], "", nil)) {
		if _, listed := s.values[path]; !listed {
			s.paths, s.values[path] = append(s.paths, path), nil
		}
	}
	if len(s.paths) > mostColumns {
		return nil, bilingual.Errorf(
			"its events have %d columns and members, and a mapping is proposed for at most %d; write one, and name it with --mapping",
			"os eventos têm %d colunas e membros, e um mapeamento é proposto para até %d; escreva um, e indique-o com --mapping",
			len(s.paths), mostColumns).Because(record.ErrUsage)
	}
	if half := mostValues / max(len(s.paths), 1) / 2; len(events) > 2*half {
		s.events = slices.Concat(events[:half], events[len(events)-half:])
	}
	for _, path := range s.paths {
		if !strings.Contains(path, `\`) { // only the reader of paths knows what an escape means
			s.values[path] = make([]gjson.Result, len(s.events))
		}
	}
	for i, e := range s.events {
		s.collect(i, e, "")
	}
	return s, nil
}

// collect notes the values of an event in one pass. A search for each path would take the square of its width.
func (s *survey) collect(event int, object gjson.Result, prefix string) {
	object.ForEach(func(key, v gjson.Result) bool {
		path := prefix + escaped(key.Str)
		values := s.values[path]
		if values == nil || values[event].Exists() {
			return true
		}
		values[event] = v
		if held, is := jsonIn(v); is {
			v = held
		}
		if v.IsObject() {
			s.collect(event, v, path+".")
		}
		return true
	})
}

// at returns the value of each event at a path.
func (s *survey) at(path string) []gjson.Result {
	if s.values[path] == nil {
		for _, e := range s.events {
			s.values[path] = append(s.values[path], at(e, path))
		}
	}
	return s.values[path]
}
