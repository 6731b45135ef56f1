package histories_test

import (
	"fmt"
	"strings"

	"reprise.dev/reprise/batch/exports/seed"
)

// bounceStep lets the last message of a thread fail after the provider has accepted it, and seeds an export that shows
// so. From then on the oracle treats its request like one that was refused.
func (w *world) bounceStep(s step) {
	failing, found := pick(w.rowsWhere(func(r row) bool {
		sent := w.delivery(r.Key)
		isOriginal := sent != nil && sent.sort == sent.kind && sent.answer == ok && w.lastOf(sent.thread) == sent
		return isOriginal && r.Result == "aplicado" && !r.Purged && !w.purged[sent.id] && !w.statement
	}), s.a)
	if !found {
		return
	}
	w.say("%s bounces", failing.Key)
	report := must(seed.Run(w.ctx, w.pools["reviewer"], seed.Options{
		Handlers: w.handlers(), Rules: w.productRules(), Apply: true, Note: "an export", Files: []string{"-"},
		SkipRejected: true,
		Stdin:        strings.NewReader(fmt.Sprintf(`{"key":%q,"status":"bounced","sent_at":"2090-01-01T00:00:00Z"}`, failing.Key)),
	}))
	if report.Reviews() != 1 {
		w.fail("bounce is lost", "%+v", report)
	}
	sent := w.delivery(failing.Key)
	sent.delivered = false
	sent.answer = refused
	w.known[failing.Key] = knowledge{last: sent}
	w.backup = nil // A restore would need the export again.
	w.meet("bounce")
}
