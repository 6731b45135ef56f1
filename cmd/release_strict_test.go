package cmd

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
)

// strictOrdersSQL gives each strict repair orders of its own. The orders 31 and 32 have one charge and one amount.
const strictOrdersSQL = `
	create table orders (id bigint primary key, bug text not null, charge text not null, cents bigint not null,
		refund_id text);
	insert into orders (id, bug, charge, cents)
	select id, bug, 'ch_x' || least(id, 31), 10 * least(id, 31)
	from (values ('keyed', 1, 9), ('redone', 11, 15), ('matched', 21, 28), ('doubted', 31, 32))
		as bugs(bug, low, high), generate_series(low, high) id`

// The parts of the strict files. NAME stands for the repair's name, and URL for the provider's address.
const (
	strictRows = `strict = true
rows = "select id, charge, cents from orders where bug = 'NAME' and refund_id is null order by id"
`
	// strictRead asks the provider what support has sent under a charge's name.
	strictRead = `
[[read]]
url = "URL/_counts"
request = '{path: "/\(.content.charge | @uri)"}'
columns = 'if .body.delivered == 0 then {currency: "eur"} else "refunded already" end'
`
	strictContractRefund = `
[[step]]
name = "refund"
like = "stripe"
url = "URL/v1/refunds"
request = '{body: {charge: .content.charge, amount: .content.cents, currency: .content.currency}}'
on_failure = "review"
`
	strictPlainRefund = `
[[step]]
name = "refund"
url = "URL/NAME/refund"
request = '{body: {charge: .content.charge, amount: .content.cents}}'
`
	strictRefundEnd = `receipt = "recibo"
refused_statuses = [422]
timeout = "1m"
concurrency = 1
breaker_after = 1000

[[step]]
name = "note"
statement = "update orders set refund_id = @refund_receipt where id = @id and bug = 'NAME' and refund_id is null"
`
)

// strictFiles are the repair files by their names.
var strictFiles = map[string]string{
	"keyed":   strictRows + strictRead + strictContractRefund + strictRefundEnd,
	"redone":  strictRows + strictPlainRefund + strictRefundEnd,
	"matched": strings.Replace(strictRows, " order by id", "", 1) + strictPlainRefund + strictRefundEnd,
	"doubted": strictRows + strictPlainRefund + strictRefundEnd,
}

const (
	keyedFile   = "repair keyed.toml --nothing-sent"
	redoneFile  = "repair redone.toml --nothing-sent"
	matchedFile = "repair matched.toml --nothing-sent"
	doubtedFile = "repair doubted.toml --nothing-sent"
)

// newStrictStory is the story of a team whose repair files have strict = true. Support has refunded order 2 by hand.
func newStrictStory(t *testing.T) *story {
	t.Helper()
	s := newStory(t)
	s.write("reprise.toml", "")
	for name, text := range strictFiles {
		s.writeRepairFile(name, text, s.provider.URL)
	}
	s.refundByHand("ch_x2")
	return s
}

func (s *story) refundByHand(charge string) {
	s.t.Helper()
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, s.provider.URL+"/hand", http.NoBody)
	s.must(err)
	request.Header.Set("Idempotency-Key", charge)
	answer, err := http.DefaultClient.Do(request)
	s.must(err)
	s.must(answer.Body.Close())
}

func keyOfRefund(repair string, order int) string {
	return fmt.Sprintf("%s/%d:%[1]s.refund", repair, order)
}

// keyOfSecondRefund spells out the key that an earlier release gives a second round, because no later one may
// change it.
func keyOfSecondRefund(order int) string {
	return fmt.Sprintf("redone@3/%d:redone.refund", order)
}

// contractKeys spells out the keys that an earlier release sends for a step with "like", because providers remember
// them.
// The plan has stored the installation's mark.
func (s *story) contractKeys() func(order, refusals int) string {
	mark := s.text(`select passos -> 'keyed.refund' ->> 'KeyMark' from reparo where nome = 'keyed'`)
	return func(order, refusals int) string { return digestOfKey(mark, refusals, keyOfRefund("keyed", order)) }
}

// tellStrictFiles leaves the four repairs of strictFiles, none of which is complete.
func (s *story) tellStrictFiles() {
	s.exec(strictOrdersSQL)
	s.noteStep(exitPartial, doubtedFile+" --yes --json")
	s.enterOwnSchema()
	s.tellMatchedFile()
	s.tellRedoneFile()
	s.tellKeyedFile()
}

// tellMatchedFile loses the answers for the orders 24 and 25, and the requests for 26 and 27. A reviewer settles them
// by the provider's list, and nobody runs the repair again.
func (s *story) tellMatchedFile() {
	s.expect(exitDone, matchedFile)
	s.provider.Script(s.sentKeyOf(keyOfRefund("matched", 24)), faultprovider.ActThenFail)
	s.provider.Script(s.sentKeyOf(keyOfRefund("matched", 25)), faultprovider.ActThenFail)
	s.provider.Script(s.sentKeyOf(keyOfRefund("matched", 26)), faultprovider.Drop)
	s.provider.Script(s.sentKeyOf(keyOfRefund("matched", 27)), faultprovider.Drop)
	s.expect(exitPartial, matchedFile+" --yes", "4 uncertain")
	s.exec(`update efeito_aplicado set quarentena_ate = clock_timestamp() where estado = 'incerto'`)

	line := func(receipt string, order int, after time.Duration) string {
		return fmt.Sprintf("%s,ch_x%d,%s\n", receipt, order, time.Now().Add(after).Format(time.RFC3339))
	}
	list := "id,Charge ID,Created\n" + line("re_before", 900, -2*time.Hour)
	for _, order := range []int{21, 22, 23, 28} {
		list += line(s.text(fmt.Sprint(`select refund_id from public.orders where id = `, order)), order, 0)
	}
	s.write("list.csv", list+line("re_24", 24, 0)+line("re_25", 25, 0)+line("re_after", 901, time.Hour))
	s.expect(exitDone, "review match list.csv --apply --note export", "confirmed: 2; to be sent again: 2")
}

// tellRedoneFile repairs the orders 11 to 15, of which all but the last go wrong again. Their second round is killed
// while the provider has the refund of order 12.
func (s *story) tellRedoneFile() {
	s.expect(exitDone, redoneFile+" --yes")
	s.exec(`update public.orders set refund_id = null where id between 11 and 14`)
	s.noteStep(exitPartial, redoneFile+" --yes --json")
	s.noteStep(exitDone, redoneFile+" --redo --json")
	inFlight := s.sentKeyOf(keyOfSecondRefund(12))
	s.provider.Script(inFlight, faultprovider.ActThenHang)
	s.while(redoneFile+" --redo --yes", syscall.SIGKILL, func(string) bool { return s.provider.Delivered(inFlight) > 0 })
}

// tellKeyedFile has the refund of order 5 refused, and is killed while the provider has that of order 6.
func (s *story) tellKeyedFile() {
	s.noteStep(exitDone, keyedFile+" --json")
	sentKey := s.contractKeys()
	s.provider.Script(sentKey(5, 0), faultprovider.Refuse)
	s.provider.Script(sentKey(6, 0), faultprovider.ActThenHang)
	s.while(keyedFile+" --yes", syscall.SIGKILL, func(string) bool { return s.provider.Delivered(sentKey(6, 0)) > 0 })
}

// inheritStrictFiles migrates what [story.tellStrictFiles] left in a release's database, for this test's provider. It
// reads the contract's keys before it migrates.
func inheritStrictFiles(t *testing.T, folder string) (s *story, sentKey func(order, refusals int) string) {
	t.Helper()
	s = newStrictStory(t)
	s.restore(filepath.Join(folder, "database.sql.gz"))
	s.enterOwnSchema()
	s.continueInPlace()
	sentKey = s.contractKeys()
	s.migrateWhole(filesStoredSQL)
	for name, text := range strictFiles {
		// These releases let later rows pass an uncertain one, so their file could have a sequence.
		if name == "matched" && slices.Contains([]string{"da3e009", "d44948e"}, filepath.Base(filepath.Dir(folder))) {
			text = strictRows + strictPlainRefund + strictRefundEnd
			s.writeRepairFile(name, text, s.provider.URL)
		}
		then := s.meaningOfFile(name, text, s.providerOf(folder))
		s.moveMeaning(then, s.meaningOfFile(name, text, s.provider.URL))
	}
	s.abandonCallsInFlight()
	return s, sentKey
}

// wantWithoutReceipt requires the orders of a repair that have no receipt.
func (s *story) wantWithoutReceipt(repair, orders string) {
	s.t.Helper()
	s.wantText(`select coalesce(string_agg(id::text, ' ' order by id), '') from public.orders
		where refund_id is null and bug = '`+repair+`'`, orders)
}

// TestRelease_StrictFiles migrates what [story.tellStrictFiles] left in a release's database. The doubt still stops,
// the list's decisions hold, the read still asks, and each repair sends exactly the rest. Begun steps keep their keys.
func TestRelease_StrictFiles(t *testing.T) {
	t.Parallel()
	eachReleaseWith(t, "strict", func(t *testing.T, folder string) {
		s, sentKey := inheritStrictFiles(t, folder)
		delivered := strings.Fields(textOfFile(t, filepath.Join(folder, "provider.txt")))
		for _, key := range []string{sentKey(1, 0), sentKey(6, 0), keyOfSecondRefund(11), keyOfSecondRefund(12)} {
			if !slices.Contains(delivered, key) {
				t.Fatalf("the release has not delivered %s", key)
			}
		}
		owed := map[string]int{"ch_x2": 1}

		s.expect(exitPartial, doubtedFile+" --yes", "doubt:equal-requests")
		s.wantRequests(owed)
		s.expect(exitDone, doubtedFile+" --yes --accept doubt:equal-requests", "The repair is complete")
		owed[s.sentKeyOf(keyOfRefund("doubted", 31))] = 1
		owed[s.sentKeyOf(keyOfRefund("doubted", 32))] = 1
		s.wantRequests(owed)

		// The files keep a sequence, so each resend below is late.
		s.expect(exitDone, matchedFile+" --yes --accept doubt:late-row", "The repair is complete")
		owed[keyOfRefund("matched", 26)] = 1
		owed[keyOfRefund("matched", 27)] = 1
		s.wantRequests(owed)
		s.wantWithoutReceipt("matched", "")
		s.wantText(`select string_agg(refund_id, ' ' order by id) from public.orders where id in (24, 25)`, "re_24 re_25")

		s.expect(exitPartial, redoneFile+" --redo --yes", keyOfSecondRefund(12))
		s.expect(exitDone, "review decide "+keyOfSecondRefund(12)+" confirm --receipt re_seen --note seen --force")
		rest := redoneFile + " --redo --yes"
		// Where the release's canary has gone on to order 13, order 12 is late.
		if s.provider.Delivered(keyOfSecondRefund(13)) > 0 {
			s.expect(exitPartial, rest, "doubt:late-row")
			rest += " --accept doubt:late-row"
		}
		s.expect(exitDone, rest, "The repair is complete")
		owed[keyOfSecondRefund(13)] = 1
		owed[keyOfSecondRefund(14)] = 1
		s.wantRequests(owed)
		s.wantWithoutReceipt("redone", "")

		// The release has planned order 9, so only a new read can spare it a second refund.
		s.refundByHand("ch_x9")
		s.expect(exitPartial, keyedFile+" --yes", keyOfRefund("keyed", 5), keyOfRefund("keyed", 6))
		s.expect(exitDone, "review resend "+keyOfRefund("keyed", 5)+" --note funded")
		s.expect(exitDone, "review decide "+keyOfRefund("keyed", 6)+" resend --note lost --force")
		s.expect(exitDone, keyedFile, "no longer found, and is left alone: 9")
		// The dump was restored under another name, as a copy would be.
		s.expect(exitDone, keyedFile+" --yes --accept doubt:late-row --accept doubt:copied-keys", "The repair is complete")
		// A refused refund needs a new key, and one that may have arrived needs the same.
		for _, key := range []string{"ch_x9", sentKey(5, 1), sentKey(6, 0), sentKey(7, 0), sentKey(8, 0)} {
			owed[key] = 1
		}
		s.wantRequests(owed)
		s.wantBody(sentKey(8, 0), `{"amount":80,"charge":"ch_x8","currency":"eur"}`)
		s.wantWithoutReceipt("keyed", "2 9")
	})
}
