package pages

import (
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/teamcode/jq"
)

// Answer is a provider's answer to a request that only asks.
type Answer struct {
	Headers map[string]any
	Body    any
	// Limit is the number of items for which the request has asked, or 0.
	Limit int
}

// Next returns the place at which an answer announces more of a list that a program reads, or "". If what the program
// looks for stands on a later page, it would take that for absent.
func Next(program string, answer Answer) string {
	for _, path := range jq.OutlineOf(program).Paths {
		if !path.IsOfInput("body") {
			continue
		}
		if sign := answer.follow(path.Steps[1:], ".body", answer.Body, nil, true); sign != "" {
			return sign
		}
	}
	return ""
}

// holder is an object through which a path leads.
type holder struct {
	place  string
	object map[string]any
}

// follow goes along a path to its end, and judges each list on the way by the objects since the list before. A path
// that ends at an object counts as coming to the longest list in it.
func (a Answer) follow(steps []jq.Step, place string, value any, holders []holder, isOutermost bool) string {
	switch value := value.(type) {
	case map[string]any:
		holders = append(slices.Clip(holders), holder{place, value})
		if len(steps) == 0 || steps[0].IsAny {
			return a.judge(holders, longestListIn(value), isOutermost)
		}
		return a.follow(steps[1:], place+"."+steps[0].Name, value[steps[0].Name], holders, isOutermost)
	case []any:
		sign := a.judge(holders, len(value), isOutermost)
		for i := 0; sign == "" && len(steps) > 1 && i < len(value); i++ {
			sign = a.follow(steps[1:], place+"[]", value[i], nil, false)
		}
		return sign
	}
	return ""
}

func (a Answer) judge(holders []holder, items int, isOutermost bool) string {
	if items == noList {
		return ""
	}
	found := signs{items: items}
	if isOutermost {
		found.searchHeaders(a.Headers)
	}
	for _, one := range holders {
		found.searchObject(one.place, one.object, false)
	}
	if places := found.announcements(); places != nil {
		return places[0]
	}
	// Mailgun's pages always have a link, and SendGrid's activity never has a sign. So a full page is the only one.
	if isOutermost && a.Limit > 1 && items >= a.Limit && !found.isLast && !found.hasEmptyLink {
		return fmt.Sprint("limit = ", a.Limit)
	}
	return ""
}

// noList is the number of items where a path comes to no list.
const noList = -1

func longestListIn(object map[string]any) int {
	longest := noList
	for member := range maps.Values(object) {
		if list, isList := member.([]any); isList {
			longest = max(longest, len(list))
		}
	}
	return longest
}

// Saved is what a page in a file says of its list.
type Saved struct {
	HasNext bool
	// Total is the number of all entries, or 0.
	Total int64
}

// OfSaved takes the members around the list of a page. That may be any page of its list, so a count says nothing of a
// next one.
func OfSaved(envelope map[string]any) Saved {
	found := signs{items: noList}
	found.searchObject("", envelope, false)
	leadsOn := len(found.links) > 0 || found.hasEndlessLink || found.pageCount > max(found.page, 1)
	return Saved{len(found.trueFlags) > 0 || (leadsOn && !found.isLast), int64(found.total)}
}
