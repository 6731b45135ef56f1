package provider

import (
	"net/http"
	"slices"
)

// A contract's fallback judges the answers that the configuration leaves open. It is no part of what a replay stores,
// so a contract can learn an answer while repairs that an earlier release has begun go on.

// fallbackOf returns the fallback among some facts, without the lists that the configuration replaces.
func (c *Config) fallbackOf(facts []contractFact) (fallback Terms) {
	isOfKeys := func(fact contractFact) bool { return !fact.IsFallback }
	known := joinTerms(slices.DeleteFunc(slices.Clone(facts), isOfKeys))
	inherit(c, "not_sent_statuses", &fallback.NotSentStatuses, c.withoutOwnStatuses(known.NotSentStatuses))
	inherit(c, "refused_statuses", &fallback.RefusedStatuses, c.withoutOwnStatuses(known.RefusedStatuses))
	inherit(c, "not_sent_answers", &fallback.NotSentAnswers, known.NotSentAnswers)
	inherit(c, "refused_answers", &fallback.RefusedAnswers, known.RefusedAnswers)
	return fallback
}

// meaningByFallback reads an answer to which no status and no program of the configuration has given a meaning.
func (c *Config) meaningByFallback(r reply) meaning {
	fallback := c.like.fallback
	isJudgedByKeys := r.succeeded() && c.meaningOfBody(r) != meansNothing
	switch {
	case !r.whole, isJudgedByKeys, r.status >= http.StatusInternalServerError:
		return meansNothing
	case slices.Contains(fallback.NotSentStatuses, r.status), anySign(signsOf(fallback.NotSentAnswers), r):
		return meansNotSent
	case slices.Contains(fallback.RefusedStatuses, r.status):
		return meansRefused
	case r.succeeded() && anySign(signsOf(fallback.RefusedAnswers), r):
		return meansRefused
	}
	return meansNothing
}
