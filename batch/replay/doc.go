// Package replay is the contract of a handler, which says what each archived event should lead to: a row, and effects.
//
// A team implements [Handler], and passes it to cmd.Main. Two further methods are optional:
//
//	Ordered() bool            true makes the effects of each key leave in the order of its versions
//	IgnoredTypes() []string   names the types of events that have no bearing on the state of a fold
package replay
