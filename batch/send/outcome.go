package send

import "reprise.dev/reprise/batch/record"

// effectOutcome says what has become of an effect while its chunk is processed. An effect with outcomeUnsent or
// outcomePending is called open, and any other is called concluded. The checkpoint may pass an event only when all its
// effects are concluded.
type effectOutcome byte

const (
	outcomeUnsent  effectOutcome = iota // The effect still needs a call.
	outcomePending                      // A call is in flight, or was made without a final answer.

	outcomeElsewhere     // The effect is unfinished, but this run is not the one to send it.
	outcomeBarred        // The effect is held, or the ledger cannot store it, or no request can be built for it.
	outcomeWaiting       // The effect is in the queue of its partition.
	outcomeApplied       // This run has sent the effect. In a simulation, the apply would send it.
	outcomeSettledBefore // Another run has sent the effect, or a reviewer has discarded it.
	outcomeRefused       // The provider has refused the effect, or it was too old.
	outcomeUncertain     // The effect may have been sent, and needs a look-up or a person.
	outcomeSuppressed    // The effect's kind is switched off, or the effect is no longer wanted.
	// The order's state is newer than the effect's event, or the state's row is marked as deleted.
	outcomeSuperseded
)

func (o effectOutcome) isConcluded() bool { return o > outcomePending }

// unblocksKey reports whether the later effects of an ordered key may follow an effect with this outcome.
func (o effectOutcome) unblocksKey() bool {
	return o == outcomeApplied || o == outcomeSettledBefore || o == outcomeSuppressed || o == outcomeSuperseded
}

// String returns the name under which a replay's list of effects stores the outcome.
func (o effectOutcome) String() string {
	switch o {
	case outcomeApplied:
		return "applied"
	case outcomeSettledBefore:
		return "registered"
	case outcomeRefused:
		return "refused"
	case outcomeUncertain:
		return "uncertain"
	case outcomeSuppressed:
		return "suppressed"
	case outcomeSuperseded:
		return "superseded"
	default:
		return "reserved"
	}
}

func countOutcome(counters *record.EffectCounters, outcome effectOutcome) {
	switch outcome {
	case outcomeApplied:
		counters.Applied++
	case outcomeSettledBefore:
		counters.Registered++
	case outcomeRefused:
		counters.Refused++
	case outcomeUncertain:
		counters.Uncertain++
	case outcomeSuppressed:
		counters.Suppressed++
	case outcomeSuperseded:
		counters.Superseded++
	case outcomeWaiting:
		counters.Pending++
		counters.Waiting++
	case outcomeBarred:
		counters.Pending++
		counters.Barred++
	default:
		counters.Pending++
	}
}
