// Package recheck tells an apply how to go on if its handler asks a provider about each row before its first step.
//
// Such a question takes long and soon gets old. So the apply takes few rows at a time, which get time of their own.
package recheck

import "time"

// CallingTime is how long calls may begin after their rows were asked for, even beyond the end of a slice. Otherwise
// slow answers could use up every slice before anything is sent.
const CallingTime = 4 * time.Second

type askingHandler interface {
	RecheckLimits() (rows int, longest time.Duration)
}

// Longest returns the time that a chunk may take beyond its slice. It is 0 for a handler that asks no provider.
func Longest(handler any) time.Duration {
	if asking, mayAsk := handler.(askingHandler); mayAsk {
		if rows, longest := asking.RecheckLimits(); rows > 0 {
			return longest + CallingTime
		}
	}
	return 0
}

// AsksProvider reports whether a handler does.
func AsksProvider(handler any) bool { return Longest(handler) > 0 }

// AtOnce returns how many of some events an apply may take together.
func AtOnce(handler any, events int) int {
	if !AsksProvider(handler) {
		return events
	}
	rows, _ := handler.(askingHandler).RecheckLimits()
	return min(rows, events)
}
