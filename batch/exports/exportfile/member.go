package exportfile

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// role is what a member is to a seed.
type role int

const (
	unusedRole role = iota
	usedRole        // it is read as a column, or the program has decided what it means
	statusRole      // by its name
	timeRole        // the time of sending
)

// member is a column of a file of sent effects, or a member inside one.
type member struct {
	path, stem string // the stem is that of its own name
	role       role
	parent     *member
	inner      map[string]*member
	depth      int
	isWhole    bool // it is used with all that it holds
	isEntered  bool // its own members matter
	isOfLog    bool // its file has neither event ids nor keys
	sayings    sayings
	judged     map[string]judgement

	valueCounts
	objects  int64 // counted lines in which it has members
	unproven int64 // counted lines that have it, and no sign of success
}

// valueCounts are the values of a member.
type valueCounts struct {
	all      outcome.Tally // of a status, in every line
	counted  outcome.Tally // in the lines that count as sent
	open     outcome.Tally // of those, the ones that nothing explains; only of a status, or if a person names it
	blocking outcome.Tally // of those, the ones that stop the seed unless every line has the same
}

// cell is a member in one line. The text of an object or a list is * unless it is empty.
type cell struct {
	*member
	judgement
	text     string
	isObject bool
}

// deepestMember ends the descent into a line, unless a person names a deeper member.
const deepestMember = 8

func (m *member) isJudged() bool { return m.role == statusRole || len(m.sayings) > 0 }

// tellsOfProvider is true for a column of a log in which the provider says what has become of each line. Under any
// other name, "PaymentFailed" may as well be the subject of a mail that was delivered.
func (m *member) tellsOfProvider() bool {
	return m.isOfLog && (m.stem == recordType || (m.role == statusRole && ownStatusName().MatchString(m.stem)))
}

func (m *member) count(text string, j judgement, lines int64) {
	m.counted.Add(text, lines)
	if m.isJudged() && (j.meaning == unknown || j.isAmbiguous) {
		m.open.Add(text, lines)
	}
}

// memberOf returns the member of a name inside another one.
func (x *export) memberOf(parent *member, name string, isLaterItem bool) *member {
	if m := parent.inner[name]; m != nil {
		return m
	}
	name, prefix := strings.Clone(name), ""
	if parent.depth > 0 {
		prefix = parent.path + "."
	}
	m := &member{
		path: prefix + name, stem: heading.Stem(name), parent: parent, depth: parent.depth + 1,
		sayings: x.sayings.about(name, prefix), inner: map[string]*member{}, judged: map[string]judgement{},
		isOfLog: x.log != nil,
	}
	// Lists differ in length for many reasons, so only their first items are compared.
	m.isWhole = parent.isWhole || isLaterItem || x.readsWhole(m)
	m.role = x.roleOf(m, name)
	m.isEntered = (!m.isWhole && m.depth < deepestMember) || x.sayings.reachInto(m.path)
	if len(x.met) < mostMembers || (m.isJudged() && len(x.met) < 2*mostMembers) {
		parent.inner[name], x.met = m, append(x.met, m)
	} else {
		x.isTooWide = true
	}
	return m
}

// readsWhole reports whether a member is one of the columns of an effect.
func (x *export) readsWhole(m *member) bool {
	paths := x.Paths()
	for _, path := range x.receipts {
		paths = append(paths, path)
	}
	if len(x.Columns) == 0 && m.depth == 1 {
		for _, names := range spellings {
			if slices.ContainsFunc(names, func(name string) bool { return heading.Fold(name) == m.stem }) {
				return true
			}
		}
	}
	return slices.ContainsFunc(paths, func(path string) bool { return heading.Fold(path) == heading.Fold(m.path) })
}

func (x *export) roleOf(m *member, name string) role {
	var (
		isColumn   = m.depth == 1 && m.parent == &x.root
		isReported = m.depth == 2 && !x.HasProgram() && report().MatchString(m.parent.stem) && !x.uses(m.parent.path)
		isMapped   = x.Columns[mapping.EffectSentAt].From != "" && heading.Fold(x.Columns[mapping.EffectSentAt].From) == heading.Fold(m.path)
	)
	switch {
	case isColumn && x.meet(name):
		return statusRole
	case isMapped, m.depth == 1 && sentTime().MatchString(m.stem) && (!x.HasProgram() || len(m.sayings) > 0):
		return timeRole
	case m.isWhole, x.programReads(name):
		return usedRole
	case isStatus(m.stem) && (isReported || len(m.sayings) > 0):
		return statusRole
	}
	return unusedRole
}

// programReads does not count "{status}", which only passes the member on.
func (x *export) programReads(name string) bool {
	outline := jq.OutlineOf(x.Program)
	isNamed := func(step jq.Step) bool { return step.Name == name && !step.IsShorthand }
	hasName := func(path jq.Path) bool { return slices.ContainsFunc(path.Steps, isNamed) }
	return slices.Contains(outline.Texts, name) || slices.ContainsFunc(outline.Paths, hasName)
}

// cellsOf returns the members of a line that may show whether it was sent. They last until the next line.
func (x *export) cellsOf(c *decode.Document, line gjson.Result) []cell {
	x.lines++
	x.cells = x.cells[:0]
	x.enter(&x.root, line)
	if x.HasProgram() && len(x.sayings) > 0 { // a person may also name a column that the program makes
		x.enter(&x.made, c.Result)
	}
	return x.cells
}

func (x *export) enter(parent *member, object gjson.Result) {
	isList, index := object.IsArray(), -1
	object.ForEach(func(key, v gjson.Result) bool {
		if index++; isList {
			if index > 0 && !x.sayings.reachInto(parent.path) {
				return false
			}
			key.Str = strconv.Itoa(index)
		}
		m := x.memberOf(parent, key.Str, isList && index > 0)
		isRepeated := parent == &x.made && len(m.sayings) > 0 && m.sayings[0].lastLine == x.lines
		if matters := m.role != usedRole || m.isEntered || len(m.sayings) > 0; matters && !isRepeated {
			x.take(m, v)
		}
		return true
	})
}

// take adds the cell of a member, and those inside it. A table may have JSON in a cell.
func (x *export) take(m *member, v gjson.Result) {
	found := cell{member: m, text: filled(v)}
	isEncoded := v.Type == gjson.String && strings.IndexAny(found.text, "{[") == 0 && gjson.Valid(found.text)
	if isEncoded {
		v = gjson.Parse(found.text)
	}
	if v.Type == gjson.JSON {
		v.ForEach(func(_, _ gjson.Result) bool { found.isObject = true; return false })
		switch {
		case !found.isObject:
			found.text = ""
		case !isEncoded || m.role != statusRole: // a status that is a text must be explained, whatever it holds
			found.text = outcome.Others
		}
	}
	for _, s := range m.sayings {
		s.lastLine = x.lines
	}
	isFirstOfLog := m.isOfLog && x.lines == 1 && !x.HasProgram() && m.depth == 1
	if isFirstOfLog && m.role == unusedRole && eventName().MatchString(m.stem) && outcome.StepOf(found.text) != "" {
		m.role = statusRole
		x.members[m.path] = true
	}
	if m.isJudged() || (m.role == unusedRole && m.stem == recordType) {
		found.judgement = m.judge(found.text)
	}
	if m.role == statusRole {
		m.all.Add(found.text, 1)
	}
	if m.role != usedRole || m.isJudged() {
		x.cells = append(x.cells, found)
	}
	innerFrom := len(x.cells)
	if found.isObject && m.isEntered {
		x.enter(m, v)
	}
	// A status that is an object is judged by its members. If none of those tells an outcome, it is one of the unknown
	// values, which a person may have called unsent with *.
	isSilentObject := m.role == statusRole && found.text == outcome.Others && found.meaning == silent
	tellsOutcome := func(inner cell) bool { return inner.meaning != unknown && inner.meaning != silent }
	if isSilentObject && m.sayings.ofOthers() == notSent && !slices.ContainsFunc(x.cells[innerFrom:], tellsOutcome) {
		x.cells[innerFrom-1].meaning = notSent
	}
}

// leftOutByAbsence leaves a line to a replay if it lacks a member whose empty value means "not sent". JSON often omits
// what is empty, but a table that lacks the column says nothing.
func (x *export) leftOutByAbsence(c *decode.Document) bool {
	for _, s := range x.sayings {
		mayBeOmitted := !c.InTable() || s.lastLine > 0 || strings.Contains(s.column, ".")
		if s.lastLine == x.lines || !mayBeOmitted {
			continue
		}
		if x.absent[s] == nil {
			m := &member{path: s.column, sayings: x.sayings.about(s.column, ""), judged: map[string]judgement{}}
			if m.stem = heading.Stem(s.column[strings.LastIndexByte(s.column, '.')+1:]); isStatus(m.stem) {
				m.role = statusRole
			}
			x.absent[s] = m
		}
		if x.absent[s].judge("").meaning == notSent {
			s.hasLeftOut = true
			leaveOut(c, s.column)
			return true
		}
	}
	return false
}

// countAbsent counts a member as empty in the lines that lacked it.
func (x *export) countAbsent(m *member) {
	lines := x.root.objects
	if !m.isJudged() && m.parent.role != usedRole { // a parent that is missing is reported by itself
		lines = m.parent.objects
	}
	j := m.judge("")
	m.count("", j, lines-m.counted.Lines)
	if m.role != statusRole {
		return
	}
	m.all.Add("", x.lines-m.all.Lines)
	if j.meaning == unknown {
		m.blocking.Add("", x.unproven-m.unproven)
	}
}
