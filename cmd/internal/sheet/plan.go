package sheet

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

func (s Sheet) PreviewWarnings(p record.Preview) {
	for _, warning := range p.Warnings {
		s.Fact(bilingual.Text{"warning", "atenção"}, AsIs, warning)
	}
}

// Queued explains how a queued replay gets worked.
func (s Sheet) Queued(r record.Replay) {
	if r.State == record.Done || r.State == record.Cancelled {
		s.Line(bilingual.Text{
			"%s is %s, so nothing was queued; for a new replay give another --id",
			"%s está %s, por isso nada foi posto na fila; para um novo replay dê outro --id",
		}, r.ID, r.State)
		return
	}
	s.PrintThrottle(r.Throttle)
	if r.State == record.Partial || r.State == record.Failed || r.State == record.Paused {
		s.Line(bilingual.Text{
			"%s is %s, so nothing was queued; to go on with it: reprise replay resume %s",
			"%s está %s, por isso nada foi posto na fila; para continuá-lo: reprise replay resume %s",
		}, r.ID, r.State, r.ID)
		return
	}
	if !r.Abilities().RunsAnywhere {
		s.Line(bilingual.Text{
			`%s is %s; a runner with its file takes it up, or repeat the "reprise repair" that has made its plan`,
			`%s está %s; um executor com o arquivo dele o assume, ou repita o "reprise repair" que fez o plano`,
		}, r.ID, r.State)
		return
	}
	s.Line(bilingual.Text{
		"%s is %s; a runner or the next pass takes it up, or work it here: reprise replay run %s",
		"%s está %s; um executor ou a próxima passada o assume, ou execute-o aqui: reprise replay run %s",
	}, r.ID, r.State, r.ID)
}

// QueuedElsewhere explains which hosts work a simulation whose handler runners do not accept from a replay.
func (s Sheet) QueuedElsewhere(r record.Replay, with string) {
	s.Line(bilingual.Text{
		"%s is %s; runners take no command and no table from a replay, so work it here: reprise --config %s replay run %s",
		"%s está %s; executores não aceitam comando nem tabela de um replay, então execute-o aqui: reprise --config %s replay run %s",
	}, r.ID, r.State, with, r.ID)
}

// Planned prints the sheet of an approval, and then its details. limit is the label of its limit.
func (s Sheet) Planned(p record.ApprovalPreview, limit bilingual.Text) {
	table, parts := s.ApprovalSheet(p, p.Limits)
	s.PrintSumTable(table)
	for _, part := range parts {
		label := part.Label
		for _, line := range part.Lines {
			s.Fact(label, AsIs, line)
			label = bilingual.Text{}
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(p.Effects)) {
		if counted := p.Effects[kind]; s.Shows(counted.Applied) && s.Shows(counted.Registered) {
			s.Fact(bilingual.Text{"done", "feitos"}, bilingual.Text{"%s: %s {is|are} already done", "%s: %s já {está feito|estão feitos}"},
				kind, counted.Registered)
		}
	}
	sends := p.Sends
	if len(sends) > 0 && !s.IsVerbose {
		oldest := slices.MaxFunc(sends, func(a, b record.KindToSend) int { return cmp.Compare(a.Age, b.Age) })
		sends = []record.KindToSend{oldest}
	}
	for _, k := range sends {
		s.Fact(text.LabelOldest, text.OldestOfKind, k.Kind, k.Oldest, s.AgeInWords(k.Age))
	}
	if keys := p.LeftOut.Orders; len(keys) > 0 {
		s.Fact(text.LabelLeftOut, text.LeftOutOrders, firstKeys(keys))
	}
	if kinds := p.LeftOut.Kinds; len(kinds) > 0 {
		s.Fact(text.LabelLeftOut, text.LeftOutKinds, strings.Join(kinds, ", "))
	}
	var toSend int64
	for _, k := range p.Sends {
		toSend += k.Effects
	}
	if isLimited := p.Limits.Effects > 0 && p.Limits.Effects < toSend; isLimited || s.IsVerbose {
		s.Fact(limit, AsIs, s.Limit(p.Limits, p.Simulation))
	}
	if p.Totals.Told > 0 {
		s.Fact(text.LabelTold, text.ApproveTold, p.Totals.Told, p.Totals.Corrected)
		s.ToldSums(p.Totals.Shape.Measure, p.Told)
	}
	if p.Hours != "" {
		s.Fact(bilingual.Text{"sending", "envio"}, bilingual.Text{
			"only %s; outside these hours effects wait", "só %s; fora desse horário os efeitos esperam",
		}, p.Hours)
	}
	if p.Simulation.Summary != nil {
		s.Undone(*p.Simulation.Summary)
	}
	for _, d := range p.Drift {
		s.Fact(bilingual.Text{"drift", "mudou"}, AsIs, d)
	}
}

// PrintLimit prints a replay's limit of effects and, if that has stopped it, the ways on. planned is the number of
// effects in its approval, or 0 if that is not known.
func (s Sheet) PrintLimit(r record.Replay, planned int64) {
	if r.Limits.Effects == 0 {
		return
	}
	s.Fact(text.LabelLimit, AsIs, s.N(text.LimitEffects, r.Limits.Effects))
	if r.State == record.Partial && r.Summary != nil && !r.Closed() && hasRest(*r.Summary) {
		if sent := r.Summary.AllEffects().Applied; planned > sent {
			s.Under(bilingual.Text{"the canary has sent %s of the %s in its plan", "o canário enviou %s dos %s do plano"}, sent, planned)
		}
		s.Under(bilingual.Text{"send the rest: %s", "enviar o resto: %s"}, "reprise replay resume "+r.ID+" --limit-effects 0")
		s.Under(bilingual.Text{"or end it: %s", "ou encerrar: %s"}, "reprise replay cancel "+r.ID)
	}
}

// hasRest reports whether a higher limit may send more. Effects that waited for a decision and then met the limit only
// count as pending.
func hasRest(sum record.Summary) bool {
	for _, e := range sum.Effects {
		if e.Pending > e.Barred {
			return true
		}
	}
	return slices.ContainsFunc(sum.Missing, message.Message.IsLimit)
}

// Unsent says what a cancellation or a revert makes of the effects that an apply has not sent.
func (s Sheet) Unsent(id string, n query.Unsent) {
	label := bilingual.Text{"unsent", "retirados"}
	if s.Shows(n.Withdrawn) {
		s.Fact(label, bilingual.Text{
			"%s waiting {effect is|effects are} withdrawn, and the apply begins no others",
			"%s {efeito em espera é retirado|efeitos em espera são retirados}, e a aplicação não começa outros",
		}, n.Withdrawn)
	} else {
		s.Fact(label, bilingual.Text{"the apply begins no more effects", "a aplicação não começa mais efeitos"})
	}
	if n.ToReview > 0 {
		s.Under(bilingual.Text{
			"%s may have left, and {goes|go} to review: reprise review list --replay %s",
			"%s {pode ter saído, e vai|podem ter saído, e vão} para a revisão: reprise review list --replay %s",
		}, n.ToReview, id)
	}
	if n.InFlight > 0 {
		s.Under(bilingual.Text{"%s {call in flight finishes|calls in flight finish}", "%s {chamada em curso termina|chamadas em curso terminam}"}, n.InFlight)
	}
}

// PrintThrottle prints a throttle, if there is one.
func (s Sheet) PrintThrottle(t record.Throttle) {
	if t != (record.Throttle{}) {
		s.Fact(text.LabelThrottle, AsIs, s.Throttle(t))
	}
}
