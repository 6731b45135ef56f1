package runfile

import (
	"cmp"
	"maps"

	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/tui/text"
)

func (r *fileRun) showResult() error {
	out := r.session.Out
	r.session.Heading(text.Text{"Result", "Resultado"})
	var rows [][]any
	for _, count := range r.report.Steps {
		outcomes := maps.Clone(count.Outcomes)
		outcomes[rowstore.Done] -= count.DoneEarlier + count.Accepted
		outcomes[accepted] = count.Accepted
		said := r.outcomes(outcomes)
		if said != "" || count.DoneEarlier == 0 {
			rows = append(rows, []any{r.titleOf(count.Step), cmp.Or(said, text.None), r.sums(count.Done)})
		}
		if count.DoneEarlier == 0 {
			continue
		}
		planned := ""
		if sums := r.sums(count.Earlier); sums != "" {
			// An earlier request may have made anything of these values.
			planned = out.Say(text.Text{"apart, as planned then: %s", "à parte, como planejado então: %s"}, sums)
		}
		rows = append(rows, []any{
			r.titleOf(count.Step),
			out.Say(text.Text{"%s done under an earlier file", "feito com um arquivo anterior: %s"}, count.DoneEarlier), planned,
		})
	}
	err := out.Table([]text.Text{labelStep, {"outcome", "resultado"}, {"sums of what is done", "somas do que foi feito"}}, rows)
	for _, count := range r.report.Steps {
		if count.DoneErased > 0 && len(count.Done) > 0 {
			r.session.Warn(text.Text{
				"the sums of %s lack %s whose values are erased", "as somas de %s não têm %s cujos valores foram apagados",
			}, r.titleOf(count.Step), count.DoneErased)
		}
	}
	if survey := r.report.Survey; survey != nil && len(r.file.Reads) > 0 {
		r.showProofOfReads(survey)
	} else if survey != nil && survey.StillFound > 0 {
		out.Line(text.Text{
			"The query still finds %s repaired {row|rows}, with the planned values. {It is|They are} not repaired again.",
			"A consulta ainda encontra %s {linha reparada|linhas reparadas}, com os valores planejados. Isso não se repete.",
		}, survey.StillFound)
	}
	if survey := r.report.Survey; survey != nil && survey.Accepted.Count > 0 {
		out.Line(text.Text{"Recorded as right: %s.", "Registrado como certo: %s."}, someKeys(survey.Accepted))
	}
	out.Line(text.Text{"Who got what: %s", "Quem recebeu o quê: %s"}, r.command("--export", "csv"))
	return err
}

func (r *fileRun) warnOfGivenUp(tallies []*counts.Tally) {
	for _, tally := range tallies {
		if givenUp := tally.GivenUp; givenUp.Count > 0 && r.options.Undo {
			r.session.Warn(text.Text{
				"a person has given up the undo of %s, so {its|their} steps stand in part or in whole: %s",
				"uma pessoa desistiu do undo de %s, e os passos permanecem, em parte ou no todo: %s",
			}, givenUp.Count, someKeys(givenUp))
		} else if givenUp.Count > 0 {
			r.session.Warn(text.Text{"a person has given up steps of %s: %s", "uma pessoa desistiu de passos de %s: %s"},
				givenUp.Count, someKeys(givenUp))
		}
	}
}
