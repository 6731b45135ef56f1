package sheet

import (
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// Failures lists events that could not be processed.
func (s Sheet) Failures(list []record.Failure) error {
	rows := make([][]any, len(list))
	for i, f := range list {
		rows[i] = []any{Digits(f.Position), f.EventID, f.OrderID, f.Reason}
	}
	return s.Table([]bilingual.Text{
		text.ColPosition, text.ColEvent, text.ColOrder,
		{"COULD NOT BE PROCESSED BECAUSE", "NÃO PÔDE SER PROCESSADO PORQUE"},
	}, rows)
}

// Differences prints the differences between two configurations.
func (s Sheet) Differences(label bilingual.Text, moved []record.Difference) {
	for _, m := range query.OtherValues(moved) {
		s.Fact(label, AsIs, m)
	}
}

// Account prints the results of a replay's events.
func (s Sheet) Account(r record.Replay, sum record.Summary) {
	s.Counters(r, sum.Counters)
	if len(r.LeftOut) > 0 {
		s.Fact(text.LabelLeftOut, text.LeftOutCounted, firstKeys(r.LeftOut))
	}
	s.unmet(sum.Unmet)
	if !r.EffectsOnly() && !s.IsVerbose {
		s.changedRows(r, sum)
	} else if !r.EffectsOnly() {
		s.Fact(bilingual.Text{"orders", "pedidos"}, bilingual.Text{
			"%s in the diff, %s changed or new", "%s nas diferenças, %s com mudança ou sem linha antes",
		}, sum.Orders, sum.Changed)
	}
	if sum.Late > 0 {
		s.Fact(bilingual.Text{"late", "tardios"}, bilingual.Text{
			"%s {event|events} became visible behind a checkpoint and {was|were} processed",
			"%s {evento apareceu|eventos apareceram} atrás de um checkpoint e {foi processado|foram processados}",
		}, sum.Late)
	}
	if s.IsVerbose && sum.Elapsed > 0 {
		s.Fact(bilingual.Text{"took", "durou"}, bilingual.Text{"%s (%s events/s)", "%s (%s eventos/s)"}, sum.Elapsed,
			int64(float64(sum.Read)/sum.Elapsed.Seconds()))
	}
	s.Undone(sum)
}

func (s Sheet) changedRows(r record.Replay, sum record.Summary) {
	said := bilingual.Text{"%s {order has|orders have} changed", "%s {pedido mudou|pedidos mudaram}"}
	if r.Mode == record.Simulate {
		said = bilingual.Text{"%s {order|orders} would change", "%s {pedido mudaria|pedidos mudariam}"}
	}
	if sum.Changed > 0 {
		s.Fact(labelState, bilingual.Text{"%s: %s", "%s: %s"}, s.Say(said, sum.Changed), "reprise replay diff "+r.ID)
	}
}

var labelState = bilingual.Text{"state", "estado"}

// unmet says what became of the approved effects that an apply has not met.
func (s Sheet) unmet(unmet record.Unmet) {
	terms := s.joinCounts([]Count{
		CountOf(unmet.Owed, "%s unsent", "%s sem envio"),
		CountOf(unmet.SentBefore, "%s in the ledger from before", "%s no registro desde antes"),
		CountOf(unmet.Erased, "%s erased", "%s {apagado|apagados}"),
		CountOf(unmet.Superseded, "%s superseded", "%s {superado|superados}"),
		CountOf(unmet.Discarded, "%s discarded", "%s {descartado|descartados}"),
	}, " + ")
	if terms != "" && unmet != (record.Unmet{}) {
		s.Fact(bilingual.Text{"approved", "aprovados"}, bilingual.Text{
			"beside those, the plan had %s", "além desses, o plano tinha %s",
		}, terms)
	}
}

// Undone prints what a replay could not do.
func (s Sheet) Undone(sum record.Summary) {
	if sum.GapCount > 0 {
		s.Fact(bilingual.Text{"gaps", "lacunas"}, bilingual.Text{
			"%s {position is|positions are} not in the archive: %s", "%s {posição não está|posições não estão} no arquivo: %s",
		}, sum.GapCount, gapText(sum.Gaps, sum.GapCount))
	}
	if sum.GapsFrom != nil {
		s.Fact(text.LabelPositions, text.AccountGapsFrom, Digits(*sum.GapsFrom))
	}
	for _, m := range message.WithoutImplied(sum.Missing) {
		s.Fact(bilingual.Text{"missing", "falta"}, AsIs, m)
	}
}

// Counters prints what became of the events and effects of a replay.
func (s Sheet) Counters(r record.Replay, c record.Counters) {
	writesState := r.Mode != record.Simulate && !r.EffectsOnly()
	read, fates := facts.OfReplayEvents(r, c, writesState)
	if isPlain := read == 0 || (!writesState && read == c.Written+c.Unchanged); isPlain && !s.IsVerbose {
		s.Fact(text.LabelEvents, bilingual.Text{"%s read", "%s {lido|lidos}"}, read)
	} else {
		s.Fact(text.LabelEvents, bilingual.Text{"%s read = %s", "%s {lido|lidos} = %s"}, read, s.addends(inSentences(fates)))
	}
	if c.OtherMode > 0 {
		s.Fact(bilingual.Text{"cents", "centavos"}, bilingual.Text{
			"%s {event gives|events give} another value in the other arithmetic (IEEE against exact)",
			"%s {evento dá|eventos dão} outro valor na outra aritmética (IEEE contra exata)",
		}, c.OtherMode)
	}
	for _, kind := range Kinds(c) {
		e := c.Effects[kind]
		if outcomes := s.effectOutcomes(r, e); outcomes != "" {
			s.Fact(bilingual.Text{"effects", "efeitos"}, bilingual.Text{"%s: %s", "%s: %s"}, kind, outcomes)
		}
		if e.Unsure > 0 {
			s.Under(bilingual.Text{
				"%s may have been sent with another value", "%s {pode ter sido enviado|podem ter sido enviados} com outro valor",
			}, e.Unsure)
		}
		s.unknownContent(e.Unknown)
	}
	s.counterWarnings(c)
}

func (s Sheet) counterWarnings(c record.Counters) {
	for _, warning := range c.OrderWarnings() {
		s.Fact(bilingual.Text{"warning", "aviso"}, AsIs, warning)
	}
	for _, kind := range slices.Sorted(maps.Keys(c.Orphans)) {
		s.Fact(bilingual.Text{"warning", "aviso"}, AsIs, message.Orphans(kind, c.Orphans[kind]))
	}
}

func (s Sheet) unknownContent(n int64) {
	if n > 0 {
		s.Under(bilingual.Text{
			"sent with unknown content, so neither compared nor corrected: %s",
			"enviados com conteúdo desconhecido, e por isso nem comparados nem corrigidos: %s",
		}, n)
	}
}

// Scope describes the events of a replay. Under --verbose its window is also given in UTC.
func (s Sheet) Scope(scope record.Scope) string {
	conditions := facts.OfScope(scope, s.Voice())
	if s.IsVerbose && scope.From != nil && scope.To != nil {
		conditions[0] += s.Say(bilingual.Text{" (UTC %s to %s)", " (UTC %s a %s)"}, scope.From.UTC().Format(time.RFC3339),
			scope.To.UTC().Format(time.RFC3339))
	}
	return text.CleanLine(strings.Join(conditions, "; "))
}

// Done prints in one line what an apply has written and sent. It reports false, and prints nothing, if that would not
// be the whole result.
func (s Sheet) Done(apply record.Replay) bool {
	sum := apply.Summary
	all := sum.AllEffects()
	isPlain := all == record.EffectCounters{Applied: all.Applied, Registered: all.Registered, Differs: all.Differs}
	if !isPlain || sum.Unmet != (record.Unmet{}) || sum.Late+sum.OtherMode > 0 || len(apply.LeftOut) > 0 {
		return false
	}
	var said []string
	if sum.Changed > 0 {
		said = append(said, s.Say(bilingual.Text{"%s {order has|orders have} changed", "%s {pedido mudou|pedidos mudaram}"}, sum.Changed))
	}
	for _, kind := range Kinds(sum.Counters) {
		if applied := sum.Effects[kind].Applied; applied > 0 {
			said = append(said, kind+": "+s.effectOutcomes(apply, record.EffectCounters{Applied: applied}))
		}
	}
	if len(said) > 0 {
		s.Fact(bilingual.Text{"done", "feito"}, AsIs, strings.Join(said, "; "))
		s.counterWarnings(sum.Counters)
	}
	return len(said) > 0
}

// Remedies prints what the status advises for an apply that has ended early. A canary has its ways beside its limit.
func (s Sheet) Remedies(r record.Replay) {
	isCanary := slices.ContainsFunc(r.Lacks(), message.Message.IsLimit)
	if r.Mode != record.Apply || r.State == record.Cancelled || isCanary {
		return
	}
	for _, finding := range status.OfReplay(r, query.Undecided{}) {
		s.facts(bilingual.Text{"next", "a seguir"}, finding.Details)
	}
}
