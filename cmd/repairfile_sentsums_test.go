package cmd

import (
	"strings"
	"testing"
)

func TestP32_RepairFile_SumsAndListHaveWhatIsSent(t *testing.T) {
	s := newCouponShop(t, `{body: "\(.content.id):\(.content.cents)"}`,
		`{headers: {"X-Token": "hush"}, body: {order_id: .content.id, amount: (.content.cents * 100 | tostring)}}`,
		`{body: "\(.content.email):\([.content.rows[].cents] | add)"}`, `{body: {total: ([.content.rows[].cents] | add / 10)}}`,
		"refund_id is null", "refund_id is null and id < 3", "= @refund_receipt", "= 'noted'", "receipt = \"id\"\n", "")
	wantCells(t, s.want(exitDone, s.args()...).out, "amount 3,000 (in the requests)", "total 3 (in the requests)")
	preview := s.withFile().want(exitDone, "replay", "approve", "coupon.rows-1", "--dry-run")
	wantPhrases(t, preview.out+preview.errout, "add up to amount 3,000")
	wantPhrases(t, s.want(exitDone, s.args("--yes")...).out, "cents 30; in the requests: amount 3,000")

	s.edit("* 100", "* 1", "id < 3", "id < 5")
	s.run(s.args()...)
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "as planned then: cents 30; in the requests: amount 3,000")
	var ends []string
	for line := range strings.Lines(s.exportedRows()) {
		cells := strings.Split(strings.ReplaceAll(strings.TrimSpace(line), `"`, ""), ",")
		ends = append(ends, strings.Join(cells[len(cells)-8:len(cells)-6], "|"))
	}
	const want = "refund sent amount|mail sent total 1000|3 2000| 30|7 40|"
	if got := strings.Join(ends, " "); got != want {
		t.Errorf("before its statuses, keys and reasons the export has %q, want %q", got, want)
	}
	s.wantText(`select passos #>> '{coupon.refund,RequestsDone,0,Total}' from reparo`, "3070")
	shown := s.want(exitDone, "review", "show", keyOfStep(1, "refund")).out
	if !strings.Contains(shown, `"amount":"1000"`) || strings.Contains(shown, "hush") {
		t.Errorf("review show prints:\n%s", shown)
	}
}
