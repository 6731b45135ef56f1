package projection

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// Expectation is what decisions say about an effect, beyond its expected content. Most effects have the zero value.
type Expectation struct {
	// Stays: it is right as it was told, although the handler gives another content now, or no such effect.
	Stays bool
	// Held: it needs a correction that only a person can word, because today's text would contradict accepted numbers.
	Held bool
	// Untold: it has not been sent, and its row keeps accepted numbers which the present code cannot give.
	Untold bool
	// Reworded are the members that differ from what was told only because a correction has today's wording.
	Reworded []string
}

// effectName identifies an effect of an event. The kind is the stored one.
type effectName struct{ kind, part string }

// Expectation returns what was decided about one of the event's effects. kind is its stored name.
func (p *Event) Expectation(kind, part string) Expectation {
	if p.decided == nil {
		return Expectation{}
	}
	return p.decided.effects[effectName{kind, part}]
}

// StayingEffects counts the effects of the event that stay as they were told.
func (p *Event) StayingEffects() (n int64) {
	if p.decided == nil {
		return 0
	}
	for _, expectation := range p.decided.effects {
		if expectation.Stays {
			n++
		}
	}
	return n
}

func (p *Event) expect(name effectName, expectation Expectation) {
	if p.decided.effects == nil {
		p.decided.effects = map[effectName]Expectation{}
	}
	p.decided.effects[name] = expectation
}

// record is where the decided values of a handler's effects are: the ledger has what was told.
type record struct {
	*Reader
	Ledger *ledger.Ledger
	Rules  map[string]replay.Rule
}

// coveredEvent is an event from before some decision, with what the decisions cover.
type coveredEvent struct {
	*Event
	members  accepted.Members // by stored kind
	byKey    accepted.Members // by effect key
	newKinds []string
	rowStays bool // its key has accepted values from this event or a later one
	// acceptances are the acceptances that cover the event. The field members is the union of theirs.
	acceptances []coveringAcceptance
}

// coveringAcceptance is an acceptance that came after an event.
type coveringAcceptance struct {
	*accepted.Acceptance
	keepsRow bool // the acceptance has stored the key's row at the event's version or a later one
}

// membersFor returns the accepted members of an effect that the ledger has. An effect that was first reserved after an
// acceptance has the values of the new code, which nobody decided to keep, so a later fix still reaches it. That does
// not hold for the effects of a row that the acceptance keeps, which must agree with that row.
func (c coveredEvent) membersFor(entry ledger.Entry) (members accepted.Members) {
	for _, a := range c.acceptances {
		if a.keepsRow || !entry.FirstAttempt.After(a.InForceSince) {
			members = joined(members, a.Members)
		}
	}
	return members
}

// ExpectEffects turns the effects that the handler gave for a chunk into the expected ones, under their stored names.
// The reader is nil for events that no handler takes, about which nothing can have been decided.
func (p *Reader) ExpectEffects(ctx context.Context, q db.Querier, l *ledger.Ledger, rules map[string]replay.Rule,
	chunk []Event,
) error {
	if err := UseStoredKinds(ctx, l, rules, chunk); err != nil || len(chunk) == 0 || p == nil {
		return err
	}
	r := record{Reader: p, Ledger: l, Rules: rules}
	decisions, err := p.Accepted.Read(ctx, q, p.Handler.Name(), p.Table, func() []string { return keysOf(chunk) })
	if err != nil || decisions.None() {
		return err
	}
	var covered []coveredEvent
	for i := range chunk {
		if c, is := r.cover(&chunk[i], decisions); is {
			covered = append(covered, c)
		}
	}
	told, err := r.readTold(ctx, q, covered)
	if err != nil {
		return fmt.Errorf("what accepted effects told: %w", err)
	}
	for _, c := range covered {
		r.expectOf(c, told)
	}
	return nil
}

// cover returns what the decisions say about an event's effects, if they say anything.
func (r record) cover(e *Event, decisions accepted.Decisions) (c coveredEvent, is bool) {
	if e.Fate == Passed || e.Fate == Poison || (e.decided != nil && e.decided.effectsDone) {
		return c, false
	}
	c.Event = e
	overrides := decisions.Overrides[e.Order]
	for i, a := range decisions.Acceptances {
		// A row may have been ahead of the archive, and then its events are from before the acceptance too.
		inRow := decisions.KeepsRow(a, e.Order, e.Version)
		// A later step may have kept a fold's row with this event in it. Its message has told that row's numbers.
		if !inRow && r.Table != nil && r.Table.Folds() {
			inRow = decisions.SomeStepKeepsRow(a.Change, e.Order, e.Version)
		}
		// An event whose row the new code has yet to write counts as a later one, so that its messages agree with it.
		rowComesLater := e.Leads() && !e.Delete && decisions.RowComesLater(a.Change, e.Order, e.Version, e.Position)
		isLater := e.Position > a.UpTo || rowComesLater
		if isLater && !inRow {
			continue
		}
		c.members = joined(c.members, a.Members)
		c.acceptances = append(c.acceptances, coveringAcceptance{&decisions.Acceptances[i], inRow})
		c.rowStays = c.rowStays || inRow
		for kind, members := range a.Members {
			if e.Position <= a.Reached && slices.Contains(members, change.New) {
				c.newKinds = append(c.newKinds, kind)
			}
		}
	}
	for _, o := range overrides {
		c.byKey = joined(c.byKey, o.Effects)
	}
	return c, len(r.kindsOf(c)) > 0
}

// joined returns the members of both. It changes neither, because many events share them.
func joined(some, more accepted.Members) accepted.Members {
	if len(some) == 0 {
		return more
	}
	all := maps.Clone(some)
	for kind, members := range more {
		all[kind] = slices.Concat(all[kind], members)
	}
	return all
}

// kindsOf returns the stored kinds of effect that decisions cover for an event.
func (r record) kindsOf(c coveredEvent) (kinds []string) {
	for kind := range c.members {
		if kind != "" {
			kinds = append(kinds, replay.StoredKind(r.Rules, kind))
		}
	}
	for key := range c.byKey {
		event, kind, _ := ledger.SplitKey(key)
		kind = replay.StoredKind(r.Rules, kind)
		if event == c.ID && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// toldEffects is what the record has of the covered effects of a chunk.
type toldEffects struct {
	byEvent map[string][]ledger.Entry // without corrections
	later   map[string][]ledger.Entry // corrections, by the key of the effect that they correct
	waiting map[string]bool           // keys of effects that the live consumer has put in its queue
}

const waitingSQL = `
	select chave, true from efeito_espera where execucao_id = $1 and posicao = any($2::bigint[])`

func (r record) readTold(ctx context.Context, q db.Querier, covered []coveredEvent) (told toldEffects, err error) {
	if len(covered) == 0 {
		return told, nil
	}
	var events, kinds []string
	var withNewKinds []int64
	namesOf := map[string][]string{}
	for _, c := range covered {
		for _, kind := range r.kindsOf(c) {
			if namesOf[kind] == nil {
				namesOf[kind] = replay.KindNames(r.Rules, kind, r.Rules[kind].Correction, r.Rules[kind].Retraction)
			}
			for _, name := range namesOf[kind] {
				events, kinds = append(events, c.ID), append(kinds, name)
			}
		}
		if len(c.newKinds) > 0 {
			withNewKinds = append(withNewKinds, c.Position)
		}
	}
	entries, err := r.Ledger.Entries(ctx, events, kinds)
	if err != nil {
		return told, err
	}
	corrects := replay.Corrections(r.Rules)
	told.later = replay.Threads(corrects, entries)
	told.byEvent = make(map[string][]ledger.Entry, len(covered))
	for _, entry := range entries {
		if corrects[entry.Kind] == "" {
			told.byEvent[entry.EventID] = append(told.byEvent[entry.EventID], entry)
		}
	}
	if len(withNewKinds) > 0 {
		told.waiting, err = db.Pairs[string, bool](ctx, q, waitingSQL, replay.LiveCheckpoint(r.Handler.Name()),
			withNewKinds)
	}
	return told, err
}

// expectOf replaces the effects of one event by the expected ones.
func (r record) expectOf(c coveredEvent, told toldEffects) {
	stateDecided, _ := c.StateDecided()
	own := decided{effectsDone: true}
	if c.decided != nil {
		own.own, own.byHand = c.decided.own, c.decided.byHand
	}
	c.decided = &own
	entries := told.byEvent[c.ID]
	expected := make([]replay.Wanted, 0, len(c.Effects))
	for _, w := range c.Effects {
		name, key := effectName{replay.StoredKind(r.Rules, w.Kind), w.Part}, ledger.PartKey(c.ID, w.Kind, w.Part)
		at := slices.IndexFunc(entries, func(entry ledger.Entry) bool { return entry.Key == key })
		byKind := c.members
		if at >= 0 {
			byKind = c.membersFor(entries[at])
		}
		members := valueMembers(slices.Concat(r.membersOf(byKind, name.kind), c.byKey[key]))
		switch {
		case at < 0 && slices.Contains(c.newKinds, name.kind) && !told.waiting[key]:
			continue
		case len(members) == 0:
		case at >= 0 && hasAcceptedValues(entries[at], w):
			w = r.expectTold(c.Event, w, entries[at], told, members)
		case c.rowStays && accepted.HasNumbers(w.Content, members):
			// Without a fold, a row that the present code gives as well shows that its numbers are the right ones.
			c.expect(name, Expectation{Untold: r.Table.Folds() || stateDecided})
		}
		expected = append(expected, w)
	}
	for _, entry := range entries {
		name := effectName{replay.StoredKind(r.Rules, entry.Kind), entry.Part}
		isWanted := slices.ContainsFunc(expected, func(w replay.Wanted) bool {
			return name == effectName{replay.StoredKind(r.Rules, w.Kind), w.Part}
		})
		kept := slices.Concat(r.membersOf(c.membersFor(entry), name.kind), c.byKey[entry.Key])
		if !isWanted && entry.WasSent() && slices.Contains(kept, change.Whole) {
			c.expect(name, Expectation{Stays: true})
		}
	}
	c.Effects = expected
}

// hasAcceptedValues reports whether a row of the ledger has an effect's values from before the acceptance. An unsent
// one with just the content of the present code may have got it from a retry since the deploy.
func hasAcceptedValues(entry ledger.Entry, w replay.Wanted) bool {
	if entry.State != ledger.Reserved || (entry.MayHaveLeft && !entry.ContentUnknown()) {
		return true
	}
	computed, err := canonical.JSON(w.Content)
	return err == nil && !entry.HasContent(computed)
}

// membersOf returns the accepted members of a kind, under whichever of its names they were accepted.
func (r record) membersOf(byKind accepted.Members, kind string) (members []string) {
	for name, list := range byKind {
		if name != "" && replay.StoredKind(r.Rules, name) == kind {
			members = append(members, list...)
		}
	}
	return members
}

func valueMembers(members []string) []string {
	return slices.DeleteFunc(members, func(name string) bool { return name == change.Whole || name == change.New })
}

// expectTold returns an effect with the accepted members of its last message.
func (r record) expectTold(e *Event, w replay.Wanted, first ledger.Entry, told toldEffects, members []string,
) replay.Wanted {
	name := effectName{replay.StoredKind(r.Rules, w.Kind), w.Part}
	last := first
	for _, correction := range told.later[ledger.PartKey(e.ID, name.kind, name.part)] {
		if correction.WasSent() || (correction.State != ledger.Done && correction.MayHaveLeft) {
			last = correction
		}
	}
	isRetracted := replay.StoredKind(r.Rules, last.Kind) == r.Rules[name.kind].Retraction
	computed, err := canonical.JSON(w.Content)
	if err != nil || isRetracted || last.HasContent(computed) {
		return w
	}
	if len(last.Content) == 0 || canonical.IsPurged(last.Content) {
		e.expect(name, Expectation{Stays: true}) // a hash cannot tell in which members it differs
		return w
	}
	content := accepted.ExpectContent(last.Content, computed, members)
	isUnsent := first.State == ledger.Reserved && !first.MayHaveLeft
	e.expect(name, Expectation{
		Stays: content.Stays, Held: content.Held, Untold: content.Held && isUnsent, Reworded: content.Reworded,
	})
	w.Content = content.JSON
	return w
}
