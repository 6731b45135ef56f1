package reads

import (
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/jq"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/slips"
)

// A read fetches one page. If the refund that its program looks for stands on a later page, the program would take the
// order for unrefunded. So an answer that announces another page is no evidence.

// MorePages is the doubt about an answer that has only the beginning of a list.
const MorePages slips.Name = "doubt:more-pages"

// These are the usual ways in which an object with a list says that the list goes on.
var (
	// moreFlags are true on every page but the last. A false one outweighs all other signs, because some providers
	// give their last page a link too.
	moreFlags = strings.Fields(`has_more hasMore has_next_page hasNextPage pageInfo.hasNextPage meta.has_more
		pagination.has_more meta.pagination.has_more`)
	// nextPageMembers lead to the next page. Mailgun's "paging.next" is not among them, because its last page has that
	// too.
	nextPageMembers = strings.Fields(`next next_page nextPage next_page_uri next_page_url next_page_token nextPageToken
		next_cursor nextCursor cursor next_offset nextRecordsUrl NextToken links.next _links.next paging.next.after
		meta.next_page_url meta.cursors.after pagination.next response_metadata.next_cursor`)
	// pageCounts say how many pages the list has, and itemCounts how many items.
	pageCounts = strings.Fields(`total_pages totalPages meta.total_pages pagination.total_pages
		parametros.paginacao.quantidadeDePaginas`)
	itemCounts = strings.Fields(`total_count totalCount TotalCount total_items totalSize paging.total`)
)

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
		holders, items := holdersOfList(path, body)
		if items == noList || slices.ContainsFunc(holders, isLastPage) {
			continue
		}
		signs = append(signs, signsInHeaders(answer.Headers)...)
		for depth, holder := range holders {
			for _, member := range signsIn(holder, items) {
				signs = append(signs, beginningOf(path, depth+1).String()+"."+member)
			}
		}
	}
	isReadByProgram := func(sign string) bool { return slices.Contains(m.words, sign[strings.LastIndex(sign, ".")+1:]) }
	if len(signs) == 0 || slices.ContainsFunc(signs, isReadByProgram) {
		return ""
	}
	return signs[0]
}

// noList is the number of items where a path comes to no list.
const noList = -1

// holdersOfList returns the objects through which a path leads, from the body on, and the length of the list that it
// comes to. A path that ends at an object counts as coming to the longest list in it.
func holdersOfList(path jq.OutlinePath, body any) (holders []map[string]any, items int) {
	value := body
	for at := 1; ; at++ {
		object, isObject := value.(map[string]any)
		if !isObject {
			return holders, lengthOf(value)
		}
		holders = append(holders, object)
		if at == len(path.Steps) || path.Steps[at].IsAny {
			items = noList
			for _, member := range object {
				items = max(items, lengthOf(member))
			}
			return holders, items
		}
		value = object[path.Steps[at].Name]
	}
}

func lengthOf(value any) int {
	if list, isList := value.([]any); isList {
		return len(list)
	}
	return noList
}

// textAt returns a member as JSON. One that is absent is null.
func textAt(holder map[string]any, member string) string {
	var value any = holder
	for name := range strings.SplitSeq(member, ".") {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	text, _ := jq.Encode(value) // It was decoded from JSON.
	return string(text)
}

func isLastPage(holder map[string]any) bool {
	return slices.ContainsFunc(moreFlags, func(member string) bool { return textAt(holder, member) == "false" })
}

func exceeds(number string, most int) bool {
	parsed, err := strconv.Atoi(strings.Trim(number, `"`))
	return err == nil && parsed > most
}

// signsIn returns the members by which an object announces more than the items that it has.
func signsIn(holder map[string]any, items int) (signs []string) {
	for _, member := range slices.Concat(moreFlags, nextPageMembers) {
		if !slices.Contains([]string{`null`, `false`, `""`, `0`, `{}`}, textAt(holder, member)) {
			signs = append(signs, member)
		}
	}
	for _, member := range pageCounts {
		if exceeds(textAt(holder, member), 1) {
			signs = append(signs, member)
		}
	}
	for _, member := range itemCounts {
		if exceeds(textAt(holder, member), items) {
			signs = append(signs, member)
		}
	}
	if strings.Contains(textAt(holder, "links"), `"rel":"next"`) {
		signs = append(signs, "links")
	}
	return signs
}

func signsInHeaders(headers map[string]any) (signs []string) {
	if link, _ := headers["link"].(string); strings.Contains(strings.ReplaceAll(link, `"`, ""), "rel=next") {
		signs = append(signs, ".headers.link")
	}
	for _, name := range []string{"x-total-pages", "x-wp-totalpages"} {
		if pages, _ := headers[name].(string); exceeds(pages, 1) {
			signs = append(signs, ".headers."+name)
		}
	}
	return signs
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
