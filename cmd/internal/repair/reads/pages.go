package reads

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// A read fetches one page. If the refund that its program looks for stands on a later page, the program would take the
// order for unrefunded. So an answer that announces another page is no evidence.

// MorePages is the doubt about an answer that has only the beginning of a list.
const MorePages slips.Name = "doubt:more-pages"

// refuseFirstPage returns an error for an answer in which a list that the program reads goes on.
func (m *answerMembers) refuseFirstPage(answer provider.Reading, body any) error {
	if sign := m.findNextPage(answer, body); sign != "" {
		return slips.Finding{Name: MorePages, Example: sign}.Explain()
	}
	return nil
}

// findNextPage returns the place at which an answer announces another page, or "". A program that looks at such a place
// knows of the pages, and decides for itself.
func (m *answerMembers) findNextPage(answer provider.Reading, body any) string {
	var signs []string
	for _, path := range m.paths {
		holders, items := holdersOfList(path, body)
		if items == noList {
			continue
		}
		found := pageSigns{items: items}
		found.searchHeaders(answer.Headers)
		for depth, holder := range holders {
			found.searchObject(beginningOf(path, depth+1).String(), holder, false)
		}
		signs = append(signs, found.announcements()...)
	}
	if len(signs) == 0 || slices.ContainsFunc(signs, m.isReadByProgram) {
		return ""
	}
	return signs[0]
}

// isReadByProgram reports whether the program looks at a sign. A word such as "total" is no proof of that, because the
// items of the list may have a total too.
func (m *answerMembers) isReadByProgram(sign string) bool {
	name := sign[strings.LastIndex(sign, ".")+1:]
	if vagueCountName.MatchString(foldedName(name)) {
		return slices.ContainsFunc(m.paths, func(path jq.Path) bool { return path.String() == sign })
	}
	return slices.Contains(m.words, name)
}

// noList is the number of items where a path comes to no list.
const noList = -1

// holdersOfList returns the objects through which a path leads, from the body on, and the length of the list that it
// comes to. A path that ends at an object counts as coming to the longest list in it.
func holdersOfList(path jq.Path, body any) (holders []map[string]any, items int) {
	value := body
	for at := 1; ; at++ {
		object, isObject := value.(map[string]any)
		if !isObject {
			return holders, lengthOf(value)
		}
		holders = append(holders, object)
		if at == len(path.Steps) || path.Steps[at].IsAny {
			return holders, longestListIn(object)
		}
		value = object[path.Steps[at].Name]
	}
}

func longestListIn(object map[string]any) int {
	longest := noList
	for _, member := range object {
		longest = max(longest, lengthOf(member))
	}
	return longest
}

func lengthOf(value any) int {
	if list, isList := value.([]any); isList {
		return len(list)
	}
	return noList
}
