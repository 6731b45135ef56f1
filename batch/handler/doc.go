// Package handler defines the contract of programs that interpret events: a program in jq ([Program]), or a team's
// own code as a process. Both receive an event as
//
//	{"position": 1001, "id": "ev-1001", "type": "order.paid", "key": "O-77", "version": 1,
//	 "time": "2026-10-14T12:30:05.12Z", "payload": {…}}
//
// and return its result:
//
//	{"state": {"column": value, …}, "effects": [{"kind": "send-mail", "content": {…}, "part": "…"}]}
//
// state is the new state of the event's key, null or absent if there is none. part tells several effects of one kind
// apart. The result of an event without state and effects is {"skip": "why"}. A result of any other shape makes the
// event a poison event, with the path of the error: a partly understood result has no effect at all.
//
// "delete": true in place of state removes the row of the event's key.
//
// # A handler in SQL
//
// A [Query] is the handler that a team writes as one select. The query reads the relation reprise_events,
// which has all archived events of the handler's types, and each of its rows is an effect.
//
// The engine asks for the results of some events at a time, and those must not depend on where a batch ends. Most
// queries take each event alone, and for them reprise_events is narrowed to the batch. A query that looks at other
// events too, as with lag() or a join of events, gets the whole archive each time, and its rows are filtered
// afterwards. The database's planner tells the two apart: see [Query.takesEventsAlone].
package handler
