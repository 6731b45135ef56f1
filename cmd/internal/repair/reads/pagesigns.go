package reads

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/teamcode/jq"
)

// Providers name the signs of a further page in few ways, but put them in many places. So a sign is known by its name,
// in any object beside the list. A false alarm costs one line in the repair file, and a missed sign a second refund.

// These patterns match a member's name in small letters, without "_" and "-".
var (
	// A flag is true on every page but the last.
	moreFlagName = regexp.MustCompile(
		`^((has(more|next)|more)(pages?|items|results|records|itemsincollection)?|(is)?truncated)$`)
	nextPageName = regexp.MustCompile(`^(next|cursor|after|continue|continuation(token)?|lastevaluatedkey|` +
		`(@odata\.)?next(page|records)?(page|cursor|token|url|uri|link|offset|marker|key|number))$`)
	pageCountName = regexp.MustCompile(`^(totalpages|pages?(count|total)|lastpage|pages|quantidadedepaginas)$`)
	itemCountName = regexp.MustCompile(
		`^(total(count|items|size|results|entries|elements|records|numinresultset)|(items|results|records)total)$`)
	// An order has a total too, so these names do not count in or under an object with an id or a currency.
	vagueCountName = regexp.MustCompile(`^(total|count)$`)
	// An envelope speaks of the list beside it, even if it has a list of its own, such as one of links.
	envelopeName = regexp.MustCompile(`^(meta|pag)`)
)

var nameSeparators = strings.NewReplacer("_", "", "-", "")

func foldedName(name string) string { return strings.ToLower(nameSeparators.Replace(name)) }

// pageSigns has the places at which the objects around a list speak of its pages.
type pageSigns struct {
	// items is the length of the list.
	items int
	// trueFlags say outright that the list goes on, and hints only suggest it.
	trueFlags, hints []string
	hasFalseFlag     bool
}

// announcements returns the places that announce another page. A false flag outweighs the hints, because some providers
// give their last page a link too.
func (s *pageSigns) announcements() []string {
	if s.hasFalseFlag {
		return s.trueFlags
	}
	return slices.Concat(s.trueFlags, s.hints)
}

// searchObject notes the signs in an object that stands at a place, and in the envelopes within it.
func (s *pageSigns) searchObject(place string, object map[string]any, mayHaveMoney bool) {
	mayHaveMoney = mayHaveMoney || object["id"] != nil || object["currency"] != nil
	for _, member := range slices.Sorted(maps.Keys(object)) {
		name := foldedName(member)
		value := object[member]
		inner := place + "." + member
		isItemCount := itemCountName.MatchString(name) || (vagueCountName.MatchString(name) && !mayHaveMoney)
		mayLeadOn := nextPageName.MatchString(name) || (name == "offset" && isToken(value))
		isLinkToNextPage := mayLeadOn && isFilled(value) && !isMailgunsLink(inner, object)
		switch {
		case moreFlagName.MatchString(name) && value == false:
			// A page that was not truncated need not be the last.
			s.hasFalseFlag = s.hasFalseFlag || !strings.HasSuffix(name, "truncated")
		case moreFlagName.MatchString(name) && isFilled(value):
			s.trueFlags = append(s.trueFlags, inner)
		case isLinkToNextPage, pageCountName.MatchString(name) && exceeds(textOf(value), 1),
			isItemCount && exceeds(countIn(value), s.items),
			name == "links" && strings.Contains(textOf(value), `"rel":"next"`):
			s.hints = append(s.hints, inner)
		case isEnvelope(name, value):
			s.searchObject(inner, value.(map[string]any), mayHaveMoney && !envelopeName.MatchString(name))
		}
	}
}

// isEnvelope reports whether a member may speak of the list beside it. An object with an id or a list speaks of itself.
func isEnvelope(name string, value any) bool {
	object, isObject := value.(map[string]any)
	if _, hasID := object["id"]; !isObject || hasID {
		return false
	}
	return envelopeName.MatchString(name) || longestListIn(object) == noList
}

// isMailgunsLink reports whether a member is Mailgun's link to the next page, which its last page has too.
func isMailgunsLink(place string, object map[string]any) bool {
	return strings.HasSuffix(place, ".paging.next") && object["first"] != nil && object["last"] != nil
}

// isToken reports whether a value is a text other than a number. Such an offset is that of the next page, not of this.
func isToken(value any) bool {
	text, _ := value.(string)
	return strings.Trim(text, "0123456789") != ""
}

// countIn returns a count as text. Search engines wrap theirs in an object.
func countIn(value any) string {
	if object, isObject := value.(map[string]any); isObject {
		value = object["value"]
	}
	return textOf(value)
}

func textOf(value any) string {
	text, _ := jq.Encode(value) // It was decoded from JSON.
	return string(text)
}

func isFilled(value any) bool {
	return !slices.Contains([]string{`null`, `false`, `""`, `0`, `{}`, `[]`}, textOf(value))
}

func exceeds(number string, most int) bool {
	parsed, err := strconv.Atoi(strings.Trim(number, `"`))
	return err == nil && parsed > most
}

// searchHeaders notes the signs in an answer's headers.
func (s *pageSigns) searchHeaders(headers map[string]any) {
	for _, header := range slices.Sorted(maps.Keys(headers)) {
		value, _ := headers[header].(string)
		name := foldedName(strings.TrimPrefix(strings.TrimPrefix(header, "x-"), "wp-"))
		isLinkToNextPage := name == "link" && strings.Contains(strings.ReplaceAll(value, `"`, ""), "rel=next")
		isItemCount := itemCountName.MatchString(name) || name == "total"
		if isLinkToNextPage || (nextPageName.MatchString(name) && value != "") ||
			(pageCountName.MatchString(name) && exceeds(value, 1)) || (isItemCount && exceeds(value, s.items)) {
			s.hints = append(s.hints, ".headers."+header)
		}
	}
}
