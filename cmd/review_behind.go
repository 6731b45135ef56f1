package cmd

import (
	"slices"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

var goOn = bilingual.Text{
	"effects that waited for it: %s; a runner sends those of replays, and the live consumer its own",
	"efeitos que esperavam por ele: %s; um executor envia os de replays, e o consumidor ao vivo os seus",
}

// holding is a row of the review queue with the number of effects that wait behind it.
type holding struct {
	ledger.UncertainEffect
	Behind  int64  `json:",omitempty"`
	SentKey string `json:",omitempty"`
	// IsLostWrite marks an SQL statement that a restore has put in doubt.
	IsLostWrite bool `json:",omitempty"`
}

func withBehind(list []ledger.UncertainEffect, about []query.About) []holding {
	rows := make([]holding, len(list))
	for i, e := range list {
		rows[i] = holding{e, about[i].Behind, about[i].SentKey, about[i].IsLostWrite}
	}
	return rows
}

// withHolds adds that number to a table, after effect and order, if any row has one.
func withHolds(about []query.About, titles []bilingual.Text, rows [][]any) ([]bilingual.Text, [][]any) {
	if !slices.ContainsFunc(about, func(a query.About) bool { return a.Behind > 0 }) {
		return titles, rows
	}
	for i := range rows {
		rows[i] = slices.Insert(rows[i], 2, any(about[i].Behind))
	}
	return slices.Insert(titles, 2, text.ColHolds), rows
}
