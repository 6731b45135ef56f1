package match

import (
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/schema/bilingual"
)

// Failures are what a list shows of refunds or messages that have failed. They decide nothing, but a ledger that does
// not know them could take a failed refund for paid, or pay it again after support has.
type Failures struct {
	// OfOpen has the failed lines that may be of open effects.
	OfOpen []CitedLine `json:",omitempty"`
	// OfDone has the failed lines that have the receipts of done effects.
	OfDone []CitedLine `json:",omitempty"`
	// MadeUpFor has the newest line by which somebody may have made up for an effect that has failed.
	MadeUpFor []CitedLine `json:",omitempty"`
}

// CitedLine is a line of a list, with the effect that it bears on.
type CitedLine struct {
	Key     string
	Version time.Time
	// Place is the file and the line.
	Place   string
	Time    time.Time
	Receipt string `json:",omitempty"`
}

func (j *judge) findFailures() (found Failures) {
	for _, e := range j.known {
		if e.kind != j.kind || !e.isOpen() || len(j.linesByValue[e.values[j.links[0].member]]) > mostHolders {
			continue
		}
		var failedReceipts []string
		for _, one := range j.linesOf(e) {
			receipt := j.bareReceipt(one)
			if j.hasFailed(one) && receipt != "" && j.list.mayBeSince(one, j.timing, e.firstAttempt.Add(-skew)) {
				failedReceipts = append(failedReceipts, receipt)
				found.OfOpen = append(found.OfOpen, j.cited(e, one))
			}
		}
		if substitute := j.newestSubstitute(e, failedReceipts); substitute != nil {
			cited := j.cited(e, substitute)
			cited.Receipt = ""
			found.MadeUpFor = append(found.MadeUpFor, cited)
		}
	}
	for _, one := range j.list.lines {
		if j.isFailureOfDone(one) && j.provenLines[one] {
			found.OfDone = append(found.OfDone, j.cited(j.owners[one], one))
		}
	}
	return found
}

// newestSubstitute returns a line that is newer than all that a reviewer knows of an effect's failure, or nil.
func (j *judge) newestSubstitute(e *effect, failedReceipts []string) (newest *line) {
	if awaitsResend := e.reason == "falhou-depois" || e.standing == isResent; !awaitsResend || e.knownFailure.IsZero() {
		return nil
	}
	since := e.knownFailure
	for _, one := range j.linesByValue[e.values[j.links[0].member]] {
		read := j.timing.stamps[one.index]
		mayStand := read.delivery.Step.CountsAsSent() && !slices.Contains(failedReceipts, j.bareReceipt(one))
		if mayStand && j.owners[one] == nil && read.at.After(since) {
			newest = one
			since = read.at
		}
	}
	return newest
}

func (j *judge) cited(e *effect, one *line) CitedLine {
	place := verdict{}
	place.cite(one)
	return CitedLine{
		Key: e.key, Version: e.version, Place: place.source(j.options.File), Time: j.timing.of(one),
		Receipt: j.bareReceipt(one),
	}
}

// bareReceipt returns a line's receipt as the ledger notes it. Some lists put a mail's id in angle brackets.
func (j *judge) bareReceipt(one *line) string { return strings.Trim(one.text(j.receiptColumn), "<>") }

func (j *judge) hasFailed(one *line) bool {
	return j.timing.stamps[one.index].delivery.Step == outcome.Failed
}

// isOutdated is true for a line of an older list, if a newer one has shown its receipt as failed.
func (j *judge) isOutdated(e *effect, one *line) bool {
	return slices.Contains(e.failedReceipts, j.bareReceipt(one))
}

func (j *judge) isFailureOfDone(one *line) bool {
	owner := j.owners[one]
	return j.hasFailed(one) && owner != nil && owner.kind == j.kind && owner.wasSent()
}

// noteLaterFailures names the done effects whose lines have failed. Only a seed can judge those without a receipt.
func (j *judge) noteLaterFailures() {
	var keys []string
	for _, one := range j.list.lines {
		if j.isFailureOfDone(one) {
			keys = append(keys, j.owners[one].key)
		}
	}
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	if len(keys) > 0 {
		j.warnings = append(j.warnings, bilingual.Errorf(
			"the list shows a failure for effects that are done (%d, such as %s). Give it to the repair with --sent too, which puts all of them before a reviewer",
			"a lista mostra uma falha para efeitos concluídos (%d, como %s). Dê-a também ao reparo com --sent, que leva todos a um revisor",
			len(keys), keys[0]))
	}
}
