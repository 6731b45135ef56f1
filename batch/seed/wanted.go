package seed

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/importer/copyin"
	"reprise.dev/reprise/batch/internal/cell"
	"reprise.dev/reprise/batch/internal/doubt"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

const copyWantedSQL = `
	copy semeadura_querido (chave, evento_id, ocorrido_em, semelhanca, valores, conteudo) from stdin with (format binary)`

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
		span := doubt.Range{Handler: h, From: &from, To: &to}
		err := lister.Results(ctx, span, func(events []projection.Event) error {
			for i := range events {
				m.addEvent(wanted, &events[i])
			}
			m.Progress(Progress{Compared: m.wanted})
			return wanted.flush(ctx, m.stage.tx)
		})
		if err != nil {
			return bilingual.Errorf("the effects of handler %s: %w", "os efeitos do manipulador %s: %w", name, err)
		}
	}
	return m.stageOwed(ctx, wanted)
}

func (m *matcher) isKind(kind string) bool { return replay.StoredKind(m.Rules, kind) == m.stored }

func (m *matcher) addEvent(wanted *copier, e *projection.Event) {
	if e.Fate == projection.Poison && !e.Purged() {
		m.addUnchecked(wanted, e, "", message.NewError(e.Reason))
		return
	}
	for _, w := range e.Effects {
		if m.isKind(w.Kind) {
			m.addEffect(wanted, e, w.Part, w.Content)
		}
	}
}

func (m *matcher) addEffect(wanted *copier, e *projection.Event, part string, returned []byte) {
	content, err := canonical.JSON(returned)
	if err != nil {
		m.addUnchecked(wanted, e, part, err)
		return
	}
	matched, told := m.log.members()
	var values []gjson.Result
	for _, member := range matched {
		values = append(values, cell.Member(content, member))
	}
	for _, member := range told {
		if v := cell.Member(content, member); v.Type == gjson.Number && strings.Contains(v.Raw, ".") {
			m.fractions[member] = true
		}
	}
	if m.wanted++; m.example == nil {
		m.example = content
	}
	b := m.beginWanted(wanted, e, part)
	b.Bigint(alike(values))
	b.JSONB(list(cell.Values(values)))
	b.Text(content)
}

// addUnchecked stages an effect whose content is unknown, so that any line of its time may be its own.
func (m *matcher) addUnchecked(wanted *copier, e *projection.Event, part string, why error) {
	if m.report.Unmatched[Unchecked]++; m.report.Unmatched[Unchecked] <= mostKeys {
		m.report.Mismatches = append(m.report.Mismatches,
			Mismatch{Key: ledger.PartKey(e.ID, m.stored, part), Cause: Unchecked, Reason: why.Error(), Why: why})
	}
	b := m.beginWanted(wanted, e, part)
	b.Null()
	b.Null()
	b.Null()
}

func (m *matcher) beginWanted(wanted *copier, e *projection.Event, part string) *copyin.Buffer {
	key := ledger.PartKey(e.ID, m.stored, part)
	delete(m.unstagedOwed, key)
	b := wanted.row(6)
	b.Text([]byte(key))
	b.Text([]byte(e.ID))
	b.Timestamptz(e.At.UnixMicro())
	return b
}
