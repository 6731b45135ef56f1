package reads

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/schema/bilingual"
)

// This file finds the members that a read's program looks for, and that the answers lack. Such a member is null in jq,
// so a misspelt ".body.refnded" would let every refunded row pass without a warning.

// bodyMember is a member of the answer that a program reads without a default.
type bodyMember struct {
	// name is the member's own. place leads to it from the body, unless it may stand anywhere.
	name, place string
	// mayBeOfRow says that the program takes the member from a computed value, which may be the row and not the answer.
	mayBeOfRow bool
	// isChained says that the program spells all of its path at once, as in ".body.refunded".
	isChained bool
	// isTaken says that some run has taken it.
	isTaken bool
	// path leads to it, unless the program has computed what it takes the member from.
	path jq.Path
	// hasMetEmptyList and hasMetItems say what the answers have had where a list stands on its way.
	hasMetEmptyList, hasMetItems bool
}

func (m bodyMember) isIn(row, body json.RawMessage) bool {
	if m.place != "" {
		return gjson.GetBytes(body, m.place).Exists()
	}
	return hasName(body, m.name) || (m.mayBeOfRow && hasName(row, m.name))
}

func hasName(value json.RawMessage, name string) bool {
	return bytes.Contains(value, []byte(`"`+name+`"`))
}

// answerMembers notes which of the members that a program reads no answer has had.
type answerMembers struct {
	lock       sync.Mutex
	unseen     map[string]bodyMember
	hasSuccess bool
	program    string
	// paths are all the paths by which the program reads the body.
	paths []jq.Path
	// underStrictLength is the program after [strictLength], or nil.
	underStrictLength *jq.Program
	// taken and refused count the plain successes by whether they had the expected members.
	taken, refused int
	// otherStatuses counts the answers that are no success, by their status.
	otherStatuses map[int]int
	// expected are the outermost members that the program reads without a default.
	expected []bodyMember
	// strayNames are the names that the program takes straight from its input, as in ".refunded", although the input
	// has only content, status, headers and body.
	strayNames []string
	// readsRow says that the program takes "content" from any value, and testsBody that it looks at the body as a
	// whole.
	readsRow, testsBody bool
	// ofRuns caches [answerMembers.takenBy], because most runs go one of a few ways.
	ofRuns sync.Map
}

func newAnswerMembers(program string) *answerMembers {
	m := membersOf(program)
	m.underStrictLength, _ = jq.Compile("columns", strictLength+program) // The file reports a faulty program.
	return m
}

// membersOf finds the members that a program spells.
func membersOf(program string) *answerMembers {
	outline := jq.OutlineOf(program)
	m := &answerMembers{
		unseen: map[string]bodyMember{}, otherStatuses: map[int]int{},
		readsRow: slices.Contains(outline.Names, "content"),
		program:  program,
	}
	var untraced []jq.Path
	accounted := slices.Clone(outline.Keys)
	hasDefault := false
	for _, path := range outline.Paths {
		isTraced := slices.ContainsFunc([]string{"body", "content", "status", "headers"}, path.IsOfInput)
		for _, step := range path.Steps {
			hasDefault = hasDefault || step.HasDefault || path.IsTried
			if isTraced {
				accounted = append(accounted, step.Name)
			}
		}
		if !isTraced {
			untraced = append(untraced, path)
		}
		if !isTraced && !path.IsUntraced() && len(path.Steps) > 0 {
			m.strayNames = append(m.strayNames, path.Steps[0].Name)
		}
		if path.IsOfInput("body") {
			m.testsBody = m.testsBody || len(path.Steps) == 1
			m.paths = append(m.paths, path)
			m.expect(path)
		}
	}
	// For a path that cannot be traced to the input, only the names of its members are known. Those names serve to
	// recognise a foreign answer only if the program has no other expected member, and no default.
	needsOthers := len(m.expected) == 0 && !hasDefault
	for _, path := range untraced {
		for i, step := range path.Steps {
			isCovered, _ := defaultsOf(path, i)
			if step.IsAny || !step.IsDotted || isCovered || slices.Contains(accounted, step.Name) {
				continue
			}
			member := bodyMember{name: step.Name, mayBeOfRow: path.IsUntraced()}
			m.unseen["."+step.Name] = member
			if needsOthers {
				m.expected = append(m.expected, member)
			}
		}
	}
	return m
}

// expect notes the members of a path into the body.
func (m *answerMembers) expect(path jq.Path) {
	isOutermost := true
	isChained := true
	for i := 1; i < len(path.Steps); i++ {
		step := path.Steps[i]
		isChained = isChained && step.IsChained && !step.IsAny
		if step.IsAny {
			continue
		}
		label := beginningOf(path, i+1).String()
		hasDefault, mayHaveDefault := defaultsOf(path, i)
		member := bodyMember{name: step.Name, isChained: isChained, path: beginningOf(path, i+1)}
		if i == 1 {
			member.place = gjson.Escape(step.Name)
		} else if isChained {
			member.place = strings.TrimPrefix(label, ".body.")
		}
		if isOutermost && !hasDefault && (isChained || !mayHaveDefault) {
			m.expected = append(m.expected, member)
		}
		isOutermost = false
		if !isChained {
			member.place = ""
		}
		if !hasDefault && !m.unseen[label].isChained {
			m.unseen[label] = member
		}
	}
}

// defaultsOf reports whether a default covers a step, as that of ".a.b // 0" covers a. With one on any other step of
// the path, as in ".a[]?", the program may still expect to miss the member.
func defaultsOf(path jq.Path, at int) (hasDefault, mayHaveDefault bool) {
	isPastList := false
	for i, step := range path.Steps {
		isPastList = isPastList || (i > at && step.IsAny)
		hasDefault = hasDefault || (i >= at && !isPastList && step.HasDefault)
		mayHaveDefault = mayHaveDefault || step.HasDefault
	}
	return hasDefault, mayHaveDefault || path.IsTried
}

func (m *answerMembers) learn(row json.RawMessage, answer provider.Reading, body any, taken takenMembers) {
	m.lock.Lock()
	defer m.lock.Unlock()
	if answer.Status < http.StatusMultipleChoices {
		m.hasSuccess = true
	} else {
		m.otherStatuses[answer.Status]++
	}
	maps.DeleteFunc(m.unseen, func(_ string, member bodyMember) bool { return member.isIn(row, answer.Body) })
	for label, member := range m.unseen {
		hasEmpty, hasItems := m.listsBefore(member, body)
		member.hasMetEmptyList = member.hasMetEmptyList || hasEmpty
		member.hasMetItems = member.hasMetItems || hasItems
		member.isTaken = member.isTaken || taken.has(member)
		m.unseen[label] = member
	}
}

// refuseForeignAnswer returns an error for a success that has none of the members which the program looks at, such as
// the greeting of a gateway. The program would decide by nulls alone. A greeting may also share a member such as
// "message" with the real answers. So an answer that lacks any expected member that the run has taken is refused.
func (m *answerMembers) refuseForeignAnswer(row json.RawMessage, answer provider.Reading, taken takenMembers) error {
	// Any status but 200, such as a 404 that the read lists, is an answer whatever its body has.
	if answer.Status != http.StatusOK {
		return nil
	}
	err := m.judgeSuccess(row, answer, taken)
	m.lock.Lock()
	defer m.lock.Unlock()
	if err == nil {
		m.taken++
	} else {
		m.refused++
	}
	return err
}

func (m *answerMembers) judgeSuccess(row json.RawMessage, answer provider.Reading, taken takenMembers) error {
	isObject := gjson.ParseBytes(answer.Body).IsObject()
	expected := slices.DeleteFunc(slices.Clone(m.expected), func(member bodyMember) bool {
		// A body that is no object, such as an empty list, has no members and may still be a real answer. It need not
		// have a member whose path is not spelled at once, if that member may stand anywhere, or if the program tests
		// the body as a whole.
		mayBeMissed := !isObject && !member.isChained && (m.testsBody || member.place == "")
		return mayBeMissed || (member.mayBeOfRow && hasName(row, member.name))
	})
	// A run that has insisted on no member proves nothing about its answer, which then needs them all.
	if slices.ContainsFunc(expected, taken.insistsOn) {
		expected = slices.DeleteFunc(expected, func(member bodyMember) bool { return !taken.insistsOn(member) })
	}
	isPresent := func(member bodyMember) bool { return member.isIn(nil, answer.Body) }
	if len(expected) == 0 {
		return nil
	}
	if slices.ContainsFunc(expected, isPresent) {
		isExcused := func(member bodyMember) bool { return member.place == "" || isPresent(member) }
		return refuseLacked(slices.DeleteFunc(expected, isExcused), answer)
	}
	return bilingual.Errorf(
		`the answer has no .%s, nor any other member that columns reads: %.100s; if that is a real answer, give the member a default such as "// null"`,
		`a resposta não tem .%s, nem outro membro que columns lê: %.100s; se isso é uma resposta válida, dê ao membro um padrão como "// null"`,
		expected[0].name, string(answer.Body))
}

func refuseLacked(lacked []bodyMember, answer provider.Reading) error {
	if len(lacked) > 0 {
		return bilingual.Errorf(
			`the answer has no .%s, which columns reads: %.100s; if that is a real answer, give the member a default such as "// null"`,
			`a resposta não tem .%s, que columns lê: %.100s; se isso é uma resposta válida, dê ao membro um padrão como "// null"`,
			lacked[0].name, string(answer.Body))
	}
	return nil
}

// TakesAnyAnswer reports whether a program looks into the body but insists on no member of it, as with
// ".body.refunded?". A gateway's greeting may then pass, and read as "not refunded".
func TakesAnyAnswer(program string) bool {
	isOfAnswer := func(member bodyMember) bool { return !member.mayBeOfRow }
	return jq.OutlineOf(program).Reads("body") && !slices.ContainsFunc(membersOf(program).expected, isOfAnswer)
}

// findLostPrefix returns a member such as ".body.refunded" that a program reads as ".refunded", or "". It copies the
// member to the top of the input, runs the program again, and looks whether the result changes.
func (m *answerMembers) findLostPrefix(ctx context.Context, program *jq.Program, input map[string]any, outputs []any,
) string {
	for _, name := range m.strayNames {
		for _, holder := range []string{"body", "content"} {
			members, _ := input[holder].(map[string]any)
			if members[name] == nil {
				continue
			}
			widened := maps.Clone(input)
			widened[name] = members[name]
			others, err := program.Once(ctx, widened)
			// If both runs skip the row, it does not matter that they give different reasons.
			isSkipped := isReason(outputs) && isReason(others)
			differs := err != nil || !reflect.DeepEqual(others, outputs)
			if differs && !isSkipped && ctx.Err() == nil {
				return "." + holder + "." + name
			}
		}
	}
	return ""
}

func isReason(outputs []any) bool {
	if len(outputs) != 1 {
		return false
	}
	_, isText := outputs[0].(string)
	return isText
}

// UnseenMembers returns the members that a program has taken, and that none of the answers so far has had. If
// several answers were no success and none was one, as under a mistyped URL, it returns their statuses instead.
func (a *Asker) UnseenMembers() (paths []string) {
	const severalAnswers = 3
	clients, _ := a.clients() // Without clients there were no answers.
	for _, c := range clients {
		c.members.lock.Lock()
		if c.members.hasSuccess {
			paths = append(paths, c.members.unseenPaths()...)
		}
		paths = append(paths, c.members.lackedPaths()...)
		for _, status := range slices.Sorted(maps.Keys(c.members.otherStatuses)) {
			if answers := c.members.otherStatuses[status]; answers >= severalAnswers && !c.members.hasSuccess {
				paths = append(paths, fmt.Sprintf("%s: %d × %d, 0 × 2xx", c.read.Name, answers, status))
			}
		}
		c.members.lock.Unlock()
	}
	return paths
}

// lackedPaths returns all expected members if at least half of the answers were refused. The program may then be
// expecting the members of a gateway's greeting, and refusing the real answers.
func (m *answerMembers) lackedPaths() []string {
	lacked := map[string]bool{}
	if m.taken > 0 && m.refused >= m.taken {
		for _, member := range m.expected {
			lacked[".body."+member.name] = true
		}
	}
	// A member that no answer has had is reported as unseen.
	for path := range m.unseen {
		delete(lacked, path)
	}
	return slices.Sorted(maps.Keys(lacked))
}

func (m *answerMembers) unseenPaths() []string {
	isOther := func(path string) bool {
		member := m.unseen[path]
		// An empty list is a real answer, and has no item that could show the member.
		wasOutOfSight := member.hasMetEmptyList && !member.hasMetItems
		return !member.isTaken || wasOutOfSight
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.unseen)), isOther)
}
