package months_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
)

// event is an archived event, with what became of it.
type event struct {
	id       string
	position int64
	key      string
	version  int
	daysAgo  int
	isTip    bool // else it is a sale
	amount   int

	reached    bool   // the consumer has passed it
	wasSkipped bool   // the consumer has passed it without processing it
	told       values // what the customer was told last

	// meant has the values that people want whatever the code says: an earlier rate or wording, or goodwill.
	// declared has those of which they have told the program by a decision.
	meant    values
	declared values

	// isMailedByRepair says that a repair file has sent the mail, of which the ledger knows nothing under this event.
	isMailedByRepair bool

	rowIsKept bool // a decision has stored the key's row as this event left it
}

// row is a row of the team's table.
type row struct {
	version int
	columns values
}

// model knows what is right, and what is recorded.
type model struct {
	intended code // the rules as the team means them
	deployed code // the same, or with a bug

	events     []*event // without those of erased keys
	notes      []note
	eventCount int
	keys       []string
	erasedKeys []string
	editedKeys []string // the keys whose rows somebody has edited by hand
	rows       map[string]row

	unversionedKey string // its row has version 0 in the table, and the values of its newest event
	lagIsOverdue   bool   // what the consumer has not reached counts as missing

	// undeclaredGoodwill has the keys whose total was raised on purpose, of which the program does not know yet.
	undeclaredGoodwill []string
}

func newModel(first code) *model {
	return &model{intended: first, keys: []string{"ana", "bia", "caio", "davi", "eva"}, rows: map[string]row{}}
}

func (m *model) codeIsRight() bool { return m.deployed == m.intended }

// results computes all events with a version of the code. What keptOf returns for an event wins over the code, and a
// fold goes on from it.
func (m *model) results(c code, keptOf func(*event) values) map[*event]values {
	results := map[*event]values{}
	rowOfKey := map[string]values{}
	for _, e := range m.events {
		if c.handles(e) {
			result := c.compute(rowOfKey[e.key], e)
			maps.Copy(result, keptOf(e))
			rowOfKey[e.key] = result
			results[e] = result
		}
	}
	return results
}

// rightResults are the truth.
func (m *model) rightResults() map[*event]values {
	return m.results(m.intended, func(e *event) values { return e.meant })
}

// expectedResults are what the program can know: the deployed code, and the decisions.
func (m *model) expectedResults() map[*event]values {
	return m.results(m.deployed, func(e *event) values { return e.declared })
}

// presentText returns the text that the intended code gives for an event, even if an earlier one was accepted. A
// fold can go on only from the rows that were stored, since nobody has the rows between them any more.
func (m *model) presentText(of *event) any {
	return m.results(m.intended, func(e *event) values {
		if e == of || !e.rowIsKept {
			return nil
		}
		return e.meant
	})[of][mailText]
}

// newestReached returns the last event of a key that the consumer has passed, or nil.
func (m *model) newestReached(key string) *event {
	for _, e := range slices.Backward(m.events) {
		if e.key == key && e.reached {
			return e
		}
	}
	return nil
}

func (m *model) lagging() bool {
	return slices.ContainsFunc(m.events, func(e *event) bool { return !e.reached })
}

// difference is a member in which the record departs from a result. A row belongs to the newest event of its key.
type difference struct {
	event  *event
	member member
	absent bool // the message or the row's version is missing or unwanted, so that no value can be compared
}

func (d difference) String() string {
	text := fmt.Sprintf("%s of %s (%s, day -%d)", d.member, d.event.id, d.event.key, d.event.daysAgo)
	if d.absent {
		return text + " on one side only"
	}
	return text
}

// differencesFrom compares the record with results. It leaves out what the consumer may still reach.
func (m *model) differencesFrom(results map[*event]values) (found []difference) {
	for _, e := range m.events {
		if !e.reached && !m.lagIsOverdue {
			continue
		}
		for _, name := range messageMembers {
			result, told := results[e][name], e.told[name]
			if result != told {
				found = append(found, difference{e, name, result == nil || told == nil})
			}
		}
		if e != m.newestReached(e.key) || results[e] == nil {
			continue
		}
		stored := m.rows[e.key]
		for _, name := range columns {
			isBehind := m.stateEventAt(e.key, stored.version) != e
			if isBehind || stored.columns[name] != results[e][name] {
				found = append(found, difference{e, name, isBehind})
			}
		}
	}
	return found
}

// differences are all that the program would find if it compared everything now.
func (m *model) differences() []difference { return m.differencesFrom(m.expectedResults()) }

// correctionIsHeld reports whether an event's mail cannot be corrected: the correction would keep an accepted total,
// beside a text that quotes another.
func (m *model) correctionIsHeld(e *event) bool {
	_, totalIsKept := e.declared[mailTotal]
	_, pointsAreKept := e.declared[mailPoints]
	return (totalIsKept || pointsAreKept) && numerals(m.presentText(e)) != numerals(e.told[mailText])
}

func numerals(text any) string {
	return strings.TrimFunc(fmt.Sprint(text), func(r rune) bool { return !unicode.IsDigit(r) })
}

// repairable returns the differences that a repair ends.
func (m *model) repairable(differences []difference) []difference {
	return slices.DeleteFunc(slices.Clone(differences), func(d difference) bool {
		return slices.Contains(mailMembers, d.member) && !d.absent && m.correctionIsHeld(d.event)
	})
}

// keepPast notes that the events which the consumer has passed keep their right values in some members. It is called
// before the rules change on purpose.
func (m *model) keepPast(members []member) {
	right := m.rightResults()
	for _, e := range m.events {
		for _, name := range members {
			if e.reached {
				e.meant[name] = right[e][name]
			}
		}
	}
}

// declarePast notes an acceptance of some members. It covers the rows as they stand with their messages, or, without a
// column, the messages of all archived events.
func (m *model) declarePast(members []member) {
	right := m.rightResults()
	for _, e := range m.events {
		for _, name := range members {
			if e.reached || !slices.ContainsFunc(members, member.isColumn) {
				e.meant[name] = right[e][name]
				e.declared[name] = right[e][name]
			}
			if name.isColumn() && e == m.newestReached(e.key) {
				e.rowIsKept = true
			}
		}
	}
}

// declareGoodwillOf notes an override: the total of the key's row stays, and so do the messages that have quoted it.
func (m *model) declareGoodwillOf(key string) {
	right := m.rightResults()
	for _, d := range m.differences() {
		followsFromTotal := d.member == rowTotal || d.member == mailTotal || d.member == mailText
		if d.event.key == key && followsFromTotal {
			d.event.meant[d.member] = right[d.event][d.member]
			d.event.declared[d.member] = right[d.event][d.member]
			d.event.rowIsKept = d.event.rowIsKept || d.member == rowTotal
		}
	}
	m.undeclaredGoodwill = slices.DeleteFunc(m.undeclaredGoodwill, func(other string) bool { return other == key })
}

// flawlessKeys returns the keys that have a row, and no difference.
func (m *model) flawlessKeys() []string {
	differences := m.differences()
	return slices.DeleteFunc(slices.Clone(m.keys), func(key string) bool {
		differs := slices.ContainsFunc(differences, func(d difference) bool { return d.event.key == key })
		return differs || m.newestReached(key) == nil
	})
}
