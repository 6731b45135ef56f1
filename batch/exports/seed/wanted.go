package seed

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/events/copyin"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

const copyWantedSQL = `
	copy semeadura_querido (chave, evento_id, ocorrido_em, semelhanca, valores, conteudo, near_clues, lasting_clues,
		is_due, exact_values, own_content)
	from stdin with (format binary)`

// stageWanted stages the effects that the handlers want for the events of a period. An effect counts even if no replay
// would send it now, because the application may have. Owed effects count too.
func (m *matcher) stageWanted(ctx context.Context, from, to time.Time) error {
	if err := m.readOwed(ctx, from, to); err != nil {
		return err
	}
	lister := doubt.Lister{Pool: m.pool, Reader: query.NewReader(m.pool, m.Handlers, nil), Rules: m.Rules}
	wanted := &copier{sql: copyWantedSQL}
	for _, name := range slices.Sorted(maps.Keys(m.Handlers)) {
		h := m.Handlers[name]
		if !slices.ContainsFunc(doubt.KindsOf(h, m.Handlers, m.Rules), m.isKind) {
			continue
		}
		for _, span := range m.ranges(h, from, to) {
			err := lister.Results(ctx, span, func(events []projection.Event) error {
				for i := range events {
					if err := m.addEvent(ctx, wanted, &events[i]); err != nil {
						return err
					}
				}
				m.Progress(Progress{Compared: m.wanted})
				return wanted.flush(ctx, m.stage.tx)
			})
			if err != nil {
				return bilingual.Errorf("the effects of handler %s: %w", "os efeitos do manipulador %s: %w", name, err)
			}
		}
	}
	if err := m.stageOwed(ctx, wanted); err != nil {
		return err
	}
	if m.hasCapitals {
		if err := m.execute(ctx, heedCaseSQL); err != nil {
			return err
		}
	}
	return m.execute(ctx, `create index on semeadura_querido (semelhanca, ocorrido_em)`,
		`create index on semeadura_querido (n)`, `analyze semeadura_querido (n, chave, semelhanca, ocorrido_em)`)
}

// ranges returns the period of the log, and the parts of the scope before and after it.
func (m *matcher) ranges(h replay.Handler, from, to time.Time) []doubt.Range {
	period, scope := doubt.Range{Handler: h, From: &from, To: &to}, m.Scope
	if scope == nil {
		return []doubt.Range{period}
	}
	whole := doubt.Range{Handler: h, From: scope.From, To: scope.To, Types: scope.Types, Orders: scope.Orders}
	if scope.FirstPos != nil && scope.LastPos != nil {
		whole.Positions = new(fmt.Sprintf("{[%d,%d)}", *scope.FirstPos, min(*scope.LastPos, math.MaxInt64-1)+1))
	}
	before, after := whole, whole
	if scope.To == nil || scope.To.After(from) {
		before.To = &from
	}
	if scope.From == nil || scope.From.Before(to) {
		after.From = &to
	}
	return []doubt.Range{period, before, after}
}

func (m *matcher) isKind(kind string) bool { return record.StoredKind(m.Rules, kind) == m.stored }

func (m *matcher) addEvent(ctx context.Context, wanted *copier, e *projection.Event) error {
	if e.Fate == projection.Poison && !e.Purged() {
		m.addUnchecked(wanted, e, "", message.NewError(e.Reason))
		return nil
	}
	for _, w := range e.Effects {
		if !m.isKind(w.Kind) {
			continue
		}
		if err := m.addEffect(ctx, wanted, e, w.Part, w.Content, doubt.WouldLeave(m.Rules, m.stored, e)); err != nil {
			return err
		}
	}
	return nil
}

func (m *matcher) addEffect(ctx context.Context, wanted *copier, e *projection.Event, part string, returned []byte,
	isDue bool,
) error {
	ownContent, err := canonical.JSON(returned)
	if err != nil {
		m.addUnchecked(wanted, e, part, err)
		return nil
	}
	content, err := m.withRecipient(ctx, e.ID, ownContent, nil)
	if err != nil {
		return err
	}
	values, toldValues := m.log.valuesIn(content)
	_, told := m.log.members()
	for i, member := range told {
		if v := toldValues[i]; v.Type == gjson.Number && strings.Contains(v.Raw, ".") {
			m.fractions[member] = true
		}
	}
	if m.wanted++; m.example == nil {
		m.example = content
	}
	b := m.beginWanted(wanted, e, part)
	b.Bigint(alike(values))
	exact := cell.Values(values)
	caseless := cell.CaselessValues(values)
	m.hasCapitals = m.hasCapitals || cell.HasCapitals(values)
	b.JSONB(list(caseless))
	b.Text(content)
	near, lasting := cell.EffectClues(values, toldValues)
	b.Text(bigintArray(near))
	b.Text(bigintArray(lasting))
	b.Bool(isDue)
	b.JSONB(list(exact))
	if bytes.Equal(content, ownContent) {
		ownContent = nil
	}
	optional(b, ownContent)
	return nil
}

// addUnchecked stages an effect whose content is unknown, so that any line of its time may be its own.
func (m *matcher) addUnchecked(wanted *copier, e *projection.Event, part string, why error) {
	if m.report.Unmatched[doubt.Unchecked]++; m.report.Unmatched[doubt.Unchecked] <= mostKeys {
		m.report.Mismatches = append(m.report.Mismatches,
			Mismatch{Key: ledger.PartKey(e.ID, m.stored, part), Cause: doubt.Unchecked, Reason: why.Error(), Why: why})
	}
	b := m.beginWanted(wanted, e, part)
	for range 8 {
		b.Null()
	}
}

func (m *matcher) beginWanted(wanted *copier, e *projection.Event, part string) *copyin.Buffer {
	key := ledger.PartKey(e.ID, m.stored, part)
	delete(m.unstagedOwed, key)
	b := wanted.row(11)
	b.Text([]byte(key))
	b.Text([]byte(e.ID))
	b.Timestamptz(e.At.UnixMicro())
	return b
}
