package sheet

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// LostWrites names the kinds of the listed effects about which no provider can be asked, if there are any.
func (s Sheet) LostWrites(listed []query.About) {
	var kinds []string
	for _, effect := range listed {
		if _, kind, _ := ledger.SplitKey(effect.Key); effect.IsLostWrite && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	if len(kinds) == 0 {
		return
	}
	s.Line(bilingual.Text{
		"But the effects of %s are SQL statements, and the restore has undone whatever they wrote after the backup. " +
			"For those, look at your table, and resend them if their writes are missing.",
		"Mas os efeitos de %s são comandos SQL, e a restauração desfez o que eles gravaram depois do backup. " +
			"Para esses, olhe a sua tabela, e reenvie-os se as gravações faltam.",
	}, strings.Join(kinds, ", "))
}
