package message

// The ways to settle an apply that has ended early, where not all of [StillOwed] can help.
const (
	raiseLimit    Code = "aumentar-limite"
	simulateAgain Code = "simular-de-novo"
	onlyCancel    Code = "so-cancelar"
)

var remedies = catalogue{
	raiseLimit: says(
		"resume it with a higher --limit-effects, or cancel it",
		"retome com um --limit-effects maior, ou cancele",
	),
	simulateAgain: says("simulate and approve again, or cancel it", "simule e aprove de novo, ou cancele"),
	onlyCancel: says(
		"no replay can process its failed events: cancel it",
		"nenhum replay pode processar os eventos que falharam: cancele",
	),
}

// RaiseLimit names the ways to settle a canary.
func RaiseLimit() Message { return say(raiseLimit, nil) }

// SimulateAgain names the ways to settle an apply that would fail in the same way if it were resumed.
func SimulateAgain() Message { return say(simulateAgain, nil) }

// OnlyCancel names the way to settle an apply whose failures no handler can mend.
func OnlyCancel() Message { return say(onlyCancel, nil) }

// FailuresOfApproval returns the codes of the failures that only another approval ends.
func FailuresOfApproval() []string {
	return []string{
		string(rowEdited), string(rowAstray), string(heldNew), string(heldChanged), string(heldRepeat),
		string(heldUnlisted),
	}
}

// FailuresForGood returns the codes of the failures that every replay meets again.
func FailuresForGood() []string {
	return []string{string(purgedEvent), string(afterPurge), string(correctionHeld)}
}

// IsOfListedEvents reports whether a reason for a partial end only counts events that are listed among the failures.
func (m Message) IsOfListedEvents() bool {
	return m.code == poison || m.code == barred || m.code == effectsHeld || m.code == rowsAstray
}
