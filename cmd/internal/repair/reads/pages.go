package reads

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/jq"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/slips"
)

// A read fetches one page. If the refund that its program looks for stands on a later page, the program would take the
// order for unrefunded. So an answer that announces another page is no evidence.

// MorePages is the doubt about an answer that has only the beginning of a list.
const MorePages slips.Name = "doubt:more-pages"

// nextPageMembers are the usual members by which an object with a list says that the list goes on. Mailgun's
// "paging.next" is not among them, because its last page has that too.
var nextPageMembers = strings.Fields(`has_more hasMore has_next_page hasNextPage pageInfo.hasNextPage next next_page
	nextPage next_page_uri next_page_url next_page_token nextPageToken next_cursor nextCursor links.next _links.next
	paging.next.after meta.has_more meta.next_page_url pagination.has_more pagination.next response_metadata.next_cursor`)

// refuseFirstPage returns an error for an answer in which a list that the program reads goes on. Without mustRefuse it
// only notes that for a warning, and the program gets the answer all the same.
func (m *answerMembers) refuseFirstPage(answer provider.Reading, body any, mustRefuse bool) error {
	sign := m.findNextPage(answer, body)
	if sign == "" {
		return nil
	}
	if mustRefuse {
		return slips.Finding{Name: MorePages, Example: sign}.Explain()
	}
	m.lock.Lock()
	defer m.lock.Unlock()
	m.nextPageSign = sign
	return nil
}

// findNextPage returns the place at which an answer announces another page, or "". A program that looks at such a place
// knows of the pages, and decides for itself.
func (m *answerMembers) findNextPage(answer provider.Reading, body any) string {
	var signs []string
	for _, path := range m.paths {
		holders, meetsList := holdersOfList(path, body)
		if !meetsList {
			continue
		}
		if link, _ := answer.Headers["link"].(string); strings.Contains(strings.ReplaceAll(link, `"`, ""), "rel=next") {
			signs = append(signs, ".headers.link")
		}
		for depth, holder := range holders {
			for _, member := range nextPageMembers {
				if announcesPage(holder, member) {
					signs = append(signs, beginningOf(path, depth+1).String()+"."+member)
				}
			}
		}
	}
	isReadByProgram := func(sign string) bool { return slices.Contains(m.words, sign[strings.LastIndex(sign, ".")+1:]) }
	if len(signs) == 0 || slices.ContainsFunc(signs, isReadByProgram) {
		return ""
	}
	return signs[0]
}

// holdersOfList returns the objects through which a path leads, from the body on, and whether it comes to a list. A
// path that ends at an object counts as coming to each list in it.
func holdersOfList(path jq.OutlinePath, body any) (holders []map[string]any, meetsList bool) {
	value := body
	for at := 1; ; at++ {
		object, isObject := value.(map[string]any)
		if !isObject {
			return holders, isList(value)
		}
		holders = append(holders, object)
		if at == len(path.Steps) || path.Steps[at].IsAny {
			for _, member := range object {
				meetsList = meetsList || isList(member)
			}
			return holders, meetsList
		}
		value = object[path.Steps[at].Name]
	}
}

func isList(value any) bool {
	_, is := value.([]any)
	return is
}

// announcesPage reports whether a member has a value other than those with which a last page says that nothing follows.
func announcesPage(holder map[string]any, member string) bool {
	var value any = holder
	for name := range strings.SplitSeq(member, ".") {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	text, _ := jq.Encode(value) // It was decoded from JSON.
	return !slices.Contains([]string{`null`, `false`, `""`, `0`, `{}`}, string(text))
}

// NextPageSigns returns the places at which answers have announced a page that no read has fetched.
func (a *Asker) NextPageSigns() (signs []string) {
	clients, _ := a.clients() // Without clients there were no answers.
	for _, c := range clients {
		c.members.lock.Lock()
		if c.members.nextPageSign != "" {
			signs = append(signs, c.members.nextPageSign)
		}
		c.members.lock.Unlock()
	}
	return signs
}
