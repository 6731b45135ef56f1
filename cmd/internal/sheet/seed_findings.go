package sheet

import (
	"maps"
	"slices"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/schema/bilingual"
)

var mismatchCauses = map[string]bilingual.Text{
	seed.NearMiss: {
		"keys have another part than the handler's: a replay would not take them for its effects",
		"chaves têm outra parte que a do manipulador: um replay não as tomaria pelos seus efeitos",
	},
	seed.Unwanted: {
		"keys are of effects that no handler makes for their events",
		"chaves são de efeitos que nenhum manipulador faz para seus eventos",
	},
	seed.Unarchived: {
		"keys are of events that are not in the archive; if you import them later, say --unarchived",
		"chaves são de eventos que não estão no arquivo; se eles vêm depois, use --unarchived",
	},
	doubt.Unchecked: {
		"keys could not be compared with the handler's", "chaves não puderam ser comparadas com as do manipulador",
	},
}

// SeedFindings prints what may lead to a duplicate after a seed.
func (s Sheet) SeedFindings(r seed.Report) {
	row := s.seedRow
	for _, note := range slices.Sorted(maps.Keys(r.Notes)) {
		row(s.Int(r.Notes[note]), bilingual.Text{"note: %s", "nota: %s"}, r.Said[note])
	}
	for _, cause := range slices.Sorted(maps.Keys(r.Unmatched)) {
		row(s.Int(r.Unmatched[cause]), mismatchCauses[cause])
		for _, m := range r.Mismatches {
			switch {
			case m.Cause != cause:
			case m.Why != nil:
				row("", bilingual.Text{`"%s": %s`, `"%s": %s`}, m.Key, m.Why)
			case m.Near != "":
				row("", bilingual.Text{`"%s": did you mean "%s"?`, `"%s": seria "%s"?`}, m.Key, m.Near)
			default:
				row("", bilingual.Text{`"%s"`, `"%s"`}, m.Key)
			}
		}
	}
	if r.Withheld > 0 {
		s.Line(bilingual.Text{
			"keys with another part are not recorded, so a replay would send again: correct the part and seed again. " +
				"If they really were other effects, say --unmatched",
			"chaves com outra parte não são registradas, e um replay enviaria de novo: corrija a parte e repita. " +
				"Se eram mesmo outros efeitos, use --unmatched",
		})
	}
	for _, name := range r.Empty {
		s.Line(bilingual.Text{"%s is empty: no effect found", "%s está vazio: nenhum efeito encontrado"}, name)
	}
	s.PrintUncompared(r)
	for _, f := range r.Overrecorded {
		s.Line(bilingual.Text{
			"%s: the earlier seed %s has taken %s more {line|lines} as sent. That stays, so no replay sends those " +
				"effects: send them yourself, or under a new kind",
			"%s: a semeadura anterior %s tomou mais %s {linha|linhas} como envio. Isso fica, por isso nenhum replay envia " +
				"esses efeitos: envie-os você, ou sob um novo tipo",
		}, f.File, Digits(f.Record), f.Lines)
	}
	for _, name := range r.Incomplete {
		s.Line(bilingual.Text{
			"%s is incomplete: it has a next page, whose effects a replay would send again; name all pages",
			"%s está incompleto: há uma próxima página, cujos efeitos um replay enviaria de novo; informe todas as páginas",
		}, name)
	}
}

// PrintUncompared says that ignored lines take nothing back, if the files may be a newer export of what was seeded.
func (s Sheet) PrintUncompared(r seed.Report) {
	if r.Known > 0 && len(r.Ignored) > 0 && len(r.Overrecorded)+len(r.Logs) == 0 {
		s.Line(bilingual.Text{
			"the ignored lines were not compared with the ledger, unless their status is a failure: if an earlier seed " +
				"took one as sent, that stays",
			"as linhas ignoradas não foram comparadas com o ledger, salvo as com status de falha: se uma semeadura anterior tomou uma como enviada, " +
				"isso fica",
		})
	}
}
