package exportfile

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// Meanings are what a person says of statuses, each as COLUMN=VALUE. The value may be empty, or * for all others. The
// column may be any one, or a path into JSON such as error.code.
type Meanings struct{ Sent, NotSent []string }

// saying is one of the [Meanings], as one file has met it.
type saying struct {
	column, value string
	meaning       meaning
	lastLine      int64 // the last line that had its column; 0: none
	hasLeftOut    bool  // a line was left out because it lacked the column
}

// sayings are in the order of their rank.
type sayings []*saying

func (m Meanings) sayings() (list sayings) {
	add := func(texts []string, means meaning) {
		for _, text := range texts {
			if column, value, isPair := strings.Cut(text, "="); isPair {
				column, value = strings.TrimSpace(column), filledText(value)
				list = append(list, &saying{column: column, value: value, meaning: means})
			}
		}
	}
	add(m.NotSent, notSent)
	add(m.Sent, sent)
	return list
}

// about returns what is said of a column. parent is the path that leads to its name, with its last dot.
func (list sayings) about(name, parent string) sayings {
	if len(list) == 0 {
		return nil
	}
	whole, bare := heading.Fold(parent+name), heading.Fold(parent)+heading.Stem(name)
	return slices.DeleteFunc(slices.Clone(list), func(s *saying) bool {
		if heading.Fold(name) == "" { // a name of signs alone has no other spellings
			return s.column != parent+name
		}
		// Either may lack a remark in brackets, but two remarks tell two columns apart.
		said := heading.Fold(s.column)
		addsRemark := heading.Stem(s.column) == whole && !strings.Contains(s.column, ".")
		return said != whole && said != bare && !addsRemark
	})
}

// reachInto reports whether something may be said of a member inside the one at a path.
func (list sayings) reachInto(path string) bool {
	return slices.ContainsFunc(list, func(s *saying) bool {
		return strings.HasPrefix(heading.Fold(s.column), heading.Fold(path))
	})
}

// of returns what is said of this very value.
func (list sayings) of(text string) meaning {
	for _, s := range list {
		if s.value != outcome.Others && outcome.Means(s.value, text) {
			return s.meaning
		}
	}
	return unknown
}

// ofOthers returns what is said with *.
func (list sayings) ofOthers() meaning {
	for _, s := range list {
		if s.value == outcome.Others {
			return s.meaning
		}
	}
	return unknown
}

func (list sayings) allAre(means meaning) bool {
	return !slices.ContainsFunc(list, func(s *saying) bool { return s.meaning != means })
}
