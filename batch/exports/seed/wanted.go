package seed

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/entries"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// candidate is an effect that a log may tell of.
type candidate struct {
	matcher.Effect
	eventID string
	// content is what the handler gives today. It is nil if that fails, or if only the ledger has the effect.
	content []byte
	// row is nil if the ledger lacks it.
	row *entries.Row
	// isDue says that a replay would send it, and isKeyed that another file names its key.
	isDue, isKeyed bool
}

// readWanted takes the effects that the handlers want for the events on which the lines may bear. An effect counts even
// if no replay would send it now, because the application may have. Owed effects count too.
func (m *logSeed) readWanted(ctx context.Context) error {
	period := m.timing.EventsOf(m.lines.Span())
	from := period.From.Time()
	to := (period.Until + 1).Time()
	lister := doubt.Lister{Pool: m.pool, Reader: query.NewReader(m.pool, m.Handlers, nil), Rules: m.Rules}
	for _, name := range slices.Sorted(maps.Keys(m.Handlers)) {
		h := m.Handlers[name]
		if !slices.ContainsFunc(doubt.KindsOf(h, m.Handlers, m.Rules), m.isKind) {
			continue
		}
		for _, span := range append([]doubt.Range{{Handler: h, From: &from, To: &to}}, m.scopeOutside(h, from, to)...) {
			err := lister.Results(ctx, span, func(events []projection.Event) error {
				for i := range events {
					if err := m.addEvent(ctx, &events[i]); err != nil {
						return err
					}
				}
				m.Progress(Progress{Compared: int64(len(m.effects))})
				return nil
			})
			if err != nil {
				return bilingual.Errorf("the effects of handler %s: %w", "os efeitos do manipulador %s: %w", name, err)
			}
		}
	}
	if err := m.addOwed(ctx, from, to); err != nil {
		return err
	}
	return m.markScope(ctx)
}

// scopeOutside returns the parts of the scope before and after a period.
func (o *Options) scopeOutside(h replay.Handler, from, to time.Time) []doubt.Range {
	scope := o.Scope
	if scope == nil {
		return nil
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
	return []doubt.Range{before, after}
}

func (m *logSeed) markScope(ctx context.Context) (err error) {
	var inScope []string
	if m.Scope != nil {
		inScope, err = db.Collect(ctx, m.stage.tx, pgx.RowTo[string],
			`select id from evento_arquivado event where `+scopesql.HasEvent, pgx.NamedArgs(scopesql.Args(*m.Scope, nil)))
		slices.Sort(inScope)
	}
	for _, c := range m.effects {
		_, isInScope := slices.BinarySearch(inScope, c.eventID)
		c.IsInScope = isInScope || m.Scope == nil
	}
	return err
}

func (m *logSeed) isKind(kind string) bool { return record.StoredKind(m.Rules, kind) == m.stored }

func (m *logSeed) addEvent(ctx context.Context, e *projection.Event) error {
	if e.Fate == projection.Poison && !e.Purged() {
		m.noteUnchecked(m.add(e, ""), message.NewError(e.Reason))
		return nil
	}
	for _, w := range e.Effects {
		if !m.isKind(w.Kind) {
			continue
		}
		c := m.add(e, w.Part)
		c.isDue = doubt.WouldLeave(m.Rules, m.stored, e)
		if err := m.fill(ctx, c, w.Content); err != nil {
			return err
		}
	}
	return nil
}

func (m *logSeed) add(e *projection.Event, part string) *candidate {
	return m.candidateOf(ledger.PartKey(e.ID, m.stored, part), e.ID, e.At)
}

func (m *logSeed) candidateOf(key, eventID string, event time.Time) *candidate {
	if m.byKey[key] == nil {
		m.byKey[key] = &candidate{Effect: matcher.Effect{Key: key, Event: matcher.At(event)}, eventID: eventID}
		m.effects = append(m.effects, m.byKey[key])
	}
	return m.byKey[key]
}

func (m *logSeed) fill(ctx context.Context, c *candidate, returned []byte) (err error) {
	c.content, err = canonical.JSON(returned)
	if err != nil {
		c.content = nil
		m.noteUnchecked(c, err)
		return nil
	}
	c.Content = c.content
	content, err := m.withRecipient(ctx, c.eventID, c.content, nil)
	c.Values = membersAt(content, m.matched)
	c.Told = membersAt(content, m.told)
	return err
}

func membersAt(content []byte, paths []string) (members []gjson.Result) {
	for _, path := range paths {
		members = append(members, cell.Member(content, path))
	}
	return members
}

// noteUnchecked names an effect whose content is unknown, so that any line of its time may be its own.
func (m *logSeed) noteUnchecked(c *candidate, why error) {
	if m.report.Unmatched[doubt.Unchecked]++; m.report.Unmatched[doubt.Unchecked] <= mostKeys {
		m.report.Mismatches = append(m.report.Mismatches,
			Mismatch{Key: c.Key, Cause: doubt.Unchecked, Reason: why.Error(), Why: why})
	}
}

// readEntries adds what the ledger knows. A newer export also has the messages of the effects that a repair has sent,
// long after their events.
func (m *logSeed) readEntries(ctx context.Context) error {
	rule, _ := record.RuleOf(m.Rules, m.stored)
	reader := entries.Reader{
		Querier: m.stage.tx, Kinds: record.KindNames(m.Rules, m.stored, rule.Correction, rule.Retraction),
		Original: m.stored,
	}
	take := func(row *entries.Row) error { return m.addEntry(ctx, row) }
	if err := reader.Open(ctx, take); err != nil {
		return err
	}
	if err := reader.Tried(ctx, m.timing.AttemptsOf(m.lines.Span()), take); err != nil {
		return err
	}
	var unread []string
	for _, c := range m.effects {
		if c.row == nil {
			unread = append(unread, c.Key)
		}
	}
	return reader.ByKeys(ctx, unread, take)
}

func (m *logSeed) addEntry(ctx context.Context, row *entries.Row) error {
	if m.byKey[row.Key] == nil && (row.Content == nil || (!row.WasTried() && !row.AwaitsResend())) {
		return nil
	}
	c := m.candidateOf(row.Key, row.EventID, time.Time{})
	c.row = row
	c.Entry = &row.Entry
	row.Receipts = entries.IDsIn(row.Answer)
	if row.Content != nil && !canonical.IsPurged(row.Content) {
		var sentTo []byte
		if stored := gjson.GetBytes(row.Context, recipient.Member); stored.Exists() {
			sentTo = []byte(stored.Raw)
		}
		content, err := m.withRecipient(ctx, row.EventID, row.Content, sentTo)
		if err != nil {
			return err
		}
		row.SentTo = membersAt(content, m.matched)
		if c.Event == 0 {
			c.Values = row.SentTo
		}
		// Its line has what was sent then, whatever the handler gives today.
		if row.WasTried() && row.Kind == m.stored {
			c.Content = row.Content
		}
	}
	row.Context = nil
	row.Answer = nil
	return nil
}

// findKeyed marks the effects that a file with keys has as sent. They need no person.
func (m *logSeed) findKeyed(ctx context.Context) error {
	keys, err := db.Collect(ctx, m.stage.tx, pgx.RowTo[string], `select chave from semeadura where tipo_efeito = $1`, m.stored)
	for _, key := range keys {
		if c := m.byKey[key]; c != nil {
			c.isKeyed = true
		}
	}
	return err
}
