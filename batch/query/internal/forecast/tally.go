package forecast

import (
	"hash/maphash"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/addresses"
	"reprise.dev/reprise/ledger"
)

// kindTally adds up the effects of one kind.
type kindTally struct {
	Kind
	sums, toldSums, waitingSums money.Adder
	// seenAddresses has hashes, which take less memory than a million addresses.
	seenAddresses map[uint64]bool
	lastRowKey    string
	held          map[record.HoldReason]*record.HeldBack
}

var addressSeed = maphash.MakeSeed()

func (t *kindTally) add(effect listedEffect, fate effectFate, told string) {
	if effect.simulatedOutcome == "applied" {
		switch {
		case effect.state == ledger.Done:
			t.FatesOfUnsent.Settled++
		case fate == record.HoldUncertain, fate == record.HoldForestalled:
			t.FatesOfUnsent.Uncertain++
		}
	}
	mayLeave := fate == fateLeaves || fate == record.HoldBehind
	if mayLeave && (t.Oldest.IsZero() || effect.occurredAt.Before(t.Oldest)) {
		t.Oldest = effect.occurredAt
	}
	switch fate {
	case fateDone, fateDiscarded:
	case fateLeaves:
		t.addLeaving(effect, told)
	default:
		t.addHeld(effect, fate)
	}
}

func (t *kindTally) addLeaving(effect listedEffect, told string) {
	if t.ToSend.Count == 0 {
		t.seenAddresses = map[uint64]bool{}
		t.ToSend.Example = record.ExampleRequest{
			Effect: effect.key, Key: effect.rowKey, Content: slices.Clone(effect.content),
		}
	}
	if t.ToSend.Count == 0 || effect.rowKey != t.lastRowKey {
		t.ToSend.Keys.Add(effect.rowKey)
		t.lastRowKey = effect.rowKey
	}
	t.ToSend.Count++
	for _, address := range addresses.In(effect.content) {
		if hash := maphash.String(addressSeed, address); !t.seenAddresses[hash] {
			t.seenAddresses[hash] = true
			t.ToSend.Recipients.Add(address)
		}
	}
	t.sums.Add(effect.content, effect.rowKey, effect.eventID)
	if told != "" {
		t.toldSums.Add([]byte(told), effect.rowKey, effect.eventID)
	}
}

func (t *kindTally) addHeld(effect listedEffect, reason record.HoldReason) {
	if t.held == nil {
		t.held = map[record.HoldReason]*record.HeldBack{}
	}
	if t.held[reason] == nil {
		t.held[reason] = &record.HeldBack{Kind: effect.kind, Reason: reason}
	}
	held := t.held[reason]
	held.Count++
	if reason == record.HoldForestalled && !slices.Contains(held.Repairs, effect.forestalledBy) {
		held.Repairs = append(held.Repairs, effect.forestalledBy)
	}
	if reason == record.HoldBehind {
		t.waitingSums.Add(effect.content, effect.rowKey, effect.eventID)
	}
}

func (t *kindTally) result(name string, isCorrection bool) Kind {
	kind := t.Kind
	kind.ToSend.Kind = name
	kind.ToSend.IsCorrection = isCorrection
	kind.ToSend.Sums = t.sums.Sums()
	kind.ToSend.ToldSums = t.toldSums.Sums()
	for _, reason := range slices.Sorted(maps.Keys(t.held)) {
		held := *t.held[reason]
		if reason == record.HoldBehind && !isCorrection {
			held.Sums = t.waitingSums.Sums()
		}
		kind.Held = append(kind.Held, held)
	}
	return kind
}
