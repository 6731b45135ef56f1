// Package match compares the uncertain effects with a provider's list, and says which have arrived, which are absent,
// and which stay unclear. It decides nothing: a reviewer does, with [Effect.Decision].
//
// It needs no description of the list. Start reading at [Run]. The lines are read in files.go, list.go and timing.go,
// the columns are found in links.go and receipts.go, and verdict.go has the rules for one effect.
//
// A wrong "arrived" loses an effect, and a wrong "absent" repeats one. So each needs evidence of its own, and whatever
// has neither is unclear.
//
// # An example
//
// Three refunds are uncertain, for the charges ch_1, ch_2 and ch_3. The list runs from the morning to the evening. Its
// column "Charge" has ch_1 in the minute of that attempt, ch_2 an hour later, and ch_3 only last week. The first has
// arrived. The second is unclear, because support may have refunded it. The third is absent.
//
// # The drawn test
//
// TestP1_Match_DrawnExports draws an outage, and the provider's list as somebody might export it in a hurry. It fails
// if a verdict would repeat or lose an effect.
//
//	go test ./batch/exports/match -run Drawn -exports 1000 -exports.from 5000
package match
