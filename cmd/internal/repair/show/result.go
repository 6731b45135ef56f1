package show

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

func (r *Printer) PrintResult() error {
	out := r.Session.Out
	r.Session.Heading(bilingual.Text{"Result", "Resultado"})
	var rows [][]any
	for _, count := range r.Report.Steps {
		outcomes := maps.Clone(count.Outcomes)
		outcomes[rowstore.Done] -= count.DoneEarlier + count.Accepted
		outcomes[accepted] = count.Accepted
		said := r.outcomes(outcomes)
		if said != "" || count.DoneEarlier == 0 {
			sums := r.withRequests(r.sums(count.Done), count.RequestsDone)
			rows = append(rows, []any{r.titleOf(count.Step), cmp.Or(said, text.None), sums})
		}
		if count.DoneEarlier == 0 {
			continue
		}
		planned := ""
		if sums := r.sums(count.Earlier); sums != "" {
			// These are the sums of the planned values. The earlier file's request may have sent other amounts.
			planned = out.Say(bilingual.Text{"apart, as planned then: %s", "à parte, como planejado então: %s"}, sums)
		}
		rows = append(rows, []any{
			r.titleOf(count.Step),
			out.Say(bilingual.Text{"%s done under an earlier file", "feito com um arquivo anterior: %s"}, count.DoneEarlier),
			r.withRequests(planned, count.RequestsEarlier),
		})
	}
	err := out.Table([]bilingual.Text{labelStep, {"outcome", "resultado"}, {"sums of what is done", "somas do que foi feito"}}, rows)
	err = cmp.Or(err, r.showTenants())
	for _, count := range r.Report.Steps {
		if count.DoneErased > 0 && len(count.Done) > 0 {
			r.Session.Warn(bilingual.Text{
				"the sums of %s lack %s whose values are erased", "as somas de %s não têm %s cujos valores foram apagados",
			}, r.titleOf(count.Step), count.DoneErased)
		}
	}
	if survey := r.Report.Survey; survey != nil && len(r.File.Reads) > 0 {
		r.showProofOfReads(survey)
	} else if survey != nil && survey.StillFound > 0 {
		out.Line(bilingual.Text{
			"The query still finds %s repaired {row|rows}, with the planned values. {It is|They are} not repaired again.",
			"A consulta ainda encontra %s {linha reparada|linhas reparadas}, com os valores planejados. Isso não se repete.",
		}, survey.StillFound)
	}
	if survey := r.Report.Survey; survey != nil {
		r.showDoubtsOfProof(survey)
	}
	if survey := r.Report.Survey; survey != nil && survey.Accepted.Count > 0 {
		out.Line(bilingual.Text{"Recorded as right: %s.", "Registrado como certo: %s."}, SomeKeys(survey.Accepted))
	}
	r.warnOfFailedQuotes()
	out.Hint(out.S(bilingual.Text{"Who got what:", "Quem recebeu o quê:"}), r.Command("--export", "csv"))
	return err
}

func (r *Printer) showDoubtsOfProof(survey *proof.Survey) {
	if rows := survey.OwnWrites; rows.Count > 0 {
		var changes []string
		for _, change := range survey.OwnChanges {
			planned := AsCell(gjson.ParseBytes(change.Planned))
			changes = append(changes, r.Session.Out.Say(bilingual.Text{
				"row %s was planned with %s %s, and now has %s", "a linha %s foi planejada com %s %s, e agora tem %s",
			}, change.Row, change.Column, planned, AsCell(gjson.ParseBytes(change.Found))))
		}
		r.Session.ShowFinding(slips.Finding{
			Name: slips.Name(needs.OwnWrites), Count: rows.Count, Example: strings.Join(changes, "; "),
		})
	}
	if rows := survey.Rehearsed; rows.Count > 0 {
		r.Session.Warn(bilingual.Text{
			"%s {row has|rows have} had a request only with a test key, so nothing real has happened: %s",
			"%s {linha teve|linhas tiveram} uma chamada só com uma chave de teste, e nada de real aconteceu: %s",
		}, rows.Count, SomeKeys(rows))
	}
	if rows := survey.Suspects; rows.Count > 0 {
		r.Session.ShowFinding(slips.Finding{
			Name: slips.Name(needs.StillFound), Count: rows.Count, Example: SomeKeys(rows),
		})
	}
}

func (r *Printer) warnOfFailedQuotes() {
	for _, quote := range r.Report.FailedQuotes {
		var names []string
		for i, row := range quote.Rows {
			names = append(names, text.CleanLine(row+" ("+quote.Receipts[i]+")"))
		}
		r.Session.Warn(bilingual.Text{
			"step %s has used receipts of %s that have failed since, and does not run again. Correct what it wrote or told " +
				"for: %s. The export has today's receipts",
			"o passo %s usou recibos de %s que falharam depois, e não é executado de novo. Corrija o que ele gravou ou " +
				"disse para: %s. A exportação tem os recibos de hoje",
		}, quote.Step, quote.QuotedStep, r.someNames(names, int64(len(names))))
	}
}

func (r *Printer) warnOfGivenUp(lists []needs.ListFacts) {
	for _, list := range lists {
		if givenUp := list.Tally.GivenUp; givenUp.Count > 0 && r.IsUndo {
			r.Session.Warn(bilingual.Text{
				"a person has given up the undo of %s {row|rows}, so {its|their} steps stand in part or in whole: %s",
				"uma pessoa desistiu do undo de %s {linha|linhas}, e os passos permanecem, em parte ou no todo: %s",
			}, givenUp.Count, SomeKeys(givenUp))
		} else if givenUp.Count > 0 {
			r.Session.Warn(bilingual.Text{"a person has given up steps of %s {row|rows}: %s", "uma pessoa desistiu de passos de %s {linha|linhas}: %s"},
				givenUp.Count, SomeKeys(givenUp))
		}
	}
}

// PrintEmpty explains a repair whose reads have skipped all its rows.
func (r *Printer) PrintEmpty() {
	r.showSkipped(r.Report.Survey.Reads)
	if unseen := r.Planner.Asker.UnseenMembers(); len(unseen) > 0 && len(r.Report.Survey.Reads.Skipped) > 0 {
		r.Session.ShowFinding(slips.Finding{Name: slips.AnswerMember, Example: strings.Join(unseen, ", ")})
	}
}

// PrintComplete ends a run that has no needs.
func (r *Printer) PrintComplete(ctx context.Context, lists []needs.ListFacts, stillNamed int64) {
	r.warnOfGivenUp(lists)
	if !r.IsUndo {
		r.Session.SayComplete(ctx)
		return
	}
	r.Session.Out.Line(bilingual.Text{
		"The undo is complete. Nothing in it needs a person.", "O undo está completo. Nada nele precisa de uma pessoa.",
	})
	if stillNamed > 0 {
		r.Session.Out.Line(bilingual.Text{
			"The repair itself still names %s {row|rows}: reprise status",
			"O reparo em si ainda aponta %s {linha|linhas}: reprise status",
		}, stillNamed)
	}
}

// sums writes the totals, apart for each currency.
func (r *Printer) sums(sums []*counts.Sum) string {
	var totals facts.Sums
	for _, sum := range sums {
		for currency, part := range sum.Parts() {
			totals = append(totals, facts.Sum{Member: sum.Column, Currency: currency, Total: json.Number(part.Total())})
		}
	}
	return r.Session.Out.SumsByCurrency(totals)
}

// withRequests adds the sums of the requests' own numbers to those of the columns.
func (r *Printer) withRequests(ofColumns string, sums facts.Sums) string {
	if len(sums) == 0 {
		return ofColumns
	}
	out := r.Session.Out
	ofRequests := out.Say(bilingual.Text{"in the requests: %s", "nas chamadas: %s"}, out.SumsByCurrency(sums))
	return strings.TrimPrefix(ofColumns+"; "+ofRequests, "; ")
}
