package past

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/record/kinds"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// ownedKinds returns all names of the kinds whose effects are unwanted unless the handler returns them.
func (p *rangeWork) ownedKinds() (owned []string) {
	for _, kind := range kinds.Owned(p.Handler, p.Handlers, p.Rules) {
		if !p.OnlySentKinds || p.Rules[kind].Mode == record.ModeApply {
			owned = append(owned, record.KindNames(p.Rules, kind)...)
		}
	}
	return owned
}

// compareEffects compares the wanted effects of a chunk with the ledger. It also finds orphans: effects of the owned
// kinds that are in the ledger, and that the handler no longer returns.
func (p *rangeWork) compareEffects(ctx context.Context, tx pgx.Tx, chunk []projection.Event, owned []string) error {
	recorded, err := p.readLedger(ctx, tx, chunk, owned)
	if err != nil {
		return err
	}
	var unsent []wantedEffect
	discarded := map[string]bool{}
	for key, entry := range recorded.entries {
		if entry.Result == ledger.Discarded {
			discarded[key] = true
		}
	}
	at := map[string]*projection.Event{}
	for i := range chunk {
		event := &chunk[i]
		if event.RowMarked {
			continue
		}
		if len(recorded.entries) > 0 && hasResult(event) {
			at[event.ID] = event
		}
		if staying := event.StayingEffects(); staying > 0 {
			p.countsOf(event).Omitted.Accepted += staying
		}
		for _, effect := range event.Effects {
			count := p.found.effectCounts(effect.Kind)
			count.Wanted++
			right := effect.Part == "" && recorded.isRight[effect.Kind][i]
			if right && len(recorded.corrections) == 0 {
				count.Done++
				continue
			}
			if !p.compares(effect.Kind) {
				continue
			}
			key := ledger.PartKey(event.ID, effect.Kind, effect.Part)
			entry, found := recorded.entries[key]
			delete(recorded.entries, key)
			if right {
				entry = ledger.Entry{State: ledger.Done, Result: ledger.Applied, Content: effect.Content}
				found = true
			}
			stored := ledger.PartKey(event.ID, record.StoredKind(p.Rules, effect.Kind), effect.Part)
			if !entry.WasSent() || len(recorded.corrections[stored]) > 0 {
				p.noteKey(event.Order)
			}
			if found && entry.State != ledger.Reserved {
				p.judgeFinished(wantedEffect{event, effect, found}, entry, recorded)
			} else if !found && len(discarded) > 0 && p.followsAny(event, effect, discarded) {
				count.Missing++
				count.Withdrawn++
				p.countsOf(event).Omitted.Suppressed++
			} else {
				unsent = append(unsent, wantedEffect{event, effect, found})
				p.listReservedOtherwise(event, effect, entry)
			}
		}
	}
	var unwanted []string
	for key, entry := range recorded.entries {
		if at[entry.EventID] != nil && slices.Contains(owned, entry.Kind) && kinds.WasWanted(entry) {
			p.noteKey(at[entry.EventID].Order)
			unwanted = append(unwanted, key)
		}
	}
	isSettledDebt, err := debt.SettledByHand(ctx, tx, unwanted)
	if err != nil {
		return err
	}
	for _, key := range unwanted {
		if entry := recorded.entries[key]; !isSettledDebt[key] {
			p.judgeUnwanted(at[entry.EventID], entry, recorded)
		}
	}
	return p.judgeUnsent(ctx, tx, unsent)
}

// compares reports whether the comparison looks at a kind of effect.
func (p *rangeWork) compares(kind string) bool {
	rule, _ := record.RuleOf(p.Rules, kind)
	return !p.OnlySentKinds || rule.Mode == record.ModeApply || rule.LacksMode
}

// handOver gives a fault to a [Session], and reports whether there is one. Otherwise the caller describes the fault.
func (p *rangeWork) handOver(fault EffectFault) bool {
	p.noteKey(fault.Event.Order)
	if p.effectFaults != nil {
		*p.effectFaults = append(*p.effectFaults, fault)
	}
	return p.effectFaults != nil
}

// followsAny reports whether an effect has a direct or indirect prerequisite whose effect key is in keys.
func (p *rangeWork) followsAny(event *projection.Event, effect replay.Wanted, keys map[string]bool) bool {
	rule, _ := record.RuleOf(p.Rules, effect.Kind)
	leaders := slices.DeleteFunc(slices.Clone(event.Effects), func(l replay.Wanted) bool {
		return record.StoredKind(p.Rules, l.Kind) != rule.After
	})
	if i := slices.IndexFunc(leaders, func(l replay.Wanted) bool { return l.Part == effect.Part }); i >= 0 {
		leaders = leaders[i : i+1]
	}
	return slices.ContainsFunc(leaders, func(l replay.Wanted) bool {
		return keys[ledger.PartKey(event.ID, l.Kind, l.Part)] || p.followsAny(event, l, keys)
	})
}

// hasResult reports whether the handler has computed a result for the event. Skipped events and poison events have
// none.
func hasResult(event *projection.Event) bool {
	return event.Fate != projection.Passed && event.Fate != projection.Poison
}

type wantedEffect struct {
	event *projection.Event
	replay.Wanted
	reserved bool
}

// judgeFinished compares a wanted effect with its ledger entry, whose state is done or uncertain.
func (p *rangeWork) judgeFinished(effect wantedEffect, entry ledger.Entry, recorded ledgerRows) {
	count := p.found.effectCounts(effect.Kind)
	switch {
	case entry.State == ledger.Uncertain:
		count.Uncertain++
	case entry.Result == ledger.Refused:
		count.Refused++
		return
	default:
		count.Done++
		if !entry.WasSent() {
			count.Discarded++
			return
		}
		if strings.HasPrefix(entry.Execution, seedPrefix) {
			count.Seeded++
		}
		if entry.ContentUnknown() && string(effect.Content) != "null" {
			count.Unknown++
			p.countsOf(effect.event).Omitted.Unknown++
		}
	}
	truth, err := canonical.JSON(effect.Content)
	if err != nil {
		truth = effect.Content
	}
	differences, told, last := p.compareLastSent(record.Thread{
		EventID: effect.event.ID, Kind: effect.Kind, Part: effect.Part,
		First: entry.Content, Right: entry.HasContent(truth),
	}, truth, recorded)
	kind := record.StoredKind(p.Rules, effect.Kind)
	expectation := effect.event.Expectation(kind, effect.Part)
	if differences == nil || expectation.Stays {
		return
	}
	if entry.State == ledger.Done {
		count.Differs++
	}
	if last == correctionDiscarded {
		return
	}
	if last == correctionUnsettled || entry.State != ledger.Done {
		p.countsOf(effect.event).Unsettled++
	}
	differences = slices.DeleteFunc(differences, func(d accepted.Difference) bool {
		return slices.Contains(expectation.Reworded, d.Member)
	})
	key := ledger.PartKey(effect.event.ID, effect.Kind, effect.Part)
	if p.handOver(EffectFault{Fault: record.FaultOtherValue, Event: effect.event, Key: key}) {
		return
	}
	found := p.describeDifference(record.FaultOtherValue, effect.event, key, kind, differences, nil)
	noteCurrencies(found.members, told, truth)
	p.addDifference(found)
	p.listToldOtherwise(effect.event, key, differences)
}

// listReservedOtherwise lists an unsent effect whose reservation has another content than the expected one. An override
// keeps that content, because a retry would otherwise tell values that the overridden row never had.
func (p *rangeWork) listReservedOtherwise(event *projection.Event, effect replay.Wanted, entry ledger.Entry) {
	if p.ListsKeys && len(entry.Content) > 0 && !entry.ContentUnknown() {
		p.listToldOtherwise(event, entry.Key, accepted.OfContents(entry.Content, effect.Content))
	}
}

func (p *rangeWork) listToldOtherwise(event *projection.Event, effectKey string, differences []accepted.Difference) {
	if !p.ListsKeys || len(differences) == 0 {
		return
	}
	_, kind, _ := ledger.SplitKey(effectKey)
	told := ToldOtherwise{Key: event.Order, Effect: effectKey, Kind: kind, Version: event.Version}
	for _, d := range differences {
		told.Members = append(told.Members, d.Member)
	}
	p.found.Told = append(p.found.Told, told)
}

// correctionState says what has become of the correction that an effect needs.
type correctionState int

const (
	correctionUntried correctionState = iota
	// The correction waits for a call or for a person.
	correctionUnsettled
	// A reviewer has discarded the correction, so no repair tries it again.
	correctionDiscarded
)

// compareLastSent returns the members in which a sent effect differs from its expected content. The argument truth is
// the expected content. If corrections were sent, the latest correction is compared instead of the original effect.
func (p *rangeWork) compareLastSent(t record.Thread, truth json.RawMessage,
	recorded ledgerRows,
) (differences []accepted.Difference, told json.RawMessage, last correctionState) {
	t.Follow(p.Rules, recorded.corrections)
	next := t.Next(p.Rules[t.Kind], truth, "")
	if !next.Differs {
		return nil, nil, correctionUntried
	}
	differences = accepted.OfContents(next.Told, truth)
	// The list can be empty although the hashes differ. For example, 1.0 and 1 hash differently but are equal values.
	if len(differences) == 0 {
		return nil, nil, correctionUntried
	}
	for _, e := range t.Later {
		switch same := e.Kind == next.Kind && e.Part == next.Part; {
		case e.State != ledger.Done, same && e.Result == ledger.Refused:
			return differences, next.Told, correctionUnsettled
		case same && e.Result == ledger.Discarded:
			return differences, next.Told, correctionDiscarded
		}
	}
	return differences, next.Told, correctionUntried
}

func (p *rangeWork) judgeUnwanted(event *projection.Event, entry ledger.Entry, recorded ledgerRows) {
	kind := record.StoredKind(p.Rules, entry.Kind)
	isWantedUnderOtherName := slices.ContainsFunc(event.Effects, func(effect replay.Wanted) bool {
		return effect.Part == entry.Part && record.StoredKind(p.Rules, effect.Kind) == kind
	})
	if isWantedUnderOtherName {
		return
	}
	differences, _, last := p.compareLastSent(
		record.Thread{EventID: event.ID, Kind: entry.Kind, Part: entry.Part, First: entry.Content}, nil, recorded)
	if differences == nil || last == correctionDiscarded || event.Expectation(kind, entry.Part).Stays {
		return
	}
	if p.handOver(EffectFault{Fault: record.FaultUnwanted, Event: event, Key: entry.Key}) {
		return
	}
	if last == correctionUnsettled {
		p.countsOf(event).Unsettled++
	}
	p.addDifference(p.describeDifference(record.FaultUnwanted, event, entry.Key, kind, differences, nil))
	p.listToldOtherwise(event, entry.Key, differences)
}

// judgeUnsent judges the wanted effects that have no row in the ledger, or only a reservation.
func (p *rangeWork) judgeUnsent(ctx context.Context, tx pgx.Tx, unsent []wantedEffect) error {
	var reserved []ledger.Effect
	ifWritten := map[string]int64{}
	for _, effect := range unsent {
		rule, _ := record.RuleOf(p.Rules, effect.Kind)
		if effect.reserved {
			// The ledger needs a valid policy to read an effect's status. Any will do here, because nothing is sent.
			if rule.Mode != record.ModeApply {
				rule.Policy = ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Millisecond}
			}
			reserved = append(reserved, ledger.Effect{
				EventID: effect.event.ID, Kind: effect.Kind, Part: effect.Part, Execution: ledger.Live,
				Content: effect.Content,
				Policy:  rule.Policy,
			})
		} else if rule.When == record.WhenWritten && p.Table != nil {
			ifWritten[effect.event.Order] = max(ifWritten[effect.event.Order], effect.event.Version)
		}
	}
	versions, err := p.rows.Versions(ctx, tx, ifWritten)
	if err != nil {
		return err
	}
	for _, effect := range unsent {
		p.judgeMissing(effect, versions[effect.event.Order] > effect.event.Version)
	}
	return p.countReserved(ctx, reserved)
}

// judgeMissing counts an unsent effect as a fault, unless the effect is suppressed or superseded, or its event counts
// as lag. The argument overtaken says that the order's state row has a newer version than the event.
func (p *rangeWork) judgeMissing(effect wantedEffect, overtaken bool) {
	if !effect.reserved {
		p.found.effectCounts(effect.Kind).Missing++
	}
	counts := p.countsOf(effect.event)
	key := ledger.PartKey(effect.event.ID, effect.Kind, effect.Part)
	switch rule, _ := record.RuleOf(p.Rules, effect.Kind); {
	case rule.Mode != record.ModeApply && !rule.LacksMode:
		counts.Omitted.Suppressed++
	case rule.When == record.WhenWritten && overtaken && !effect.reserved:
		// The effect is superseded, so it was right to leave it unsent.
		p.found.effectCounts(effect.Kind).Superseded++
	case p.handOver(EffectFault{record.FaultMissing, effect.event, key, p.isLag(effect.event)}):
	case p.isLag(effect.event):
		counts.Omitted.Lag++
	default:
		kind := record.StoredKind(p.Rules, effect.Kind)
		example := change.Example{At: effect.event.At, Key: key, Computed: excerpt(string(effect.Content))}
		// The effect may be missing because this deploy has added its kind. That question is decided only after all
		// days have been compared. For now the difference is counted under change.New, a placeholder for a member's
		// name.
		counts.addDifference(resultDifference{
			fault: record.FaultMissing, event: effect.event, kind: kind, isNotOfCode: effect.reserved,
			members: []change.Member{{Kind: kind, Name: change.New, Count: 1}}, examples: []change.Example{example},
		})
	}
}

// countReserved counts each reserved effect as in flight, or as missing if its reservation was given back.
func (p *rangeWork) countReserved(ctx context.Context, reserved []ledger.Effect) error {
	if len(reserved) == 0 || p.effectFaults != nil {
		return nil
	}
	statuses, err := p.Ledger.Look(ctx, reserved)
	if err != nil {
		return fmt.Errorf("look at the ledger: %w", err)
	}
	for i, s := range statuses {
		switch count := p.found.effectCounts(reserved[i].Kind); s.Standing {
		// These effects were still reserved in the comparison's snapshot, but their statuses were read later. An effect
		// may have become done or uncertain in between. Such an effect still counts as in flight.
		case ledger.InFlight, ledger.NeedsReview, ledger.AlreadyDone, ledger.AlreadyUncertain:
			count.InFlight++
		default:
			count.Missing++
		}
	}
	return nil
}
