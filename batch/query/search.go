package query

import (
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

// writtenAmount matches a number as a screen writes it, with separators that its content does not have.
var writtenAmount = lazy.Regexp(`^\d+([.,]\d+)+$`)

// SearchTerms reads a search of the review queue. Spaces part the terms, "|" parts the alternatives of one, and a "!"
// before a term selects the effects without it.
func SearchTerms(search string) (terms []ledger.SearchTerm) {
	for word := range strings.FieldsSeq(search) {
		var term ledger.SearchTerm
		word, term.IsNegated = strings.CutPrefix(word, "!")
		for _, text := range strings.FieldsFunc(word, func(r rune) bool { return r == '|' }) {
			term.Texts = slices.Concat(term.Texts, []string{text}, message.Reasons(text))
			if writtenAmount().MatchString(text) {
				term.Texts = append(term.Texts, strings.NewReplacer(".", "", ",", "").Replace(text))
			}
		}
		if len(term.Texts) > 0 {
			terms = append(terms, term)
		}
	}
	return terms
}
