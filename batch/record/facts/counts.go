package facts

import (
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Count is a number of events or effects that have one outcome.
type Count struct {
	// Outcome names the list that has them, as the flag --outcome does.
	Outcome string
	Number  int64
	// Label is a heading for such numbers.
	Label bilingual.Text
	// Phrase has the number in a sentence, as a format with both of its forms.
	Phrase bilingual.Text
	// IsSubset says that other counts have these too. All others add up to the whole.
	IsSubset bool
}

// OfEvents returns how many events a replay has read, and what became of them. It returns zeros too.
func OfEvents(c record.Counters, writesState bool) (read int64, counts []Count) {
	count := func(outcome record.Outcome, number int64, label bilingual.Text, english, portuguese string) {
		counts = append(counts, Count{
			Outcome: string(outcome), Number: number, Label: label, Phrase: bilingual.Text{english, portuguese},
		})
		read += number
	}
	if writesState {
		count("written", c.Written, message.Label("written"), "%s written", "%s {gravado|gravados}")
		count(record.Unchanged, c.Unchanged, bilingual.Text{"already correct", "já corretos"},
			"%s already correct", "%s já {correto|corretos}")
	} else {
		count("written", c.Written, message.Label("computed"), "%s computed", "%s {calculado|calculados}")
		count(record.Unchanged, c.Unchanged, bilingual.Text{"without a state", "sem estado"},
			"%s without a state", "%s sem estado")
	}
	count(record.Newer, c.Newer, bilingual.Text{"newer version kept", "com versão mais nova"},
		"%s with a newer version kept", "%s com versão mais nova mantida")
	count(record.OtherType, c.Passed, bilingual.Text{"other types", "outros tipos"},
		"%s of other types", "%s de outros tipos")
	count("failures", c.Poison, message.Label("failures"), "%s {failure|failures}", "%s {falha|falhas}")
	// While the state is written, no partition has counted its events as read.
	return max(read, c.Read), counts
}

// OfReplayEvents is [OfEvents] for a replay. An apply counts the events of the keys that its approval has left out
// together with those that its handler does not take, so that count then names both.
func OfReplayEvents(r record.Replay, c record.Counters, writesState bool) (read int64, counts []Count) {
	read, counts = OfEvents(c, writesState)
	for i := range counts {
		if len(r.LeftOut) > 0 && counts[i].Outcome == string(record.OtherType) {
			counts[i].Label = bilingual.Text{"left out, or other types", "de fora, ou outros tipos"}
			counts[i].Phrase = bilingual.Text{
				"%s left out by the approval or of other types", "%s {deixado|deixados} de fora pela aprovação ou de outros tipos",
			}
		}
	}
	return read, counts
}

// OfEffects returns what became of the effects of one kind. It always returns the same outcomes in the same sequence,
// so that they can be the columns of a table.
func OfEffects(c record.EffectCounters, isSimulation bool) (counts []Count) {
	count := func(outcome string, number int64, label bilingual.Text, english, portuguese string) {
		counts = append(counts, Count{
			Outcome: outcome, Number: number, Label: label, Phrase: bilingual.Text{english, portuguese},
			IsSubset: outcome == "differs",
		})
	}
	if isSimulation {
		count("applied", c.Applied, message.Label("would apply"),
			"%s would be applied", "%s {seria aplicado|seriam aplicados}")
	} else {
		count("applied", c.Applied, message.Label("applied"), "%s applied", "%s {aplicado|aplicados}")
	}
	count("registered", c.Registered, bilingual.Text{"already done", "já feitos"},
		"%s already done", "%s já {feito|feitos}")
	count("uncertain", c.Uncertain, message.Label("uncertain"), "%s uncertain", "%s {incerto|incertos}")
	count("refused", c.TooOld, bilingual.Text{"too old", "antigos demais"}, "%s too old", "%s {antigo|antigos} demais")
	count("refused", c.Overtaken, bilingual.Text{"overtaken", "ultrapassados"}, "%s overtaken", "%s {ultrapassado|ultrapassados}")
	count("refused", c.Refused-c.TooOld-c.Overtaken, message.Label("refused"),
		"%s refused by the provider", "%s {recusado|recusados} pelo provedor")
	count("waiting", c.Waiting, bilingual.Text{"waiting", "em espera"}, "%s waiting", "%s em espera")
	count("reserved", c.Pending-c.Held-c.Waiting, message.Label("pending"), "%s pending", "%s {pendente|pendentes}")
	count("failures", c.Held, bilingual.Text{"held", "retidos"}, "%s held", "%s {retido|retidos}")
	count("suppressed", c.Suppressed, message.Label("suppressed"), "%s suppressed", "%s {suprimido|suprimidos}")
	count("superseded", c.Superseded, bilingual.Text{"superseded", "superados"},
		"%s not wanted after a newer version", "%s {dispensado|dispensados} por versão mais nova")
	count("differs", c.Differs, bilingual.Text{"sent with another value", "enviados com outro valor"},
		"%s of them {was|were} sent with another value", "%s deles {foi enviado|foram enviados} com outro valor")
	return counts
}

// OfEnd returns how a replay has ended for its reader, and why it is partial. A check is done if it has only left out
// erased events, because nobody can or needs to do anything about those; erased is their number.
func OfEnd(r record.Replay) (state record.State, reasons []message.Message, erased int64) {
	if r.Summary == nil {
		return r.State, nil, 0
	}
	if r.State == record.Partial && r.Verdict != nil && len(r.Lacks()) == 0 && r.Summary.Poison > 0 {
		if found := r.Verdict.Found; found.Failures+found.Lag+r.Verdict.Left.Failures+r.Verdict.Left.Lag == 0 {
			return record.Done, nil, r.Summary.Poison
		}
	}
	return r.State, message.WithoutImplied(r.Summary.Missing), 0
}
