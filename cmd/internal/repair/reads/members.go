package reads

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/jq"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/schema/bilingual"
)

// A member that an answer lacks is null in jq. So ".body.refnded" would let every refunded row pass without a word.

// bodyMember finds a path into the answer, and the default or question mark by which a program expects to miss it.
var bodyMember = regexp.MustCompile(`\.body\.([A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*)(\?|\s*//)?`)

var (
	// anyMember finds those at any other place, as in "map(.amount)". Of such a one only the name is known.
	anyMember = regexp.MustCompile(`\.([A-Za-z_]\w*)((?:\.\w+)*(?:\?|\s*//))?`)
	// pipedRow finds the row, or a part of it, where a program may go on to read its members by their bare names.
	pipedRow = regexp.MustCompile(`\.content(\.\w+)*(\[\]|\s*[|+])`)
	// besideAnswer finds plain texts, comments, and the paths that begin at a member of the program's input.
	besideAnswer = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|#.*|\.(?:body|content|headers|status)\b(?:\.\w+)*`)
)

// answerMembers notes which of the members that a program reads no answer has had.
type answerMembers struct {
	lock       sync.Mutex
	unseen     map[string]bool
	hasSuccess bool
	// otherStatuses counts the answers that are no success, by their status.
	otherStatuses map[int]int
	// bareNames are those of anyMember, and expected the members of the body that the program reads without a default.
	bareNames, expected []string
	// expectedAnywhere are the bare names without a default.
	expectedAnywhere []string
	// mayBeOfRow has the bare names that the program may take from its row, through a variable or a pipe.
	mayBeOfRow map[string]bool
	// readsRow says that the program has ".content" anywhere.
	readsRow bool
	// hasDefault says that it expects to miss some member, beneath which the bare names may stand.
	hasDefault bool
}

func newAnswerMembers(program string) *answerMembers {
	members := &answerMembers{
		unseen: map[string]bool{}, otherStatuses: map[int]int{}, mayBeOfRow: map[string]bool{},
		readsRow:   strings.Contains(program, ".content"),
		hasDefault: strings.Contains(program, "//") || strings.Contains(program, "?"),
	}
	for _, found := range bodyMember.FindAllStringSubmatch(program, -1) {
		if found[2] == "" {
			members.unseen[".body."+found[1]] = true
			outermost, _, _ := strings.Cut(found[1], ".")
			members.expected = append(members.expected, outermost)
		}
	}
	for _, found := range anyMember.FindAllStringSubmatch(besideAnswer.ReplaceAllString(program, " "), -1) {
		members.bareNames = append(members.bareNames, found[1])
		if isOwn := strings.Contains(program, found[1]+":"); found[2] == "" && !isOwn {
			members.unseen["."+found[1]] = true
			members.expectedAnywhere = append(members.expectedAnywhere, found[1])
		}
		ofVariable := regexp.MustCompile(`\$\w+(\.\w+)*\.` + found[1] + `\b`)
		members.mayBeOfRow[found[1]] = ofVariable.MatchString(program) || pipedRow.MatchString(program)
	}
	return members
}

func (m *answerMembers) learn(row json.RawMessage, answer provider.Reading) {
	m.lock.Lock()
	defer m.lock.Unlock()
	if answer.Status < http.StatusMultipleChoices {
		m.hasSuccess = true
	} else {
		m.otherStatuses[answer.Status]++
	}
	maps.DeleteFunc(m.unseen, func(path string, _ bool) bool {
		if inBody, hasPlace := strings.CutPrefix(path, ".body."); hasPlace {
			return gjson.GetBytes(answer.Body, inBody).Exists()
		}
		return hasName(answer.Body, path[1:]) || m.isOfRow(row, path[1:])
	})
}

func hasName(value json.RawMessage, name string) bool {
	return bytes.Contains(value, []byte(`"`+name+`"`))
}

func (m *answerMembers) isOfRow(row json.RawMessage, name string) bool {
	return m.mayBeOfRow[name] && hasName(row, name)
}

// refuseForeignAnswer is for a success that has nothing of what the program looks at, such as the greeting of a
// gateway. The program would decide by nulls alone.
func (m *answerMembers) refuseForeignAnswer(row json.RawMessage, answer provider.Reading) error {
	expected := m.expected
	isPresent := func(name string) bool { return gjson.GetBytes(answer.Body, name).Exists() }
	// The program may reach the body through a pipe or a variable. An empty list has no names, and is a real answer.
	if len(expected) == 0 && !m.hasDefault && gjson.ParseBytes(answer.Body).IsObject() {
		isOfRow := func(name string) bool { return m.isOfRow(row, name) }
		expected = slices.DeleteFunc(slices.Clone(m.expectedAnywhere), isOfRow)
		isPresent = func(name string) bool { return hasName(answer.Body, name) }
	}
	// Another status, such as a listed 404, is an answer by itself.
	isPlainSuccess := answer.Status == http.StatusOK
	if !isPlainSuccess || len(expected) == 0 || slices.ContainsFunc(expected, isPresent) {
		return nil
	}
	return bilingual.Errorf(
		`the answer has no .%s, nor any other member that columns reads: %.100s; if that is a real answer, give the member a default such as "// null"`,
		`a resposta não tem .%s, nem outro membro que columns lê: %.100s; se isso é uma resposta válida, dê ao membro um padrão como "// null"`,
		expected[0], string(answer.Body))
}

// findLostPrefix returns a member such as ".body.refunded" that a program reads as ".refunded", or "". It goes by the
// result: the program gives something else once its input has that member where it looks.
func (m *answerMembers) findLostPrefix(ctx context.Context, program *jq.Program, input map[string]any, outputs []any,
) string {
	for _, name := range m.bareNames {
		for _, holder := range []string{"body", "content"} {
			members, _ := input[holder].(map[string]any)
			if members[name] == nil {
				continue
			}
			widened := maps.Clone(input)
			widened[name] = members[name]
			others, err := program.Once(ctx, widened)
			if differs := err != nil || !reflect.DeepEqual(others, outputs); differs && ctx.Err() == nil {
				return "." + holder + "." + name
			}
		}
	}
	return ""
}

// UnseenMembers returns the members that a program reads, and that none of the answers so far has had. If
// several answers were no success and none was one, as under a mistyped URL, it returns their statuses instead.
func (a *Asker) UnseenMembers() (paths []string) {
	const severalAnswers = 3
	clients, _ := a.clients() // Without clients there were no answers.
	for _, c := range clients {
		c.members.lock.Lock()
		if c.members.hasSuccess {
			paths = append(paths, slices.Sorted(maps.Keys(c.members.unseen))...)
		}
		for _, status := range slices.Sorted(maps.Keys(c.members.otherStatuses)) {
			if answers := c.members.otherStatuses[status]; answers >= severalAnswers && !c.members.hasSuccess {
				paths = append(paths, fmt.Sprintf("%s: %d × %d, 0 × 2xx", c.read.Name, answers, status))
			}
		}
		c.members.lock.Unlock()
	}
	return paths
}
