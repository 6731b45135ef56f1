package cmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/remedy"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/tui/screen"
	"reprise.dev/reprise/tui/text"
)

func newReplayShow(a *app) *cobra.Command {
	var failures int
	c := &cobra.Command{
		Use: "show ID", Short: "Show one replay: scope, progress, results, failures",
		Example: "  reprise replay show fix-14", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			st, err := a.store(cmd.Context())
			if err != nil {
				return err
			}
			p, err := st.Progress(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			list, err := st.Failures(cmd.Context(), args[0], nil, failures)
			if err != nil {
				return err
			}
			does := replay.ActivityOf(p.Replay, p.Signs())
			if a.json {
				when, err := st.Timeline(cmd.Context(), p.Replay)
				if err != nil {
					return err
				}
				return printJSON(cmd.OutOrStdout(), struct {
					replay.Progress
					Does     replay.Activity // whether it makes progress
					Failures []replay.Failure
					Timeline change.Timeline `json:",omitzero"`
					Ways     remedy.Ways     `json:",omitempty"`
				}{p, does, list, when, remedy.ForVerdict(*cmp.Or(p.Replay.Verdict, &replay.Verdict{}))})
			}
			out := a.sheet()
			if p.Replay.Summary == nil {
				fmt.Fprintln(out.w, printable(a.sheet().progressLine(p)))
			}
			if err := a.printReplay(cmd.Context(), p.Replay, does); err != nil {
				return err
			}
			out.indent = "  "
			out.differences(text.Text{"differs", "difere"}, st.Differences(p.Replay))
			for _, h := range p.Hosts {
				if moved := p.Replay.Meaning.Differences(h.Meanings[p.Replay.Handler]); len(moved) > 0 &&
					p.Replay.FinishedAt == nil {
					out.fact(text.Text{"not by", "não por"}, text.Text{
						"%s, %s, process %s: it has another configuration",
						"%s, %s, processo %s: tem outra configuração",
					}, h.Machine, h.Role, digits(h.PID))
					out.differences(text.Text{}, moved)
				}
			}
			if p.Replay.Summary == nil {
				out.counters(p.Replay, p.Total)
			}
			if len(list) == 0 {
				return nil
			}
			if err := a.sheet().failures(list); err != nil {
				return err
			}
			return a.printCount(cmd, len(list), failures,
				func(ctx context.Context) (query.Count, error) { return st.FailureCount(ctx, args[0]) })
		},
	}
	c.Flags().IntVar(&failures, "failures", 100, "maximum `number` of failed events to list")
	return c
}

// failures lists events that could not be processed.
func (s sheet) failures(list []replay.Failure) error {
	rows := make([][]any, len(list))
	for i, f := range list {
		rows[i] = []any{digits(f.Position), f.EventID, f.OrderID, f.Reason}
	}
	return s.table([]text.Text{
		text.ColPosition, text.ColEvent, text.ColOrder,
		{"COULD NOT BE PROCESSED BECAUSE", "NÃO PÔDE SER PROCESSADO PORQUE"},
	}, rows)
}

// differences prints the differences between two configurations.
func (s sheet) differences(label text.Text, moved []replay.Difference) {
	for _, m := range query.OtherValues(moved) {
		s.fact(label, asIs, m)
	}
}

// printReplay prints a replay with its summary.
func (a *app) printReplay(ctx context.Context, r replay.Replay, does replay.Activity) error {
	if a.json {
		return printJSON(a.stdout, r)
	}
	out := a.sheet()
	head := out.say(text.Text{"%s: %s, %s", "%s: %s, %s"}, r.ID, r.Mode, does)
	if r.Simulation != "" {
		head += out.say(text.Text{", from simulation %s", ", da simulação %s"}, r.Simulation)
	}
	head += out.say(text.Text{"; requested by %s", "; solicitado por %s"}, r.RequestedBy)
	if r.ApprovedBy != "" {
		head += out.say(text.Text{", approved by %s", ", aprovado por %s"}, r.ApprovedBy)
	}
	fmt.Fprintln(out.w, head)
	out.indent = "  "
	if r.RevertedAt != nil {
		out.fact(text.LabelReverted, text.RevertedBy, r.RevertedAt, r.RevertedBy, r.Reverted)
	}
	if r.Reverting {
		out.under(text.RevertUnfinished, r.ID, r.ID)
	}
	out.fact(text.Text{"handler", "manipulador"}, asIs, r.Handler)
	out.fact(text.LabelScope, asIs, out.scope(r.Scope))
	out.limit(r)
	out.throttle(r.Throttle)
	if why := screen.NothingOwed(r); why != (text.Text{}) {
		out.fact(text.LabelRest, why)
	}
	if r.Holder != "" {
		out.fact(text.Text{"worked by", "com"}, text.Text{"%s since %s", "%s desde %s"}, r.Holder, r.HolderSince)
	}
	if !r.Waiting.IsZero() {
		out.fact(text.Text{"waits", "espera"}, asIs, r.Waiting)
	}
	if !r.Error.IsZero() {
		out.fact(text.Text{"error", "erro"}, asIs, r.Error)
	}
	if r.Summary != nil {
		if err := a.printSummary(ctx, out, r); err != nil {
			return err
		}
	}
	out.verdict(r.Verdict)
	return nil
}

// printSummary prints what a replay that has ended did with its events.
func (a *app) printSummary(ctx context.Context, out sheet, r replay.Replay) error {
	out.account(r, *r.Summary)
	when, err := a.opened.Timeline(ctx, r)
	if err != nil {
		return err
	}
	out.timeline(when)
	if err := a.printLag(ctx, out, r); err != nil {
		return err
	}
	kept, err := a.opened.Accepted(ctx, r.ID)
	if err == nil && !kept.IsZero() {
		out.fact(text.Text{"accepted", "aceitos"}, asIs, kept)
	}
	return err
}

// printLag explains why a simulation would do more than a check or verify finds wrong.
func (a *app) printLag(ctx context.Context, out sheet, r replay.Replay) error {
	events, err := a.opened.Unreached(ctx, r, a.config.LagOf(r.Handler))
	if events > 0 {
		out.fact(text.Text{"lag", "atraso"}, text.Text{
			"these counts include %s {event|events} that the live consumer had not reached, which is no fault yet",
			"estas contagens incluem %s {evento|eventos} a que o consumidor ao vivo não tinha chegado, " +
				"o que ainda não é falha",
		}, events)
	}
	return err
}

// account prints the results of a replay's events.
func (s sheet) account(r replay.Replay, sum replay.Summary) {
	s.counters(r, sum.Counters)
	if len(r.LeftOut) > 0 {
		s.fact(text.LabelLeftOut, text.LeftOutCounted, strings.Join(r.LeftOut, ", "))
	}
	s.unmet(sum.Unmet)
	if !r.EffectsOnly() {
		s.fact(text.Text{"orders", "pedidos"}, text.Text{
			"%s in the diff, %s with another value", "%s nas diferenças, %s com outro valor",
		}, sum.Orders, sum.Changed)
	}
	if sum.Late > 0 {
		s.fact(text.Text{"late", "tardios"}, text.Text{
			"%s {event|events} became visible behind a checkpoint and {was|were} processed",
			"%s {evento apareceu|eventos apareceram} atrás de um checkpoint e {foi processado|foram processados}",
		}, sum.Late)
	}
	if sum.Elapsed >= time.Minute || (s.isVerbose && sum.Elapsed > 0) {
		s.fact(text.Text{"took", "durou"}, text.Text{"%s (%s events/s)", "%s (%s eventos/s)"}, sum.Elapsed,
			int64(float64(sum.Read)/sum.Elapsed.Seconds()))
	}
	s.undone(sum)
}

// unmet says what became of the approved effects that an apply has not met.
func (s sheet) unmet(unmet replay.Unmet) {
	terms := s.term(unmet.Owed, text.Text{"%s unsent", "%s sem envio"}) +
		s.term(unmet.SentBefore, text.Text{"%s in the ledger from before", "%s no registro desde antes"}) +
		s.term(unmet.Erased, text.Text{"%s erased", "%s {apagado|apagados}"}) +
		s.term(unmet.Superseded, text.Text{"%s superseded", "%s {superado|superados}"}) +
		s.term(unmet.Discarded, text.Text{"%s discarded", "%s {descartado|descartados}"})
	if terms != "" {
		s.fact(text.Text{"approved", "aprovados"}, text.Text{
			"beside those, the plan had %s", "além desses, o plano tinha %s",
		}, strings.TrimPrefix(terms, " + "))
	}
}

// undone prints what a replay could not do.
func (s sheet) undone(sum replay.Summary) {
	if sum.GapCount > 0 {
		s.fact(text.Text{"gaps", "lacunas"}, text.Text{
			"%s {position is|positions are} not in the archive: %s", "%s {posição não está|posições não estão} no arquivo: %s",
		}, sum.GapCount, gapText(sum.Gaps, sum.GapCount))
	}
	if sum.GapsFrom != nil {
		s.fact(text.LabelPositions, text.AccountGapsFrom, digits(*sum.GapsFrom))
	}
	for _, m := range sum.Missing {
		s.fact(text.Text{"missing", "falta"}, asIs, m)
	}
}

func (s sheet) counters(r replay.Replay, c replay.Counters) {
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
	s.fact(text.LabelEvents, text.Text{"%s read = %s", "%s {lido|lidos} = %s"}, c.Read, s.addends(fates))
	if c.OtherMode > 0 {
		s.fact(text.Text{"cents", "centavos"}, text.Text{
			"%s {event gives|events give} another value in the other arithmetic (IEEE against exact)",
			"%s {evento dá|eventos dão} outro valor na outra aritmética (IEEE contra exata)",
		}, c.OtherMode)
	}
	applied := text.Text{"%s applied", "%s {aplicado|aplicados}"}
	if r.Mode == replay.Simulate {
		applied = text.Text{"%s would be applied", "%s {seria aplicado|seriam aplicados}"}
	}
	for _, kind := range kinds(c) {
		e := c.Effects[kind]
		parts := []string{s.say(applied, e.Applied)}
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
				parts = append(parts, s.say(p.said, p.count))
			}
		}
		s.fact(text.Text{"effects", "efeitos"}, text.Text{"%s: %s", "%s: %s"}, kind, strings.Join(parts, ", "))
		if e.Differs > 0 {
			s.under(text.Text{"%s of them {was|were} sent with another value", "%s deles {foi enviado|foram enviados} com outro valor"},
				e.Differs)
		}
		if e.Unsure > 0 {
			s.under(text.Text{
				"%s may have been sent with another value", "%s {pode ter sido enviado|podem ter sido enviados} com outro valor",
			}, e.Unsure)
		}
		s.unknownContent(e.Unknown)
	}
	for _, warning := range c.OrderWarnings() {
		s.fact(text.Text{"warning", "aviso"}, asIs, warning)
	}
	for _, kind := range slices.Sorted(maps.Keys(c.Orphans)) {
		s.fact(text.Text{"warning", "aviso"}, asIs, message.Orphans(kind, c.Orphans[kind]))
	}
}

func (s sheet) unknownContent(n int64) {
	if n > 0 {
		s.under(text.Text{
			"sent with unknown content, so neither compared nor corrected: %s",
			"enviados com conteúdo desconhecido, e por isso nem comparados nem corrigidos: %s",
		}, n)
	}
}

func kinds(c replay.Counters) []string {
	names := make([]string, 0, len(c.Effects))
	for k := range c.Effects {
		names = append(names, k)
	}
	sort.Strings(names)
	return names
}

func (s sheet) scope(scope replay.Scope) string {
	var parts []string
	if scope.From != nil {
		at := s
		if zone, err := time.LoadLocation(scope.Zone); err == nil && scope.Zone != "" {
			at = s.in(zone)
		}
		window := at.say(text.Text{"%s to %s", "%s a %s"}, scope.From, scope.To)
		if !strings.HasSuffix(window, " UTC") {
			window += at.say(text.Text{" (UTC %s to %s)", " (UTC %s a %s)"}, scope.From.UTC().Format(time.RFC3339),
				scope.To.UTC().Format(time.RFC3339))
		}
		parts = append(parts, window)
	}
	if scope.FirstPos != nil && !scope.IsOfRepairFile() {
		parts = append(parts, s.say(text.Text{"positions %s to %s", "posições %s a %s"}, digits(*scope.FirstPos),
			digits(*scope.LastPos)))
	}
	if len(scope.Types) > 0 {
		parts = append(parts, s.say(text.Text{"types %s", "tipos %s"}, strings.Join(scope.Types, ", ")))
	}
	if len(scope.Orders) > 0 {
		const mostOrders = 50
		orders := strings.Join(scope.Orders[:min(len(scope.Orders), mostOrders)], ", ")
		if more := len(scope.Orders) - mostOrders; more > 0 {
			orders += " " + s.say(text.StatusMore, more)
		}
		parts = append(parts, s.say(text.Text{"orders %s", "pedidos %s"}, orders))
	}
	return strings.Join(parts, "; ")
}

func gapText(gaps []replay.Gap, all int64) string {
	var parts []string
	var listed int64
	for _, g := range gaps {
		listed += g.Last - g.First + 1
		if g.First == g.Last {
			parts = append(parts, fmt.Sprint(g.First))
		} else {
			parts = append(parts, fmt.Sprintf("%d-%d", g.First, g.Last))
		}
	}
	if listed < all {
		parts = append(parts, "…")
	}
	return strings.Join(parts, ", ")
}
