package reads

import (
	"strings"

	"reprise.dev/reprise/batch/slips"
)

// Findings returns the doubts that the reads so far have shown, beside those of [Asker.UnseenMembers].
func (a *Asker) Findings() (findings []slips.Finding) {
	clients, _ := a.clients() // Without clients there were no answers.
	var roundings []string
	for _, c := range clients {
		if rounding := c.nearEdge.Load(); rounding != nil {
			roundings = append(roundings, c.read.Name+" ("+*rounding+")")
		}
	}
	if len(roundings) > 0 {
		findings = append(findings, slips.Finding{Name: slips.InexactAmount, Example: strings.Join(roundings, ", ")})
	}
	return findings
}
