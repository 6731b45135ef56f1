package show

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/handler"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

var labelReads = bilingual.Text{"reads", "leituras"}

// showReads prints what the reads have made of the plan's rows, and what they will still cost.
func (p *Plan) showReads(ctx context.Context) (err error) {
	run := p.Printer
	tally := p.Tally
	switch {
	case len(run.File.Reads) == 0 || run.IsUndo:
		return nil
	case p.List != rowstore.Rows:
		tally, err = counts.Count(ctx, run.Planner, rowstore.Rows, counts.Counting{})
		if err != nil {
			return err
		}
	}
	reads := tally.Reads
	run.Report.Reads = &reads
	said := p.Session.Out.Say(bilingual.Text{
		"about %s more {request|requests} before the rows leave, and up to %s for the proof",
		"cerca de %s {chamada|chamadas} a mais antes de as linhas saírem, e até %s para a prova",
	}, reads.RequestsToSend, reads.RequestsToProve)
	if rate := run.File.Reads[0].Provider.Rate; rate > 0 {
		seconds := float64(reads.RequestsToSend+reads.RequestsToProve) / rate
		said += p.Session.Out.Say(bilingual.Text{"; %s at their rate", "; %s no ritmo delas"}, time.Duration(seconds+1)*time.Second)
	}
	p.Session.Out.Fact(labelReads, sheet.AsIs, said)
	run.showSkipped(reads)
	if reads.Unread.Count > 0 {
		p.Session.Warn(bilingual.Text{
			"a read could not tell what %s {row needs|rows need}, so this plan lacks {it|them}: %s. For %s, %s",
			"uma leitura não pôde dizer de que %s {linha precisa|linhas precisam}, e este plano não {a|as} tem: %s. Para %s, %s",
		}, reads.Unread.Count, SomeKeys(reads.Unread), reads.Unread.First[0], reads.FirstFailure.Err())
	}
	return nil
}

func (r *Printer) showSkipped(reads counts.ReadCount) {
	out := r.Session.Out
	var said []string
	for _, reason := range slices.Sorted(maps.Keys(reads.Skipped)) {
		shown := cmp.Or(text.Truncate(reason, widestStatement), out.S(bilingual.Text{"by a read", "por uma leitura"}))
		said = append(said, out.Say(bilingual.Text{"%s {row|rows}: %s", "%s {linha|linhas}: %s"}, reads.Skipped[reason], shown))
	}
	if len(said) > 0 {
		out.Fact(bilingual.Text{"skipped", "puladas"}, sheet.AsIs, strings.Join(said, "; "))
	}
}

// showProofOfReads prints how many repaired rows the provider confirms. It counts apart those that have left the query,
// because the provider was not asked about them.
func (r *Printer) showProofOfReads(survey *proof.Survey) {
	r.showSkipped(survey.Reads)
	var said []string
	for _, part := range []struct {
		rows int64
		what bilingual.Text
	}{
		{survey.Reads.Confirmed, bilingual.Text{"the provider confirms %s", "o provedor confirma %s"}},
		{survey.StillFound, bilingual.Text{"still found: %s", "ainda encontradas: %s"}},
		{survey.Reads.NotAsked, bilingual.Text{"%s {has|have} left the query", "%s {saiu|saíram} da consulta"}},
	} {
		if part.rows > 0 {
			said = append(said, r.Session.Out.Say(part.what, part.rows))
		}
	}
	if said != nil {
		r.Session.Out.Fact(labelReads, bilingual.Text{"of the repaired rows, %s", "das linhas reparadas, %s"}, strings.Join(said, "; "))
	}
}

// PrintUndecided prints what helps to decide about a list's uncertain steps: the statuses that nobody has listed, and
// the provider's word.
func (r *Printer) PrintUndecided(ctx context.Context, h *handler.Handler, tally *counts.Tally) error {
	for _, count := range tally.Steps {
		if unlisted := tally.Unlisted[count.Step]; unlisted != nil {
			r.Session.Warn(bilingual.Text{"%s: %s", "%s: %s"}, r.titleOf(count.Step), unlisted)
		}
	}
	uncertain := tally.Uncertain.All
	if uncertain.Count == 0 || len(r.File.Reads) == 0 || h.Asker.Check() != nil {
		return nil //nolint:nilerr // Without the secret there is nothing to show.
	}
	readings, err := h.ReadToday(ctx, r.Session.Pool, uncertain.First...)
	r.Report.Readings = append(r.Report.Readings, readings...)
	Readings(r.Session.Out, readings)
	r.Session.Out.Hint(r.Session.Out.S(bilingual.Text{"To ask again:", "Para consultar de novo:"}),
		r.WithFile("review show "+console.ShellWord(uncertain.First[0])))
	return err
}

// Readings prints what the reads say of some rows today.
func Readings(out sheet.Sheet, readings []handler.TodaysReading) {
	label := bilingual.Text{"reading", "leitura"}
	for _, reading := range readings {
		switch {
		case reading.Failure != nil:
			out.Fact(label, bilingual.Text{"row %s has no answer today: %s", "a linha %s não tem resposta hoje: %s"},
				reading.Row, reading.Failure.Err())
		case reading.IsSkipped:
			out.Fact(label, bilingual.Text{"row %s would be skipped today: %s", "a linha %s seria pulada hoje: %s"},
				reading.Row, cmp.Or(reading.Reason, out.S(bilingual.Text{"the read gives nothing", "a leitura não dá nada"})))
		default:
			out.Fact(label, bilingual.Text{
				"row %s is still found today, with %s; it was planned with %s",
				"a linha %s ainda é encontrada hoje, com %s; foi planejada com %s",
			}, reading.Row, text.Truncate(string(reading.Today), widestRequest),
				text.Truncate(string(reading.Planned), widestRequest))
		}
	}
}
