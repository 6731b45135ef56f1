package sheet

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger/chain"
	"reprise.dev/reprise/schema/bilingual"
)

// Chain describes the result of checking the chain of decisions.
func (s Sheet) Chain(r chain.Report) string {
	switch {
	case r.BadID != 0:
		return s.Say(bilingual.Text{
			"record %s (%s) is not as it was written: %s; the %s before it are intact",
			"o registro %s (%s) não está como foi escrito: %s; os %s anteriores estão em ordem",
		}, Digits(r.BadID), r.BadKey, r.Problem, r.Decisions)
	case !r.OK():
		return s.Say(bilingual.Text{
			"%s intact, but the noted head %s is not among them: records were cut off, or all were rewritten",
			"%s em ordem, mas a ponta anotada %s não está entre elas: registros foram cortados, ou todos reescritos",
		}, r.Decisions, r.Noted)
	case r.Decisions == 0:
		return s.S(bilingual.Text{"none recorded", "nenhuma registrada"})
	}
	found := s.Say(bilingual.Text{"%s intact, head %s of %s", "%s em ordem, ponta %s de %s"}, r.Decisions, r.Head,
		r.HeadAt.UTC().Format(time.RFC3339))
	if r.Noted != "" {
		found += s.Say(bilingual.Text{"; the noted head is record %s", "; a ponta anotada é o registro %s"}, r.NotedAt)
	}
	return found
}

var LabelArchive = bilingual.Text{"archive", "arquivo"}

// DescribeDeletion words what doctor and verify have found. A deletion alone is a warning, because it does no harm
// where events bring their own versions and no handler folds.
func DescribeDeletion(d past.Deletion) (warnings, faults []error) {
	remedy := bilingual.New(
		"a key's versions may restart, and its row then stays stale; put the events back with their positions and "+
			"versions (\"Old events must stay\" in cmd/manual/database.md)",
		"as versões de uma chave podem recomeçar, e a linha dela fica desatualizada; devolva os eventos com suas "+
			"posições e versões (\"Old events must stay\" em cmd/manual/database.md)")
	switch {
	case d.Unchecked:
		warnings = append(warnings, bilingual.New(
			"this role may not read what shows whether events were deleted; an auditor may",
			"este usuário não pode ler o que mostra se eventos foram apagados; um auditor pode"))
	case d.Position != nil:
		warnings = append(warnings, bilingual.Errorf("events were deleted or detached, near position %d: %w",
			"eventos foram apagados ou desanexados, perto da posição %d: %w", *d.Position, remedy))
	case d.AtLeast > 0:
		warnings = append(warnings, bilingual.Errorf("events were deleted or detached, at least %d: %w",
			"eventos foram apagados ou desanexados, pelo menos %d: %w", d.AtLeast, remedy))
	}
	for _, key := range d.Keys {
		versions := bilingual.Errorf("its row has version %d, and its newest event %d",
			"a linha tem a versão %d, e o evento mais novo, %d", key.RowVersion, key.ArchivedVersion)
		if key.Restarted {
			faults = append(faults, bilingual.Errorf("the versions of %q have restarted: %w",
				"as versões de %q recomeçaram: %w", key.OrderID, versions))
		} else {
			warnings = append(warnings, bilingual.Errorf(
				"the versions of %q have restarted, unless its source lags: %w",
				"as versões de %q recomeçaram, a menos que a fonte esteja atrasada: %w", key.OrderID, versions))
		}
	}
	return warnings, faults
}

func (s Sheet) Totals(t faultprovider.Totals) {
	s.Line(bilingual.Text{
		"requests %s, keys %s, deliveries %s, keys delivered more than once %s",
		"chamadas %s, chaves %s, entregas %s, chaves entregues mais de uma vez %s",
	}, t.Requests, t.Keys, t.Deliveries, t.Twice)
	for _, f := range faultprovider.Faults {
		if n := t.Faults[f]; n > 0 && f != faultprovider.OK {
			fmt.Fprintf(s.Writer, "  %-14s %s\n", f, s.Int(n))
		}
	}
}

// Verified prints a proof together with how much was read, and with the state of the chain of decisions.
func (s Sheet) Verified(r past.Report, h replay.Handler, took time.Duration) error {
	s.Fact(LabelArchive, bilingual.Text{"%s {event|events} read in %s", "%s {evento lido|eventos lidos} em %s"}, r.Events, took)
	err := s.Proof(r, h)
	switch label := (bilingual.Text{"decisions", "decisões"}); {
	case s.IsVerbose || !r.Chain.OK() || r.Chain.Noted != "":
		s.Fact(label, AsIs, s.Chain(r.Chain))
	case r.Chain.Decisions > 0:
		s.Fact(label, bilingual.Text{"%s intact", "%s em ordem"}, r.Chain.Decisions)
	}
	return err
}

// Proof prints how state and ledger compare with the handler's results.
func (s Sheet) Proof(r past.Report, h replay.Handler) error {
	if s.Shows(r.Poison) {
		s.Fact(LabelArchive, AsIs, message.Poison(r.Poison))
	}
	for _, finding := range slices.Concat(DescribeDeletion(r.Deletion)) {
		s.Fact(LabelArchive, AsIs, finding)
	}
	if r.GapCount > 0 {
		s.Fact(text.LabelPositions, bilingual.Text{"%s missing: %s", "faltam %s: %s"}, r.GapCount,
			gapText(r.Gaps, r.GapCount))
	}
	if r.GapsFrom != nil {
		s.Fact(text.LabelPositions, text.AccountGapsFrom, Digits(*r.GapsFrom))
	}
	if r.Rejecting != "" {
		s.Fact(labelState, bilingual.Text{"no row is proven right: %s", "nenhuma linha está provada: %s"},
			message.SourceRejectedAnyKey(r.Rejecting))
	}
	if h.State() != nil && !s.Shows(r.WrongN) && r.Rejecting == "" {
		agreement := bilingual.Text{"no order differs from what its events give", "nenhum pedido difere do que seus eventos dão"}
		if r.Rows.Unproven() > 0 {
			agreement = bilingual.Text{"no compared order differs, but some are not proven", "nenhum pedido comparado difere, mas alguns não estão provados"}
		}
		s.Fact(labelState, agreement)
	} else if h.State() != nil && s.Shows(r.WrongN) {
		s.Fact(bilingual.Text{"state", "estado"}, bilingual.Text{
			"%s {order differs from what its|orders differ from what their} newest event says", "%s {pedido difere|pedidos diferem} do que diz seu evento mais novo",
		}, r.WrongN)
	}
	if len(r.Wrong) > 0 { // before: the stored state; after: the correct one
		if err := s.Diff(r.Shape, r.Wrong); err != nil {
			return err
		}
	}
	if h.State() != nil {
		s.Fact(bilingual.Text{"rows", "linhas"}, bilingual.Text{"%s compared", "%s {comparada|comparadas}"}, r.Rows.Compared())
	}
	if omitted := r.Rows.Omissions(); len(omitted) > 0 {
		s.Under(AsIs, message.NotCompared(omitted))
	}
	if r.SkippedN > 0 {
		s.Fact(bilingual.Text{"skipped", "ignorados"}, bilingual.Text{
			"%s {row keeps|rows keep} the values of an event that the handler now skips",
			"%s {linha mantém|linhas mantêm} os valores de um evento que o manipulador agora ignora",
		}, r.SkippedN)
		if err := s.Diff(r.Shape, r.Skipped); err != nil {
			return err
		}
	}
	if r.Ahead != nil {
		s.Fact(bilingual.Text{"ahead", "adiante"}, bilingual.Text{
			"%s {row has|rows have} a version that no archived event has, so nothing compares {it|them}",
			"%s {linha tem|linhas têm} uma versão que nenhum evento arquivado tem, e nada {a|as} compara",
		}, r.Ahead.Count)
		s.facts(bilingual.Text{}, r.Ahead.Messages())
	}
	if r.EventlessN > 0 {
		s.Fact(bilingual.Text{"no event", "sem evento"}, bilingual.Text{
			"%s {row has|rows have} no archived event that the handler takes, so nothing compares {it|them}: %s",
			"%s {linha não tem|linhas não têm} evento arquivado que o manipulador trate, e nada {a|as} compara: %s",
		}, r.EventlessN, SomeKeys(r.Eventless, r.EventlessN))
	}
	if r.IncompleteN > 0 {
		s.Fact(bilingual.Text{"history", "histórico"}, bilingual.Text{
			"orders that cannot be checked: %s", "pedidos que não podem ser conferidos: %s",
		}, r.IncompleteN)
	}
	for _, key := range r.Incomplete {
		s.Fact(bilingual.Text{}, bilingual.Text{"%s: %s", "%s: %s"}, key.OrderID, key.Reason)
	}
	for _, kind := range slices.Sorted(maps.Keys(r.Effects)) {
		e := r.Effects[kind]
		said := s.Say(bilingual.Text{"%s: %s wanted = %s", "%s: %s {desejado|desejados} = %s"}, kind, e.Wanted, s.addends([]Count{
			{e.Done - e.Seeded - e.Discarded, bilingual.Text{"%s done", "%s {feito|feitos}"}},
			{e.Seeded, bilingual.Text{"%s sent before", "%s {enviado|enviados} antes"}},
			{e.Discarded, bilingual.Text{"%s discarded", "%s {descartado|descartados}"}},
			{e.Uncertain, bilingual.Text{"%s uncertain", "%s {incerto|incertos}"}},
			{e.InFlight, bilingual.Text{"%s in flight", "%s em envio"}},
			{e.Missing - e.Withdrawn - e.Superseded, bilingual.Text{"%s not in the ledger", "%s fora do registro"}},
			{e.Refused, bilingual.Text{"%s refused", "%s {recusado|recusados}"}},
			{e.Withdrawn, bilingual.Text{"%s withdrawn", "%s {retirado|retirados}"}},
			{e.Superseded, bilingual.Text{"%s superseded", "%s {superado|superados}"}},
		}))
		if s.Shows(e.Differs) {
			said += s.Say(bilingual.Text{"; %s sent with another content", "; %s {saiu|saíram} com outro conteúdo"}, e.Differs)
		}
		s.Fact(bilingual.Text{"effects", "efeitos"}, AsIs, said)
		s.unknownContent(e.Unknown)
	}
	for _, restated := range r.Restated {
		s.Fact(bilingual.Text{"statement", "comando"}, bilingual.Text{
			"%s: %s {effect|effects} of %s ran under another statement: %s",
			"%s: %s {efeito|efeitos} de %s {foi executado|foram executados} por outro comando: %s",
		}, restated.Kind, restated.Effects, restated.Apply, restated.Statement)
		s.Under(AsIs, SomeKeys(restated.Keys, restated.Effects))
	}
	s.Comparison(r.Comparison, r.Comparison.Timeline())
	for _, run := range r.Runs {
		s.Fact(bilingual.Text{"replay", "replay"}, AsIs, run)
	}
	if s.Shows(r.SettledN) {
		s.Fact(bilingual.Text{"settled", "decididos"}, bilingual.Text{
			"%s {effect is|effects are} not as the decisions about {it|them} say", "%s {efeito não está|efeitos não estão} como dizem as decisões sobre {ele|eles}",
		}, r.SettledN)
	}
	for _, u := range r.Settled {
		s.Fact(bilingual.Text{}, bilingual.Text{"%s: %s", "%s: %s"}, u.Key, u.Problem)
	}
	return nil
}

// SomeKeys lists the first keys of a greater number.
func SomeKeys(keys []string, all int64) string {
	if all > int64(len(keys)) {
		return strings.Join(keys, ", ") + ", …"
	}
	return strings.Join(keys, ", ")
}

func (s Sheet) Answered(provider string, r past.ProviderReport) {
	s.Line(bilingual.Text{
		"%s was asked about %s of %s {effect|effects}: %s {is|are} as the ledger says, %s without a conclusive answer",
		"%s foi consultado sobre %s de %s {efeito|efeitos}: %s {está|estão} como diz o ledger, %s sem resposta conclusiva",
	}, provider, r.Asked, r.Effects, r.Agreed, r.Unanswered)
	for _, list := range []struct {
		what    bilingual.Text
		effects []past.Compared
	}{
		{bilingual.Text{
			"%s {is|are} done in the ledger, and unknown to the provider:", "%s {está feito|estão feitos} no ledger, e o provedor não {o|os} conhece:",
		}, r.OnlyLedger},
		{bilingual.Text{
			"%s {was|were} done by the provider, and {is|are} unknown to the ledger: a replay would send {it|them} again",
			"%s {foi feito|foram feitos} pelo provedor, e o ledger não {o|os} conhece: um replay {o|os} enviaria de novo",
		}, r.OnlyProvider},
		{bilingual.Text{
			"%s {was|were} done by the provider, and {is|are} something else in the ledger:",
			"%s {foi feito|foram feitos} pelo provedor, e {é|são} outra coisa no ledger:",
		}, r.Differ},
	} {
		if len(list.effects) == 0 {
			continue
		}
		s.Line(list.what, len(list.effects))
		for _, e := range list.effects {
			s.Line(bilingual.Text{"  %s  %s", "  %s  %s"}, e.Key, s.Word(string(e.State))+" "+s.Word(string(e.Result)))
		}
	}
	if len(r.OnlyProvider)+len(r.Differ) > 0 {
		s.Line(bilingual.Text{
			"record what the provider did with: reprise ledger seed (a line with the key of each)",
			"registre o que o provedor fez com: reprise ledger seed (uma linha com a chave de cada um)",
		})
	}
}

// firstKeys shortens a list that may have all rows of a repair file. JSON has the whole list.
func firstKeys(keys []string) string {
	const mostKeys = 20
	return SomeKeys(keys[:min(len(keys), mostKeys)], int64(len(keys)))
}
