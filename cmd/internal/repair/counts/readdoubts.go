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
	var takingAnyAnswer, askingByID []string
	var findings []slips.Finding
	for _, read := range c.File.Reads {
		if reads.TakesAnyAnswer(read.Columns) {
			takingAnyAnswer = append(takingAnyAnswer, read.Name)
		}
		guarded := c.stepGuardedBy(read)
		if guarded == nil {
			continue
		}
		if first := c.File.Steps[0]; guarded != first {
			example := read.Name + " → " + first.Name + " → " + guarded.Name
			findings = append(findings, slips.Finding{Name: "doubt:late-request", Kind: guarded.Kind, Example: example})
		}
		if others := c.columnsAskedBesideID(read); len(others) > 0 {
			askingByID = append(askingByID, read.Name+" (id, "+strings.Join(others, ", ")+")")
		}
	}
	rows := c.Record.Lists[rowstore.Rows]
	findings = append([]slips.Finding{
		{Name: slips.AnswerMember, Example: strings.Join(rows.UnseenMembers, ", ")},
		{Name: "doubt:unseen-member", Example: strings.Join(rows.OtherUnseenMembers, ", ")},
		{Name: "doubt:any-answer", Example: strings.Join(takingAnyAnswer, ", ")},
		{Name: "doubt:id-in-read", Example: strings.Join(askingByID, ", ")},
	}, findings...)
	return slices.DeleteFunc(findings, func(found slips.Finding) bool { return found.Example == "" })
}

// stepGuardedBy returns the first step that goes to the provider which a read asks, or nil.
func (c *counter) stepGuardedBy(read *file.Read) *file.Step {
	for _, step := range c.File.Steps {
		hasSameContract := read.Provider.Like != "" && read.Provider.Like == step.Provider.Like
		if hasSameContract || step.Destination() == read.Destination() {
			return step
		}
	}
	return nil
}

// columnsAskedBesideID returns the other columns of a read's request, if that has the row's id too. Two orders of one
// charge then make different requests, so nothing shows that the first order's refund has changed the second's answer.
func (c *counter) columnsAskedBesideID(read *file.Read) (others []string) {
	request := jq.Outline(read.Provider.Request)
	if read.Provider.Request == "" || !request.Reads("content", "id") {
		return nil
	}
	for _, column := range c.Columns {
		if column.Name != "id" && request.Reads("content", column.Name) {
			others = append(others, column.Name)
		}
	}
	return others
}
