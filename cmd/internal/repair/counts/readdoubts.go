package counts

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/jq"
	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// findingsOfReads returns the doubts about reads that may not protect the steps as their author expects.
func (c *counter) findingsOfReads() []slips.Finding {
	var takingAnyAnswer, askingByMany []string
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
		// Two orders of one charge that differ in a further column make different requests. Nothing then shows that the
		// first order's refund has changed the answer for the second.
		if asked := c.columnsAskedBy(read); len(guarded) > 0 && len(asked) > 1 {
			askingByMany = append(askingByMany, read.Name+" ("+strings.Join(asked, ", ")+")")
		}
	}
	rows := c.Record.Lists[rowstore.Rows]
	findings = append([]slips.Finding{
		{Name: slips.AnswerMember, Example: strings.Join(rows.UnseenMembers, ", ")},
		{Name: "doubt:unseen-member", Example: strings.Join(rows.OtherUnseenMembers, ", ")},
		{Name: "doubt:any-answer", Example: strings.Join(takingAnyAnswer, ", ")},
		{Name: "doubt:read-columns", Example: strings.Join(askingByMany, ", ")},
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

// columnsAskedBy returns the columns on which a read's request may depend.
func (c *counter) columnsAskedBy(read *file.Read) (asked []string) {
	request := jq.Outline(read.Provider.Request)
	for _, column := range c.Columns {
		if read.Provider.Request != "" && request.Reads("content", column.Name) {
			asked = append(asked, column.Name)
		}
	}
	return asked
}
