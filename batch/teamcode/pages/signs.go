// Package pages tells whether a provider's answer has only a part of its list. It serves the reads of a repair file, the
// look-ups, and the pages that people save as files.
package pages

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/teamcode/jq"
)

// Providers name the signs of a further page in few ways, but put them in many places. So a sign is known by its name,
// in any object beside the list. A false alarm costs one line in the repair file, and a missed sign a second refund.

// These patterns match a member's name in small letters, without "_" and "-".
var (
	// A flag is true on every page but the last.
	moreFlagName = lazy.Regexp(
		`^((has(more|next)|more)(pages?|items|results|records|itemsincollection)?|(is)?truncated)$`)
	nextPageName = lazy.Regexp(`^(next|cursor|after|continue|continuation(token)?|lastevaluatedkey|` +
		`(@odata\.)?next(page|records)?(page|cursor|token|url|uri|link|offset|marker|key|number))$`)
	pageCountName = lazy.Regexp(`^(totalpages|pages?(count|total)|lastpage|pages|quantidadedepaginas)$`)
	itemCountName = lazy.Regexp(
		`^(total(count|items|size|results|entries|elements|records|numinresultset)|(items|results|records)total)$`)
	// An order has a total too, so these names do not count in or under an object with an id or a currency.
	vagueCountName = lazy.Regexp(`^(total|count)$`)
	// An envelope speaks of the list beside it, even if it has a list of its own, such as one of links.
	envelopeName   = lazy.Regexp(`meta|^pag`)
	pageNumberName = lazy.Regexp(`^(current)?page(number)?$`)
)

var nameSeparators = strings.NewReplacer("_", "", "-", "")

func foldedName(name string) string { return strings.ToLower(nameSeparators.Replace(name)) }

// signs has the places at which the objects around a list speak of its pages.
type signs struct {
	// items is the length of the list.
	items int
	// trueFlags say outright that the list goes on. links lead to a next page, and counts are too large for this one.
	trueFlags, links, counts []string
	// isLast says that a false flag, a single page or a total shows the end. hasEmptyLink says that a link does.
	isLast, hasEmptyLink bool
	// hasEndlessLink says that there is a link like Mailgun's, which the last page has too.
	hasEndlessLink bool
	// total is that of all pages, page the number of this one, and pageCount that of all. Each may be 0.
	total, page, pageCount int
}

// announcements returns the places that announce another page. A sign of the end outweighs all but a flag, because some
// providers give their last page a link too.
func (s *signs) announcements() []string {
	if s.isLast {
		return s.trueFlags
	}
	return slices.Concat(s.trueFlags, s.links, s.counts)
}

// searchObject notes the signs in an object that stands at a place, and in the envelopes within it.
func (s *signs) searchObject(place string, object map[string]any, mayHaveMoney bool) {
	mayHaveMoney = mayHaveMoney || object["id"] != nil || object["currency"] != nil
	for _, member := range slices.Sorted(maps.Keys(object)) {
		name := foldedName(member)
		value := object[member]
		inner := place + "." + member
		mayLeadOn := nextPageName().MatchString(name) || (name == "offset" && isToken(value))
		number, isNumber := numberIn(value)
		switch {
		case moreFlagName().MatchString(name) && value == false:
			// A page that was not truncated need not be the last.
			s.isLast = s.isLast || !strings.HasSuffix(name, "truncated")
		case moreFlagName().MatchString(name) && isFilled(value):
			s.trueFlags = append(s.trueFlags, inner)
		case mayLeadOn && (!isFilled(value) || textOf(value) == textOf(object["self"])):
			s.hasEmptyLink = true
		case mayLeadOn && strings.HasSuffix(inner, ".paging.next") && object["first"] != nil && object["last"] != nil:
			s.hasEndlessLink = true
		case mayLeadOn, name == "links" && strings.Contains(textOf(value), `"rel":"next"`):
			s.links = append(s.links, inner)
		case isNumber && (!vagueCountName().MatchString(name) || !mayHaveMoney):
			s.noteNumber(inner, name, number)
		case isEnvelope(name, value):
			s.searchObject(inner, value.(map[string]any), mayHaveMoney && !envelopeName().MatchString(name))
		}
	}
}

func (s *signs) noteNumber(place, name string, number int) {
	isTotal := itemCountName().MatchString(name) || name == "total"
	switch {
	case pageNumberName().MatchString(name):
		s.page = number
	case pageCountName().MatchString(name) && number > 1:
		s.pageCount = number
		s.counts = append(s.counts, place)
	case pageCountName().MatchString(name) && number == 1, isTotal && number == s.items:
		s.isLast = true
	case (isTotal || name == "count") && number > s.items:
		s.counts = append(s.counts, place)
	}
	// Beside the list itself, a bare total may as well be that of an order.
	if isTotal && (name != "total" || strings.Count(place, ".") > 1) {
		s.total = max(s.total, number)
	}
}

// isEnvelope reports whether a member may speak of the list beside it. An object with an id or a list speaks of itself.
func isEnvelope(name string, value any) bool {
	object, isObject := value.(map[string]any)
	if _, hasID := object["id"]; !isObject || hasID {
		return false
	}
	return envelopeName().MatchString(name) || longestListIn(object) == noList
}

// isToken reports whether a value is a text other than a number. Such an offset is that of the next page, not of this.
func isToken(value any) bool {
	text, _ := value.(string)
	return strings.Trim(text, "0123456789") != ""
}

// numberIn reads a count. Search engines wrap theirs in an object.
func numberIn(value any) (number int, isNumber bool) {
	if object, isObject := value.(map[string]any); isObject {
		value = object["value"]
	}
	if _, isList := value.([]any); isList {
		return 0, false
	}
	number, err := strconv.Atoi(strings.Trim(textOf(value), `"`))
	return number, err == nil
}

func textOf(value any) string {
	text, _ := jq.Encode(value) // It was decoded from JSON.
	return string(text)
}

func isFilled(value any) bool {
	return !slices.Contains([]string{`null`, `false`, `""`, `0`, `{}`, `[]`}, textOf(value))
}

var linkHeader = lazy.Regexp(`<([^>]*)>[^,<]*?\brel="?(\w+)`)

// searchHeaders notes the signs in an answer's headers. SendGrid's only page names itself as the next one.
func (s *signs) searchHeaders(headers map[string]any) {
	for _, header := range slices.Sorted(maps.Keys(headers)) {
		value, _ := headers[header].(string)
		name := foldedName(strings.TrimPrefix(strings.TrimPrefix(header, "x-"), "wp-"))
		targets := map[string]string{}
		for _, link := range linkHeader().FindAllStringSubmatch(value, -1) {
			targets[link[2]] = link[1]
		}
		next, hasNext := targets["next"]
		leadsOn := name == "link" && hasNext && next != targets["first"] && next != targets["self"]
		if leadsOn || (nextPageName().MatchString(name) && value != "") {
			s.links = append(s.links, ".headers."+header)
		} else if number, isNumber := numberIn(value); isNumber && name != "count" {
			s.noteNumber(".headers."+header, name, number)
		}
	}
}
