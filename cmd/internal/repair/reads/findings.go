package reads

import (
	"strings"

	"reprise.dev/reprise/batch/record/slips"
)

// Findings returns the doubts that the reads so far have shown, beside those of [Asker.UnseenMembers].
func (a *Asker) Findings() (findings []slips.Finding) {
	clients, _ := a.clients() // Without clients there were no answers.
	var roundings, shared []string
	for _, c := range clients {
		if rounding := c.nearEdge.Load(); rounding != nil {
			roundings = append(roundings, c.read.Name+" ("+*rounding+")")
		}
		if column := c.subjects.firstShared(); column != "" {
			shared = append(shared, c.read.Name+" ("+column+")")
		}
	}
	if len(roundings) > 0 {
		findings = append(findings, slips.Finding{Name: slips.InexactAmount, Example: strings.Join(roundings, ", ")})
	}
	if len(shared) > 0 {
		findings = append(findings, slips.Finding{Name: "doubt:read-columns", Example: strings.Join(shared, ", ")})
	}
	return findings
}
