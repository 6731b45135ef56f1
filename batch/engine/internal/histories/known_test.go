package histories_test

import (
	"testing"
	"testing/synctest"
)

// weatherFor returns a weather in which the first attempt for a key, or a later one, gets some answer.
func weatherFor(key string, attempt int, wanted answer) (found weather) {
	for found.answer(key, attempt) != wanted {
		found++
	}
	return found
}

// TestP20_Histories_Rare plays histories that a draw meets about once in a thousand.
func TestP20_Histories_Rare(t *testing.T) {
	chained := config{ordered: true, mails: true, chain: true}
	chained.rules[0].ifWritten = true
	unordered := config{mails: true, chain: true, live: true, rules: chained.rules}
	for name, h := range map[string]history{
		// The sweep has to name the payment that is missing, and not what waits behind its mail.
		"a resent mail whose payment is wanted again": {chained, []step{
			{action: "events", a: 2},
			{action: "replay"},
			{action: "events"},
			{action: "backup"},
			{action: "restore", b: 1},
			{action: "change", a: 5},
		}},
		// The live consumer has no payment of its own to plan again, because a newer version has overtaken it.
		"a mail behind a payment that another run withdraws": {unordered, []step{
			{action: "live"},
			{action: "events"},
			{action: "replay", weather: weatherFor("A1:pay", 0, notSent)},
			{action: "events"},
			{action: "live"},
		}},
		// A new rule supersedes the first correction, which may have arrived all the same.
		"a correction behind an uncertain one that is not wanted": {
			config{ordered: true, corrections: true, program: 1}, []step{
				{action: "events", a: 2},
				{action: "replay"},
				{action: "change", b: 1},
				{action: "replay", weather: weatherFor("A1:fix~1", 0, notSent)},
				{action: "sweep", weather: weatherFor("A1:fix~1", 1, notActed)},
				{action: "change", a: 5, b: 2},
			},
		},
		"another content after a refused resend": {config{live: true, program: 1}, []step{
			{action: "events"},
			{action: "live", weather: weatherFor("A1:pay", 0, notActed)},
			{action: "day"},
			{action: "decide"},
			{action: "sweep", weather: weatherFor("A1:pay", 1, refused)},
			{action: "change", b: 2},
		}},
		"a refused correction whose replacement an approval leaves out": {config{corrections: true, program: 1}, []step{
			{action: "events"},
			{action: "replay"},
			{action: "change", b: 1},
			{action: "replay", weather: weatherFor("A1:fix~1", 0, refused)},
			{action: "change"},
			{action: "replay", a: 5, b: 2},
		}},
		// The ledger must not build a correction on the content that has bounced.
		"a lost resend of a message that has bounced": {config{corrections: true}, []step{
			{action: "events"},
			{action: "replay"},
			{action: "bounce"},
			{action: "change"},
			{action: "backup"},
			{action: "decide"},
			{action: "sweep"},
			{action: "restore", b: 1},
		}},
		// Nobody has accepted what the new code tells, so the fix reaches the part that left and the one that waits.
		"a fix of effects begun after an acceptance": {config{live: true, parts: true, corrections: true}, []step{
			{action: "events"},
			{action: "live"},
			{action: "events"},
			{action: "change"},
			{action: "accept"},
			{action: "live", weather: weatherFor("A2:pay~x", 0, notSent)},
			{action: "change"},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			urls := prepare(t)
			synctest.Test(t, func(t *testing.T) {
				if w := open(t, urls).play(h); len(w.faults) > 0 {
					t.Errorf("%v\n%s", w.faults, w.report())
				}
			})
		})
	}
}
