package cmd

import (
	"cmp"
	"slices"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// withSentKeys adds those keys to a table as its last column, if any differs from the effect's own.
func withSentKeys(about []query.About, titles []bilingual.Text, rows [][]any) ([]bilingual.Text, [][]any) {
	if !slices.ContainsFunc(about, func(a query.About) bool { return a.SentKey != "" }) {
		return titles, rows
	}
	for i := range rows {
		rows[i] = append(rows[i], cmp.Or(about[i].SentKey, about[i].Key))
	}
	return append(titles, bilingual.Text{"PROVIDER'S KEY", "CHAVE NO PROVEDOR"}), rows
}

// whichKeyResendHas is for the resend of a refused effect.
func whichKeyResendHas(isOfRepairFile bool) bilingual.Text {
	if !isOfRepairFile {
		return text.ResendSameKey
	}
	return bilingual.Text{
		text.ResendSameKey[0] + ` A step with "like" gets a new one if the provider has shown that nothing stands under it.`,
		text.ResendSameKey[1] + ` Um passo com "like" recebe outra se o provedor mostrou que nada consta sob ela.`,
	}
}
