package reads

import (
	"reprise.dev/reprise/batch/teamcode/pages"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record/slips"
)

// A read fetches one page. If the refund that its program looks for stands on a later page, the program would take the
// order for unrefunded. So an answer that announces another page is no evidence.

// MorePages is the doubt about an answer that has only the beginning of a list.
const MorePages slips.Name = "doubt:more-pages"

// refuseFirstPage returns an error for an answer in which a list that the program reads goes on.
func (m *answerMembers) refuseFirstPage(answer provider.Reading, body any) error {
	if sign := pages.Next(m.program, pages.Answer{Headers: answer.Headers, Body: body, Limit: answer.Limit}); sign != "" {
		return slips.Finding{Name: MorePages, Example: sign}.Explain()
	}
	return nil
}
