// Package matcher says what a provider's list shows of some effects: each is sent, failed, absent or unclear. It serves
// "ledger seed", "repair --sent", "review match" and the look-ups. It reads no file and no database, and decides nothing.
//
// A wrong "sent" loses an effect, and a wrong "absent" repeats one. So each needs evidence of its own, and whatever has
// neither is unclear. Start reading at [Judge].
//
// # Two questions
//
// An effect with an [Effect.Event] asks whether anybody has sent its message since. One without asks whether Reprise's
// own attempt has arrived. A resend follows from that answer, so it needs more evidence: see silence.go.
//
// # An example
//
// Three refunds are uncertain, for the charges ch_1, ch_2 and ch_3. The list runs from the morning to the evening. It
// has ch_1 in the minute of that attempt, ch_2 an hour later, and ch_3 only last week. The first is sent. The second is
// unclear, because support may have refunded it. The third is absent.
package matcher
