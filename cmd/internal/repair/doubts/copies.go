package doubts

import (
	"context"
	"strings"
	"sync"

	"reprise.dev/reprise/batch/record/slips"
)

// doubtCopiedKeys is for a repair that was planned before its database was copied. The copy would send the same
// idempotency keys as the original, and a provider that both use would answer without paying.
func (p *Detector) doubtCopiedKeys(ctx context.Context) error {
	ownMark := sync.OnceValues(func() (string, error) { return p.Printer.Planner.KeyMark(ctx) })
	var steps []string
	for _, count := range p.Tally.Steps {
		mark := p.Printer.Planner.Record.Steps[count.Kind].KeyMark
		if !count.HasRequestsToSend() || mark == "" {
			continue
		}
		todaysMark, err := ownMark()
		if err != nil {
			return err
		}
		if mark != todaysMark {
			steps = append(steps, count.Step.Name)
		}
	}
	if len(steps) > 0 {
		found := slips.Finding{Name: "doubt:copied-keys", Example: strings.Join(steps, ", ")}
		p.Session.ShowFinding(found)
		p.findings = append(p.findings, found)
	}
	return nil
}
