package forecast

import (
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// effectFate is the reason for which an apply holds an effect back, or one of the fates below.
type effectFate = record.HoldReason

const (
	fateLeaves    effectFate = ""
	fateDone      effectFate = "done"
	fateDiscarded effectFate = "discarded"
)

// needsPerson reports whether the effects that follow one with this fate have to wait for a decision.
func needsPerson(fate effectFate) bool {
	return slices.Contains([]effectFate{
		record.HoldForestalled, record.HoldUncertain, record.HoldRefused, record.HoldTooOld, record.HoldBehind,
		record.HoldOvertaken,
	}, fate)
}

// fateOf returns the fate of one of an event's effects.
func (f *forecaster) fateOf(effect listedEffect, siblings []listedEffect) effectFate {
	if fate := f.fateBeforeCall(effect); fate != fateLeaves {
		return fate
	}
	for _, earlier := range f.prerequisitesOf(effect, siblings) {
		switch fate := f.fateOf(earlier, siblings); {
		case needsPerson(fate):
			return record.HoldBehind
		case fate == record.HoldLeftOut, fate == record.HoldHeadless, fate == record.HoldUnrecorded:
			return record.HoldHeadless
		case fate == fateDiscarded, fate == record.HoldNewer, fate == record.HoldDropped:
			return record.HoldDropped
		}
	}
	followsStuckVersion := f.stuck.rowKey == effect.rowKey && f.stuck.version < effect.version
	maxAge := f.Rules[effect.kind].MaxAge
	switch {
	case f.Held[effect.key] != "":
		return f.Held[effect.key]
	case f.IsOrdered && (effect.isBehindStuck || followsStuckVersion):
		return record.HoldBehind
	case effect.forestalledBy != "":
		return record.HoldForestalled
	case maxAge > 0 && f.now.Sub(effect.occurredAt) > maxAge && !effect.hasNoAgeLimit:
		return record.HoldTooOld
	}
	return fateLeaves
}

// fateBeforeCall returns what the ledger, the approval and the effect's rule say, whatever other effects do.
func (f *forecaster) fateBeforeCall(effect listedEffect) effectFate {
	// An effect that a restore or a seed has put in doubt gets its row only when a run tries to reserve it.
	isInDoubt := effect.state == "" && effect.simulatedOutcome == "uncertain"
	switch {
	// An apply reopens a refusal that was withdrawn, because it wants the effect again.
	case effect.state == ledger.Done && effect.result == ledger.Refused:
		return record.HoldRefused
	case effect.state == ledger.Done && effect.result == ledger.Discarded:
		return fateDiscarded
	case effect.state == ledger.Done:
		return fateDone
	case effect.state == ledger.Uncertain, isInDoubt:
		return record.HoldUncertain
	case f.isSpared[effect.rowKey]:
		return record.HoldKeyStays
	case f.Rules[effect.kind].Mode != record.ModeApply:
		return record.HoldLeftOut
	case effect.isErased:
		return record.HoldErased
	case effect.isSuperseded:
		return record.HoldNewer
	case effect.state == ledger.Reserved:
		return f.fateOfReservation(effect)
	}
	return fateLeaves
}

func (f *forecaster) fateOfReservation(effect listedEffect) effectFate {
	switch standing, isKnown := f.standings[effect.key]; {
	case !isKnown:
		f.unknownReservations = append(f.unknownReservations, effect)
		return record.HoldUnderWay
	case standing == ledger.Absent:
		return fateLeaves
	case standing == ledger.NeedsReview, standing == ledger.AlreadyUncertain:
		return record.HoldUncertain
	}
	return record.HoldUnderWay
}

// prerequisitesOf returns the open effects of an event that have to be sent before a follower.
func (f *forecaster) prerequisitesOf(follower listedEffect, siblings []listedEffect) (earlier []listedEffect) {
	rule := f.Rules[follower.kind]
	if rule.After == "" {
		return nil
	}
	kinds := []string{rule.After}
	// A step follows all steps before it, because a row may skip some of them.
	for kind := f.Rules[rule.After].After; rule.IsStep && kind != "" && !slices.Contains(kinds, kind); {
		kinds = append(kinds, kind)
		kind = f.Rules[kind].After
	}
	for _, sibling := range siblings {
		// A follower with a part follows the effect with the same part. If that one is not open, it is done.
		isOfOtherPart := follower.part != "" && sibling.part != "" && sibling.part != follower.part
		if slices.Contains(kinds, record.StoredKind(f.Rules, sibling.kind)) && !isOfOtherPart {
			earlier = append(earlier, sibling)
		}
	}
	return earlier
}
