package cmd

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// newShopWithVouchers has a file that pays even orders in cash, and odd ones by a voucher.
func newShopWithVouchers(t *testing.T, steps ...string) *couponShop {
	t.Helper()
	s := newCouponShop(t)
	s.writeSteps(steps...)
	return s
}

func (s *couponShop) writeSteps(steps ...string) {
	const rows = `rows = "select id, email, cents, id % 2 = 0 as is_cash, id % 2 = 1 as is_credit from orders order by id"`
	s.write(rows + strings.Join(steps, ""))
}

func paymentStep(name, keys string) string {
	return fmt.Sprintf("\n[[step]]\nname = %q\nurl = 'URL/%[1]s'\nrequest = '{body: .content.cents}'\n%s", name, keys)
}

const (
	onlyCash      = "when = 'is_cash'"
	onlyCredit    = "when = 'is_credit'"
	notingStep    = "\n[[step]]\nname = 'note'\nstatement = 'update orders set refund_id = @id where id = @id'"
	voucherOfEach = "\n[[step]]\nname = 'voucher'\nurl = 'URL/voucher'\nper = 'email'\n" + onlyCredit +
		"\nrequest = '{body: ([.content.rows[].cents] | add)}'"
)

var advisedApproval = regexp.MustCompile(`replay approve \S+( --accept \S+)?( --without-order \S+)+`)

// approveAsAdvised runs the approval that an output names.
func (s *couponShop) approveAsAdvised(output string) {
	s.t.Helper()
	advised := strings.Fields(strings.ReplaceAll(advisedApproval.FindString(output), "'", ""))
	if len(advised) == 0 {
		s.t.Fatalf("no approval leaves anything out:\n%s", output)
	}
	s.withFile().want(exitDone, advised...)
}

func TestP1_RepairFile_SwappedStepsPayNobodyTwice(t *testing.T) {
	s := newShopWithVouchers(t, paymentStep("refund", onlyCredit), paymentStep("voucher", onlyCash))
	s.stopAfterCanary()
	s.writeSteps(paymentStep("refund", onlyCash), paymentStep("voucher", onlyCredit))
	s.approveAsAdvised(s.want(exitPartial, s.args()...).out)
	s.want(exitPartial, s.args("--yes")...)
	s.wantGot("/refund", "10 30 40 60 80")
	s.wantGot("/voucher", "20 50 70")
}

func TestP1_RepairFile_AGroupReplacesAStep(t *testing.T) {
	s := newShopWithVouchers(t, paymentStep("refund", ""), notingStep)
	s.stopAfterCanary()
	s.writeSteps(paymentStep("refund", onlyCash), notingStep, voucherOfEach)
	s.want(exitDone, s.args()...)
	s.want(exitPartial, s.args("--yes")...)
	s.want(exitPartial, s.args("--is-right", "all")...)
	s.want(exitDone, s.args()...)
	stopped := s.want(exitPartial, s.args("--yes")...).out
	wantPhrases(t, stopped, "doubt:replaced-step", "no longer gives them: 1, 3")
	s.approveAsAdvised(stopped)
	s.want(exitPartial, s.args("--yes")...)
	s.wantGot("/refund", "10 20 30 40 60 80")
	s.wantGot("/voucher", "50 70")
}

func TestP1_RepairFile_AStepReplacesAGroup(t *testing.T) {
	s := newShopWithVouchers(t, strings.Replace(voucherOfEach, onlyCredit, "", 1))
	s.repairs(exitDone, "", "--yes")
	s.writeSteps(paymentStep("refund", onlyCash), voucherOfEach)
	s.looksAndRepairs(exitPartial, "doubt:replaced-step doubt:empty-groups")
	s.wantGot("/refund", "")
}

func TestP1_RepairFile_DoubtsAChangedID(t *testing.T) {
	s := newShopWithVouchers(t, paymentStep("refund", ""))
	s.stopAfterCanary()
	s.edit("select id, email, cents,", "select 'ch_' || id as id, email, cents - 1 as cents,")
	s.looksAndRepairs(exitPartial, "doubt:changed-id")
	s.wantGot("/refund", "10 20 30")
}

func TestP26_RepairFile_DoubtsAStepThatNoGroupGets(t *testing.T) {
	s := newShopWithVouchers(t, paymentStep("refund", onlyCash), voucherOfEach)
	s.repairs(exitPartial, "doubt:empty-groups", "--yes")
	s.wantGot("/refund", "")
	s.writeSteps(paymentStep("refund", onlyCash), notingStep, voucherOfEach)
	s.looksAndRepairs(exitDone, "")
	s.wantGot("/voucher", "10 30 50 70")
}
