package cmd

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/ledger"
)

// TestP1_Seed_LogWithoutIDs plays the manual's example. After a seed from an export without event ids, a replay sends
// each missing text and each correction once, and leaves the unclear ones to a person.
func TestP1_Seed_LogWithoutIDs(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("manual/exports.md")
	s := newStorySite(t, ledger.Keep, `
[handlers.bills]
events = ["billed"]
program = '{effects: [{kind: "sms", content: {to: .payload.phone, text: "You owe \(.payload.owed)"}}]}'
[effects.sms]
mode = "apply"
provider = "p"
correction = "sms-again"
when = "always"
[effects.sms-again]
mode = "apply"
provider = "p"
`+regexp.MustCompile(`(?s)\[effects\.sms\.log\][^`+"`]*").FindString(string(page)))
	s.must(err)

	// Each account has a bill in September, and three in one week of October. The last account has two more at once.
	const accounts, day = 4, 24 * time.Hour
	type outcome struct{ texts, corrections int }
	lines, want := []string{"To,Body,SentDate,Status"}, map[string]outcome{}
	bill := func(account int, after time.Duration, body, status string, then outcome) {
		id, phone := fmt.Sprint("bill-", len(want)+1), fmt.Sprint("+1555000", account)
		at := time.Date(2026, 9, 14, 12, 0, 0, 0, time.UTC).Add(after)
		want[id] = then
		s.exec(`insert into evento_arquivado values ($1::int, $2, 'billed', $3, $1::int,
			jsonb_build_object('phone', $3::text, 'owed', 60), $4)`, len(want), id, phone, at)
		if status != "" {
			lines = append(lines, fmt.Sprintf("%s,%s,%s,%s", phone, body, at.Add(5*time.Second).Format(time.RFC3339), status))
		}
	}
	for account := range accounts {
		bill(account, 0, "You owe 60", "delivered", outcome{})
		bill(account, 28*day, "You owe 66", "delivered", outcome{corrections: 1})
		bill(account, 29*day, "", "", outcome{texts: 1})
		bill(account, 31*day, "You owe 66", "undelivered", outcome{texts: 1})
	}
	bill(accounts-1, 33*day, "You owe 66", "sent", outcome{})
	bill(accounts-1, 33*day+time.Second, "", "", outcome{})
	export := seedFile(t, "messages.csv", append(lines, "+15559999,Your code is 1234,2026-10-01T08:00:00Z,delivered")...)

	for _, said := range []string{
		"8 sent effects were counted", "8  matched", "2  effects may have been sent",
		`"bill-18:sms": ` + export + " line 14 may be of this effect or of another",
		"1  messages without an effect", "4  effects without a message", "| Your code is 1234", "| +15559999", "4  lines were ignored: not sent",
	} {
		s.prints(said, exitPartial, "ledger", "seed", export)
	}
	s.env = []string{"LANG=pt_BR.UTF-8"}
	s.prints("linha 14 pode ser deste efeito ou de outro", exitPartial, "ledger", "seed", export)
	s.env = nil
	apply := []string{"--apply", "--note", "Twilio", "--accept", "export"}
	s.prints("no line matches an effect", exitUsage, append([]string{
		"ledger", "seed",
		seedFile(t, "other.csv", lines[0], "+15559999,Hello,2026-09-14T12:00:00Z,sent"),
	}, apply...)...)
	if n := s.int(`select (select count(*) from efeito_aplicado) + (select count(*) from efeito_revisao)`); n != 0 {
		t.Fatalf("%d rows were written", n)
	}

	var r seed.Report
	s.must(json.Unmarshal([]byte(s.want(exitPartial, append([]string{"ledger", "seed", export, "--json"}, apply...)...).out), &r))
	if log := r.Logs["sms"]; r.New != 8 || log == nil || log.Matched != 8 || log.Review != 2 || log.Stray != 1 {
		t.Fatalf("the report is %+v, %+v", r, log)
	}
	s.prints("messages.csv line 14 may be of this effect or of another", exitDone, "review", "show", "bill-17:sms")

	for _, id := range []string{"first", "second"} {
		s.want(exitDone, "replay", "queue", "--id", id, "--handler", "bills", "--positions", "1:18", "--apply")
		s.want(exitPartial, "replay", "run", id)
		s.prints("8  were known already", exitPartial, append([]string{"ledger", "seed", export}, apply...)...)
	}
	for id, then := range want {
		correction := s.provider.Count(ledger.PartKey(id, "sms-again", "1"))
		if got := (outcome{s.provider.Delivered(ledger.Key(id, "sms")), correction.Delivered}); got != then {
			t.Errorf("%s: the provider delivered %+v, want %+v", id, got, then)
		}
		if then.corrections > 0 && !strings.Contains(correction.Body, "You owe 66") {
			t.Errorf("the correction of %s lacks what was told: %s", id, correction.Body)
		}
	}
}
