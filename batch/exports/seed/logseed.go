package seed

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/schema/bilingual"
)

// logSeed gives the lines of one kind to the matcher, and stages what follows from its verdicts.
type logSeed struct {
	*Options
	pool   *pgxpool.Pool
	stage  *stage
	report *Report

	log Log
	// kind is as the configuration names it, and stored as keys do.
	kind, stored  string
	matched, told []string
	result        *LogReport
	lines         *logLines
	timing        matcher.Timing

	// effects has those that the handlers want, and then those that only the ledger has.
	effects  []*candidate
	byKey    map[string]*candidate
	judgment *matcher.Judgment
}

// matchLogs stages the effects that the logs show as sent, and those that they leave in doubt.
func (o *Options) matchLogs(ctx context.Context, pool *pgxpool.Pool, s *stage, report *Report) error {
	for _, kind := range slices.Sorted(maps.Keys(s.logs)) {
		m := logSeed{
			Options: o, pool: pool, stage: s, report: report, log: o.Logs[kind], kind: kind, lines: s.logs[kind],
			stored: record.StoredKind(o.Rules, kind), result: report.Logs[kind], byKey: map[string]*candidate{},
		}
		m.matched, m.told = m.log.members()
		m.timing = matcher.Timing{
			Within:       cmp.Or(m.log.Within, DefaultWithin),
			HasOnlyDates: m.lines.areAllSent(func(line *matcher.Line) bool { return line.IsWholeDay }),
		}
		m.result.LastLine = m.lines.Span().Until.Time()
		for _, step := range []func(context.Context) error{
			m.readWanted, m.readEntries, m.findKeyed, m.judge, m.explainSkipped, m.stageMatches, m.conclude,
		} {
			if err := step(ctx); err != nil {
				return bilingual.Errorf("the log of %s: %w", "o log de %s: %w", kind, err)
			}
		}
	}
	return nil
}

func (m *logSeed) judge(ctx context.Context) error {
	layout := m.lines.layout
	layout.Timing = m.timing
	layout.Ignored = m.lines.Harmless(slices.Concat(m.Meanings.Sent, m.log.Sent))
	// A status that all lines share counts as sent, and the report names it as unclear.
	layout.TakesUnfinished = len(m.report.Unclear) > 0 &&
		m.lines.areAllSent(func(line *matcher.Line) bool { return line.Step == outcome.Unfinished })
	columns := m.log.columns(m.kind)
	layout.HasNoAmounts = slices.ContainsFunc(slices.Concat(m.matched, m.told, columns.Match, columns.Told),
		matcher.NamesAmount)
	if m.RequestToSend != nil {
		layout.RequestOf = func(e *matcher.Effect) []byte { return m.RequestToSend(ctx, e.Key, e.Content) }
	}
	effects := make([]*matcher.Effect, len(m.effects))
	for i, c := range m.effects {
		effects[i] = &c.Effect
	}
	m.judgment = matcher.Judge(&m.lines.List, layout, effects)
	return ctx.Err()
}

// conclude refuses a log that seems to be about something else, and otherwise stages what it leaves to a reviewer.
func (m *logSeed) conclude(ctx context.Context) error {
	m.giveAccount()
	account := m.result.Account
	var shifted int64
	var wasReopened bool
	for _, c := range m.effects {
		wasReopened = wasReopened || c.Entry.WasReopened()
		if c.Message != nil && m.timing.SpanOf(c.Event).Has(c.Message.At) {
			m.report.hasLineInTime = true
		}
		if c.Cause == matcher.OtherTime {
			shifted++
		}
	}
	hasAssumedZone := slices.ContainsFunc(m.lines.Lines, func(line *matcher.Line) bool { return line.HasAssumedZone })
	if hasAssumedZone && shifted > 0 && shifted >= account.Matched {
		return bilingual.Errorf("its times have no zone, and most do not fit as UTC: name the zone with %s",
			"os horários não têm fuso, e a maioria não serve como UTC: informe o fuso com %s",
			cmp.Or(m.ZoneFlag, "--zone")).Because(record.ErrUsage)
	}
	resembles, err := m.stageFailures(ctx)
	if err != nil {
		return err
	}
	// A list of failures shows nothing about the effects that it lacks.
	lacksNothing := m.Scope == nil || account.WithoutMessage == 0
	tellsOfLedger := lacksNothing && (resembles || (wasReopened && account.Failed > 0))
	m.stage.tellsOfLedger = m.stage.tellsOfLedger || tellsOfLedger
	hasOnlyFailures := m.Scope != nil && lacksNothing && account.Failed > 0 && shifted+m.result.Stray == 0
	_, sentLines := m.lines.countSent(func(*matcher.Line) bool { return true })
	if !m.judgment.Fits() && account.OfSkipped == 0 && !tellsOfLedger && !hasOnlyFailures && sentLines > 0 {
		return bilingual.Errorf("no line matches an effect, so nothing is recorded: %w",
			"nenhuma linha corresponde a um efeito, e nada é registrado: %w", m.whyNoMatch()).Because(record.ErrUsage)
	}
	return m.stageReviews(ctx)
}

func (m *logSeed) whyNoMatch() error {
	example := slices.IndexFunc(m.effects, func(c *candidate) bool { return c.content != nil })
	near := m.inDoubt(func(c *candidate) bool {
		return c.Cause == matcher.OtherTime || c.Cause == matcher.SimilarLine || c.Cause == matcher.CutID
	})
	switch times := m.lines.Span(); {
	case example < 0 && m.report.Unmatched[doubt.Unchecked] > 0:
		return bilingual.New("the handler fails on the events of that time. Mend it first",
			"o manipulador falha nos eventos dessa época. Corrija-o antes")
	case example < 0:
		return bilingual.Errorf(
			"the handlers want no such effect from %s to %s. Import the events first, and check the time zone",
			"os manipuladores não querem nenhum efeito desses de %s a %s. Importe antes os eventos, e confira o fuso",
			times.From.Time().Format(time.RFC3339), times.Until.Time().Format(time.RFC3339))
	case len(near) > 0 && near[0].Cause == matcher.CutID:
		return fmt.Errorf("%s: %w", near[0].Key, m.reviewOf(near[0]).Why)
	case len(near) > 0 && near[0].Cause == matcher.SimilarLine:
		return bilingual.Errorf(
			"a line has %s, where %s has %s. Have your query or handler also give the value as the export writes it, and match that",
			"uma linha tem %s, onde %s tem %s. Faça a consulta ou o manipulador dar também o valor como a exportação o "+
				"escreve, e use-o em match", m.valuesOfLine(m.reviewOf(near[0]).Line), near[0].Key, m.valuesOfEffect(near[0]))
	case len(near) > 0:
		return bilingual.Errorf("%s comes close: %w. Check the time zone, and the log's match and within",
			"%s chega perto: %w. Confira o fuso, e match e within do log", near[0].Key, m.reviewOf(near[0]).Why)
	case len(m.result.Strays) == 0:
		return bilingual.New("it has only failures and openings", "ele só tem falhas e aberturas")
	}
	return bilingual.Errorf("a line has %s, and an effect of that time has %s. Check the log's match",
		"uma linha tem %s, e um efeito da mesma época tem %s. Confira match no log",
		m.valuesOfLine(m.result.Strays[0]), m.valuesOfEffect(m.effects[example]))
}

func (m *logSeed) valuesOfLine(line Line) string {
	return m.listMatched(func(i int) string { return line.Values[m.log.Match[m.matched[i]]] })
}

func (m *logSeed) valuesOfEffect(c *candidate) string {
	return m.listMatched(func(i int) string { return cell.Text(c.Values[i]) })
}

func (m *logSeed) listMatched(valueAt func(int) string) string {
	var pairs []string
	for i, member := range m.matched {
		pairs = append(pairs, fmt.Sprintf("%s = %q", member, value.Excerpt(valueAt(i))))
	}
	return strings.Join(pairs, ", ")
}
