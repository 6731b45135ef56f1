// Package match compares the uncertain effects with a provider's list, and says which have arrived, which are absent,
// and which stay unclear. It decides nothing: a reviewer does, with [Effect.Decision].
//
// It needs no description of the list. Start reading at [Run]. The lines are read in list.go, the columns are found in
// links.go and receipts.go, and package matcher has the rules for one effect.
//
// # The drawn test
//
// TestP1_Match_DrawnExports draws an outage, and the provider's list as somebody might export it in a hurry. It fails
// if a verdict would repeat or lose an effect.
//
//	go test ./batch/exports/match -run Drawn -exports 1000 -exports.from 5000
package match
