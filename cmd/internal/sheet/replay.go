package sheet

import (
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/tui/text"
)

// Failures lists events that could not be processed.
func (s Sheet) Failures(list []replay.Failure) error {
	rows := make([][]any, len(list))
	for i, f := range list {
		rows[i] = []any{Digits(f.Position), f.EventID, f.OrderID, f.Reason}
	}
	return s.Table([]text.Text{
		text.ColPosition, text.ColEvent, text.ColOrder,
		{"COULD NOT BE PROCESSED BECAUSE", "NÃO PÔDE SER PROCESSADO PORQUE"},
	}, rows)
}

// Differences prints the differences between two configurations.
func (s Sheet) Differences(label text.Text, moved []replay.Difference) {
	for _, m := range query.OtherValues(moved) {
		s.Fact(label, AsIs, m)
	}
}

// Account prints the results of a replay's events.
func (s Sheet) Account(r replay.Replay, sum replay.Summary) {
	s.Counters(r, sum.Counters)
	if len(r.LeftOut) > 0 {
		s.Fact(text.LabelLeftOut, text.LeftOutCounted, strings.Join(r.LeftOut, ", "))
	}
	s.unmet(sum.Unmet)
	if !r.EffectsOnly() {
		s.Fact(text.Text{"orders", "pedidos"}, text.Text{
			"%s in the diff, %s with another value", "%s nas diferenças, %s com outro valor",
		}, sum.Orders, sum.Changed)
	}
	if sum.Late > 0 {
		s.Fact(text.Text{"late", "tardios"}, text.Text{
			"%s {event|events} became visible behind a checkpoint and {was|were} processed",
			"%s {evento apareceu|eventos apareceram} atrás de um checkpoint e {foi processado|foram processados}",
		}, sum.Late)
	}
	if sum.Elapsed >= time.Minute || (s.IsVerbose && sum.Elapsed > 0) {
		s.Fact(text.Text{"took", "durou"}, text.Text{"%s (%s events/s)", "%s (%s eventos/s)"}, sum.Elapsed,
			int64(float64(sum.Read)/sum.Elapsed.Seconds()))
	}
	s.Undone(sum)
}

// unmet says what became of the approved effects that an apply has not met.
func (s Sheet) unmet(unmet replay.Unmet) {
	terms := s.term(unmet.Owed, text.Text{"%s unsent", "%s sem envio"}) +
		s.term(unmet.SentBefore, text.Text{"%s in the ledger from before", "%s no registro desde antes"}) +
		s.term(unmet.Erased, text.Text{"%s erased", "%s {apagado|apagados}"}) +
		s.term(unmet.Superseded, text.Text{"%s superseded", "%s {superado|superados}"}) +
		s.term(unmet.Discarded, text.Text{"%s discarded", "%s {descartado|descartados}"})
	if terms != "" {
		s.Fact(text.Text{"approved", "aprovados"}, text.Text{
			"beside those, the plan had %s", "além desses, o plano tinha %s",
		}, strings.TrimPrefix(terms, " + "))
	}
}

// Undone prints what a replay could not do.
func (s Sheet) Undone(sum replay.Summary) {
	if sum.GapCount > 0 {
		s.Fact(text.Text{"gaps", "lacunas"}, text.Text{
			"%s {position is|positions are} not in the archive: %s", "%s {posição não está|posições não estão} no arquivo: %s",
		}, sum.GapCount, gapText(sum.Gaps, sum.GapCount))
	}
	if sum.GapsFrom != nil {
		s.Fact(text.LabelPositions, text.AccountGapsFrom, Digits(*sum.GapsFrom))
	}
	for _, m := range sum.Missing {
		s.Fact(text.Text{"missing", "falta"}, AsIs, m)
	}
}

func (s Sheet) Counters(r replay.Replay, c replay.Counters) {
	// Events count as unchanged if their handler has no state.
	fates := []namedCount{{c.Written + c.Unchanged, text.Text{"%s projected", "%s {projetado|projetados}"}}}
	if r.Mode != replay.Simulate && !r.EffectsOnly() {
		// While the state is written, no partition has counted its events as read.
		c.Read = max(c.Read, c.Written+c.Unchanged+c.Newer+c.Passed+c.Poison)
		fates = []namedCount{
			{c.Written, text.Text{"%s written", "%s {gravado|gravados}"}},
			{c.Unchanged, text.Text{"%s already correct", "%s já {correto|corretos}"}},
			{c.Newer, text.Text{"%s with a newer version kept", "%s com versão mais nova mantida"}},
		}
	}
	fates = append(fates, namedCount{c.Passed, text.Text{"%s of other types", "%s de outros tipos"}},
		namedCount{c.Poison, text.Text{"%s poison", "%s com falha"}})
	s.Fact(text.LabelEvents, text.Text{"%s read = %s", "%s {lido|lidos} = %s"}, c.Read, s.addends(fates))
	if c.OtherMode > 0 {
		s.Fact(text.Text{"cents", "centavos"}, text.Text{
			"%s {event gives|events give} another value in the other arithmetic (IEEE against exact)",
			"%s {evento dá|eventos dão} outro valor na outra aritmética (IEEE contra exata)",
		}, c.OtherMode)
	}
	applied := text.Text{"%s applied", "%s {aplicado|aplicados}"}
	if r.Mode == replay.Simulate {
		applied = text.Text{"%s would be applied", "%s {seria aplicado|seriam aplicados}"}
	}
	for _, kind := range Kinds(c) {
		e := c.Effects[kind]
		parts := []string{s.Say(applied, e.Applied)}
		for _, p := range []namedCount{
			{e.Registered, text.Text{"%s already done", "%s já {feito|feitos}"}},
			{e.Uncertain, text.Text{"%s uncertain", "%s {incerto|incertos}"}},
			{e.TooOld, text.Text{"%s too old", "%s {antigo|antigos} demais"}},
			{e.Refused - e.TooOld, text.Text{"%s refused by the provider", "%s {recusado|recusados} pelo provedor"}},
			{e.Suppressed, text.Text{"%s suppressed", "%s {suprimido|suprimidos}"}},
			{e.Superseded, text.Text{"%s not wanted after a newer version", "%s {dispensado|dispensados} por versão mais nova"}},
			{e.Waiting, text.Text{"%s waiting", "%s em espera"}},
			{e.Pending - e.Held - e.Waiting, text.Text{"%s pending", "%s {pendente|pendentes}"}},
			{e.Held, text.Text{"%s held", "%s {retido|retidos}"}},
		} {
			if p.count > 0 {
				parts = append(parts, s.Say(p.said, p.count))
			}
		}
		s.Fact(text.Text{"effects", "efeitos"}, text.Text{"%s: %s", "%s: %s"}, kind, strings.Join(parts, ", "))
		if e.Differs > 0 {
			s.Under(text.Text{"%s of them {was|were} sent with another value", "%s deles {foi enviado|foram enviados} com outro valor"},
				e.Differs)
		}
		if e.Unsure > 0 {
			s.Under(text.Text{
				"%s may have been sent with another value", "%s {pode ter sido enviado|podem ter sido enviados} com outro valor",
			}, e.Unsure)
		}
		s.unknownContent(e.Unknown)
	}
	for _, warning := range c.OrderWarnings() {
		s.Fact(text.Text{"warning", "aviso"}, AsIs, warning)
	}
	for _, kind := range slices.Sorted(maps.Keys(c.Orphans)) {
		s.Fact(text.Text{"warning", "aviso"}, AsIs, message.Orphans(kind, c.Orphans[kind]))
	}
}

func (s Sheet) unknownContent(n int64) {
	if n > 0 {
		s.Under(text.Text{
			"sent with unknown content, so neither compared nor corrected: %s",
			"enviados com conteúdo desconhecido, e por isso nem comparados nem corrigidos: %s",
		}, n)
	}
}

func (s Sheet) Scope(scope replay.Scope) string {
	var parts []string
	if scope.From != nil {
		at := s
		if zone, err := time.LoadLocation(scope.Zone); err == nil && scope.Zone != "" {
			at = s.In(zone)
		}
		window := at.Say(text.Text{"%s to %s", "%s a %s"}, scope.From, scope.To)
		if !strings.HasSuffix(window, " UTC") {
			window += at.Say(text.Text{" (UTC %s to %s)", " (UTC %s a %s)"}, scope.From.UTC().Format(time.RFC3339),
				scope.To.UTC().Format(time.RFC3339))
		}
		parts = append(parts, window)
	}
	if scope.FirstPos != nil && !scope.IsOfRepairFile() {
		parts = append(parts, s.Say(text.Text{"positions %s to %s", "posições %s a %s"}, Digits(*scope.FirstPos),
			Digits(*scope.LastPos)))
	}
	if len(scope.Types) > 0 {
		parts = append(parts, s.Say(text.Text{"types %s", "tipos %s"}, strings.Join(scope.Types, ", ")))
	}
	if len(scope.Orders) > 0 {
		const mostOrders = 50
		orders := strings.Join(scope.Orders[:min(len(scope.Orders), mostOrders)], ", ")
		if more := len(scope.Orders) - mostOrders; more > 0 {
			orders += " " + s.Say(text.StatusMore, more)
		}
		parts = append(parts, s.Say(text.Text{"orders %s", "pedidos %s"}, orders))
	}
	return strings.Join(parts, "; ")
}
