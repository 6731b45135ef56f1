package counts

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// findingsOfReads returns the doubts about reads that may not protect the steps as their author expects.
func (c *counter) findingsOfReads() []slips.Finding {
	var takingAnyAnswer []string
	var findings []slips.Finding
	for _, read := range c.File.Reads {
		if reads.TakesAnyAnswer(read.Columns) {
			takingAnyAnswer = append(takingAnyAnswer, read.Name)
		}
		guarded := c.stepsGuardedBy(read)
		first := c.File.Steps[0]
		if late := slices.IndexFunc(guarded, func(step *file.Step) bool { return step != first }); late >= 0 {
			example := read.Name + " → " + first.Name + " → " + guarded[late].Name
			findings = append(findings, slips.Finding{Name: "doubt:late-request", Kind: guarded[late].Kind, Example: example})
		}
	}
	rows := c.Record.Lists[rowstore.Rows]
	findings = append([]slips.Finding{
		{Name: slips.AnswerMember, Example: strings.Join(slices.Concat(rows.UnseenMembers, rows.OtherUnseenMembers), ", ")},
		{Name: "doubt:any-answer", Example: strings.Join(takingAnyAnswer, ", ")},
	}, slices.Concat(rows.FindingsOfReads, findings)...)
	return slices.DeleteFunc(findings, func(found slips.Finding) bool { return found.Example == "" })
}

// stepsGuardedBy returns the steps that go to the provider which a read asks.
func (c *counter) stepsGuardedBy(read *file.Read) (guarded []*file.Step) {
	for _, step := range c.File.Steps {
		if read.Guards(step) {
			guarded = append(guarded, step)
		}
	}
	return guarded
}
