package message

import (
	"maps"

	"reprise.dev/reprise/schema/bilingual"
)

// sentence is the text of a code. An argument stands in braces: {n}; a list may name its separator, by default a comma:
// {itens|; }.
//
// English and Portuguese both have two forms, singular and plural, so the forms are written out here instead of using a
// plural library, and a translator sees both languages at once.
type sentence struct {
	one, more bilingual.Text // one: for n = 1
	stored    string         // the text stored beside the code, if that is not the English one: the live consumer's own text
}

type catalogue map[Code]sentence

// says returns a sentence without a plural.
func says(english, portuguese string) sentence {
	w := bilingual.Text{english, portuguese}
	return sentence{one: w, more: w}
}

// counts returns a sentence about {n} things, with its singular and plural.
func counts(one, more bilingual.Text) sentence { return sentence{one: one, more: more} }

// asStored sets a stored text that is not the English one.
func (s sentence) asStored(text string) sentence {
	s.stored = text
	return s
}

// topics are the parts of the catalogue.
var topics = []catalogue{
	consumers, stateRows, sources, orders, stops, throttles,
	composed, holds, waits, lacks, poisons, results, requests, tables, asks, drifts, slots, refusals, repairFiles,
	approvedRows, leftRows, approvals, ages, remedies, rowKeys, rotation, comparedParts,
	effects, needs, silences, seeds, explains, verdicts, changes, decisions, teamSQL, debts, resends,
}

// all is the catalogue.
var all = func() catalogue {
	whole := catalogue{}
	for _, topic := range topics {
		maps.Copy(whole, topic)
	}
	return whole
}()
