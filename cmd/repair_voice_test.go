package cmd

import (
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
)

const creditsConfig = `
[handlers.credits]
events = ["pedido.pago"]
program = '{effects: [{kind: "credit", content: {account: .key, cents: 870, rate: 0.1}}]}'
[effects.credit]
mode = "apply"
provider = "books"
[providers.books]
statement = "insert into credits values (@account, @cents)"
`

func TestRepair_SaysOnlyWhatApplies(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, creditsConfig)
	s.configure("[effects."+notify+"]\nmode = \"aplicar\"\non_failure = \"manter\"\nprovider = \"p\"\n", "")
	s.exec(`create table credits (account text, cents bigint)`)
	s.archive(7)
	s.want(exitDone, "repair", "--positions", "1:2", "--nothing-sent", "--yes")

	// The sum has neither what was sent before nor what an approval leaves out.
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:7")
	s.want(exitDone, "replay", "run", "sim")
	wantCells(t, s.want(exitDone, "replay", "approve", "sim", "--dry-run", "--without-order", "P-7").out,
		"cents 3,480 (also: rate 0.4)")

	printed := s.want(exitDone, repairArgs(sends...)...).out
	wantCells(t, printed, "cents 4,350 (also: rate 0.5)", "2 are already done",
		"was sent: 1 row\n", "7 wanted = 7 done\n")
	noise := regexp.MustCompile(`linhas|poison|orders|partitions|[0-9a-f]{64}| 0 `).FindString(printed)
	if noise != "" || strings.Count(printed, "\n") > 25 {
		t.Errorf("has %q, or more than 25 lines:\n%s", noise, printed)
	}
	if booked := s.int(`select sum(cents)::int from credits`); booked != 7*870 {
		t.Errorf("%d cents are booked", booked)
	}
	wantPhrases(t, s.want(exitDone, repairArgs("--yes", "--verbose")...).out, "0 uncertain", "intact, head")
}

var progressLine = regexp.MustCompile(
	`(?m)^(\S+ .* of [\d,]+ (events?|parts)\b.*|\S+ [a-z, ]+ ([\d.]+%|—)(  .*)?|` +
		`\S+: [\d,]+ (rows? read|events?)|\S+: the provider was asked about .*)\n`)

// withoutProgress leaves what stays on a terminal. A pipe gets a line of progress every few seconds, so their number
// depends on the load.
func withoutProgress(errout string) string { return progressLine.ReplaceAllString(errout, "") }

func wantAtMostLines(t *testing.T, printed string, most int) {
	t.Helper()
	t.Log("\n" + printed)
	if lines := strings.Count(printed, "\n"); lines > most {
		t.Errorf("got %d lines, want at most %d", lines, most)
	}
}

func TestRepairFile_FitsAScreen(t *testing.T) {
	s := newWinterShop(t, textOfFile(t, "manual/repair.md"))
	printed := s.want(exitDone, "repair", s.path, "--nothing-sent", "--yes")
	wantPhrases(t, printed.out, "cents 32,200", "The repair is complete. Nothing in it needs a person.\n")
	wantAtMostLines(t, printed.out+withoutProgress(printed.errout), 25)

	// Support looks a row up without having the file.
	s.answers("explain coupon/7", exitDone, "coupon.refund: applied")
	listed := s.want(exitDone, "effects", "--outcome", "registered", "--replay", "apply-coupon.rows-1").out
	wantPhrases(t, listed, " KEY ", "sum of the listed coupon.refund: cents 2,420\n")
	s.answers("review list --kind coupon.refund", exitDone, "no uncertain effect matches")
	s.answers("effects --replay nobody", exitDone, "nobody")
}

func TestRepairFile_UndoNamesWhatStands(t *testing.T) {
	s := newCouponShop(t, "select id,", "select placed_at as time, id,",
		"refused_statuses = [422]", `log = { match = { id = "Order" }, receipt = "Refund" }
		undo = "update orders set refund_id = null where id = @id"`)
	export := seedFile(t, "refunds.csv", "Refund,Order,At", "re_2,2,2026-10-14T12:00:05Z")
	s.repairs(exitDone, "", "--yes", "--sent", export, "--sent-is-complete")
	wantPhrases(t, s.want(exitDone, s.args("--undo")...).out, "1 step was sent before the repair, and is not undone", ": 2 refund\n")
}

func TestExplain_AnUncertainEffectMayHaveBeenSent(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(1)
	s.provider.Script(effectKey(1), faultprovider.ActThenDrop)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:1", "--apply")
	s.answers("explain P-1", exitDone, "nothing was sent")
	s.want(exitPartial, "replay", "run", "a")
	s.answers("explain P-1", exitDone, "nothing is known to have arrived; 1 effect is uncertain")
}
