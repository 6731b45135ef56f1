package seed

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/exports/internal/amounts"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	periodSQL = `
		select coalesce(min(saida), 'epoch'), coalesce(max(saida), 'epoch'), count(*) filter (where outcome = 'failed') > 0,
			(select coalesce(max(saida), 'epoch') from semeadura_linha where tipo_efeito = $1)
		from semeadura_mensagem`

	pairsSQL = `
		declare semeadura_pares no scroll cursor for
		select w.n, w.chave, w.evento_id, w.ocorrido_em, coalesce(w.own_content, w.conteudo) as conteudo,
			l.arquivo, l.linha, l.saida, l.celulas, l.recibo
		from semeadura_juizo j join semeadura_querido w on w.n = j.querido join semeadura_mensagem l on l.n = j.linha
		where j.causa is null order by l.n`
	fetchPairsSQL = `fetch 2000 from semeadura_pares`
	unreadableSQL = `update semeadura_juizo set causa = $2 where querido = any($1)`

	// These count lines, as the report always has. The account counts messages.
	linesSQL = `
		select exists (select from semeadura_posse where donos > 0) or exists (select from semeadura_propria),
			@has_failures::boolean and exists (select from efeito_ocorrencia where tipo = 'falhou-depois' and chave in (
				select chave from semeadura_querido
				union all select chave from efeito_aplicado where estado = 'incerto' and tipo_efeito = @stored)),
			(select count(*) from semeadura_juizo where causa = @outside),
			(select coalesce(sum(sent_lines), 0)::bigint from semeadura_mensagem
				where n in (select linha from semeadura_juizo where causa is null)),
			(select coalesce(sum(sent_lines), 0)::bigint from semeadura_mensagem join semeadura_aberta using (n))`
	straysSQL = `
		select arquivo, linha, saida, celulas from semeadura_mensagem
		where n in (select n from semeadura_aberta order by n limit @most) order by n`
)

// matcher matches the lines of the logs of one kind to the wanted effects.
type matcher struct {
	*Options
	pool   *pgxpool.Pool
	stage  *stage
	report *Report

	log           Log
	kind, stored  string // as the configuration names it, and as keys do
	result        *LogReport
	lines         *logLines
	first, last   time.Time // of its messages
	hasResends    bool      // some effect has failed, and is not sent again yet
	hasFailures   bool
	isToldRightly bool  // some match says what is wanted
	done          int64 // effects that the ledger has as sent, and that the log may tell of

	wanted    int64           // effects in the period of the lines
	example   []byte          // the content of one of them
	fractions map[string]bool // told members that are not a whole number in some content
	// hasCapitals says that some effect's address is not in lower case.
	hasCapitals    bool
	linesOfSkipped int64
	amounts        amounts.Columns

	unstagedOwed map[string]owedEffect // by key
}

// matchLogs stages the effects that the logs show as sent, and those that they leave in doubt.
func (o *Options) matchLogs(ctx context.Context, pool *pgxpool.Pool, s *stage, report *Report) error {
	for _, kind := range slices.Sorted(maps.Keys(s.logs)) {
		m := matcher{
			Options: o, pool: pool, stage: s, report: report, log: o.Logs[kind], kind: kind, lines: s.logs[kind],
			stored: record.StoredKind(o.Rules, kind), result: report.Logs[kind], fractions: map[string]bool{},
		}
		if err := m.run(ctx); err != nil {
			return bilingual.Errorf("the log of %s: %w", "o log de %s: %w", kind, err)
		}
	}
	return nil
}

func (m *matcher) run(ctx context.Context) error {
	if err := m.stage.script(ctx, joinTablesSQL); err != nil {
		return err
	}
	if err := m.joinLines(ctx); err != nil {
		return err
	}
	err := m.stage.tx.QueryRow(ctx, periodSQL, m.kind).Scan(&m.first, &m.last, &m.hasFailures, &m.result.LastLine)
	if err != nil {
		return err
	}
	s := m.log.spans()
	if err := m.stageWanted(ctx, m.first.Add(-s.span-s.reach), m.last.Add(s.reach+time.Microsecond)); err != nil {
		return err
	}
	m.hasFailures = m.hasFailures || m.lines.hasReversals
	for _, step := range []func(context.Context) error{
		m.stageDone, m.join, m.doubtCutIDs, m.explainSkipped, m.stageMatches, m.compareAmounts,
		m.stageListedFailures, m.giveAccount, m.conclude,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return m.stage.script(ctx, dropJoinTablesSQL)
}

// conclude refuses a log that seems to be about something else, and otherwise stages what it leaves to a reviewer.
func (m *matcher) conclude(ctx context.Context) error {
	var (
		isOwned, wasReopened bool
		shifted              int64
	)
	err := m.stage.tx.QueryRow(ctx, linesSQL, m.args()).
		Scan(&isOwned, &wasReopened, &shifted, &m.result.Matched, &m.result.Stray)
	if err != nil {
		return err
	}
	m.result.Unclear = m.lines.sent - m.result.Matched - m.result.Stray - m.linesOfSkipped
	strays, err := db.Collect(ctx, m.stage.tx, pgx.RowToStructByName[stagedLine], straysSQL, m.args())
	if err != nil {
		return err
	}
	for _, l := range strays {
		m.result.Strays = append(m.result.Strays, m.shown(l))
	}
	if m.lines.hasAssumedZone && shifted > 0 && shifted >= m.result.Account.Matched {
		return bilingual.Errorf("its times have no zone, and most do not fit as UTC: name the zone with %s",
			"os horários não têm fuso, e a maioria não serve como UTC: informe o fuso com %s",
			cmp.Or(m.ZoneFlag, "--zone")).Because(record.ErrUsage)
	}
	hasSuspects, err := m.findFailures(ctx)
	if err != nil {
		return err
	}
	// A list of failures shows nothing about the effects that it lacks.
	lacksNothing := m.Scope == nil || m.result.Account.WithoutMessage == 0
	tellsOfLedger := lacksNothing && (hasSuspects || wasReopened)
	m.stage.tellsOfLedger = m.stage.tellsOfLedger || tellsOfLedger
	hasOnlyFailures := m.Scope != nil && lacksNothing && m.result.Account.Failed > 0 && shifted+m.result.Stray == 0
	if !isOwned && m.result.Account.OfSkipped == 0 && !tellsOfLedger && !hasOnlyFailures && m.lines.sent > 0 {
		return m.noMatch(ctx, m.first, m.last)
	}
	return m.stageReviews(ctx)
}

// pair is a unique match.
type pair struct {
	stagedLine
	N        int64     `db:"n"`
	Key      string    `db:"chave"`
	Event    string    `db:"evento_id"`
	Occurred time.Time `db:"ocorrido_em"`
	Content  string    `db:"conteudo"`
	Receipt  *string   `db:"recibo"`
}

// stageMatches stages each unique match as sent. If its line does not show what was told, the line is rejected, and the
// effect is in doubt: something has left for it.
func (m *matcher) stageMatches(ctx context.Context) error {
	if err := m.stage.script(ctx, pairsSQL); err != nil {
		return err
	}
	for {
		pairs, err := db.Collect(ctx, m.stage.tx, pgx.RowToStructByName[pair], fetchPairsSQL,
			pgx.QueryExecModeSimpleProtocol)
		if err != nil {
			return err
		}
		if len(pairs) == 0 {
			return m.stage.script(ctx, `close semeadura_pares`)
		}
		var unreadable []int64
		for _, p := range pairs {
			e, err := m.sent(p)
			if err == nil {
				m.stage.add(e)
				continue
			}
			unreadable = append(unreadable, p.N)
			m.report.Files[p.File].Lines--
			m.report.reject(m.Files[p.File], p.Line, &value.Fault{Code: value.CodeType, Reason: err})
		}
		if err := m.stage.flush(ctx); err != nil {
			return err
		}
		if _, err := m.stage.tx.Exec(ctx, unreadableSQL, unreadable, doubt.Unreadable); err != nil {
			return err
		}
	}
}

// sent returns an effect as it has left: the told members are the line's, the others the handler's.
func (m *matcher) sent(p pair) (e effect, err error) {
	e = effect{key: p.Key, event: p.Event, kind: m.stored, content: []byte(p.Content), at: p.At.UnixMicro()}
	if p.Receipt != nil {
		e.receipt = []byte(*p.Receipt)
	}
	matched, told := m.log.members()
	cells := gjson.Parse(p.Cells).Array()[len(matched):]
	for i, member := range told {
		if e.content, err = cell.Tell(e.content, member, cells[i], !m.fractions[member]); err != nil {
			return e, fmt.Errorf("%s: %w", m.log.Told[member], err)
		}
		if account := &m.result.Account; account.OtherUnit == nil && string(e.content) != p.Content &&
			cell.HasOtherUnit(cell.Member([]byte(p.Content), member), cells[i]) {
			account.OtherUnit = m.sideBySide(p)
		}
	}
	// If no message says what is wanted, the export may have changed them all.
	if m.isToldRightly = m.isToldRightly || string(e.content) == p.Content; m.isToldRightly {
		m.result.Account.ToldOtherwise = nil
	} else if m.result.Account.ToldOtherwise == nil {
		m.result.Account.ToldOtherwise = m.sideBySide(p)
	}
	return e, nil
}

// noMatch says why no line matches, as far as the stage shows it.
func (m *matcher) noMatch(ctx context.Context, first, last time.Time) error {
	near, err := m.reviews(ctx, nearMissSQL)
	if err != nil {
		return err
	}
	var hint error
	switch {
	case m.wanted == 0 && m.report.Unmatched[doubt.Unchecked] > 0:
		hint = bilingual.New("the handler fails on the events of that time. Mend it first",
			"o manipulador falha nos eventos dessa época. Corrija-o antes")
	case m.wanted == 0:
		hint = bilingual.Errorf(
			"the handlers want no such effect from %s to %s. Import the events first, and check the time zone",
			"os manipuladores não querem nenhum efeito desses de %s a %s. Importe antes os eventos, e confira o fuso",
			first.UTC().Format(time.RFC3339), last.UTC().Format(time.RFC3339))
	case len(near) > 0 && near[0].Cause == doubt.CutID:
		hint = fmt.Errorf("%s: %w", near[0].Key, near[0].Why)
	case len(near) > 0 && near[0].Cause == doubt.Respelled:
		var content []byte
		const contentSQL = `select conteudo from semeadura_querido where chave = $1`
		if err := m.stage.tx.QueryRow(ctx, contentSQL, near[0].Key).Scan(&content); err != nil {
			return err
		}
		hint = bilingual.Errorf(
			"a line has %s, where %s has %s. Have your query or handler also give the value as the export writes it, and match that",
			"uma linha tem %s, onde %s tem %s. Faça a consulta ou o manipulador dar também o valor como a exportação o "+
				"escreve, e use-o em match",
			m.matched(func(member string) string { return near[0].Line.Values[m.log.Match[member]] }), near[0].Key,
			m.matched(func(member string) string { return cell.Text(cell.Member(content, member)) }))
	case len(near) > 0:
		hint = bilingual.Errorf("%s comes close: %w. Check the time zone, and the log's match and within",
			"%s chega perto: %w. Confira o fuso, e match e within do log", near[0].Key, near[0].Why)
	case len(m.result.Strays) == 0:
		hint = bilingual.New("it has only failures and openings", "ele só tem falhas e aberturas")
	default:
		hint = bilingual.Errorf("a line has %s, and an effect of that time has %s. Check the log's match",
			"uma linha tem %s, e um efeito da mesma época tem %s. Confira match no log",
			m.matched(func(member string) string { return m.result.Strays[0].Values[m.log.Match[member]] }),
			m.matched(func(member string) string { return cell.Text(cell.Member(m.example, member)) }))
	}
	return bilingual.Errorf("no line matches an effect, so nothing is recorded: %w",
		"nenhuma linha corresponde a um efeito, e nada é registrado: %w", hint).Because(record.ErrUsage)
}

// matched lists the matched members with their values.
func (m *matcher) matched(valueOf func(member string) string) string {
	members, _ := m.log.members()
	for i, member := range members {
		members[i] = fmt.Sprintf("%s = %q", member, value.Excerpt(valueOf(member)))
	}
	return strings.Join(members, ", ")
}
