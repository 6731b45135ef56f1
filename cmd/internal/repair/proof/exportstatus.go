package proof

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A step is done once its provider has taken the request, but a refund that is "pending" there may still fail. These
// columns tell finance which to watch.

// requestsOf returns a step and its undo, as far as they go to a provider.
func requestsOf(step *file.Step) (requests []*file.Step) {
	for _, one := range []*file.Step{step, step.Undo} {
		if one != nil && !one.IsStatement() {
			requests = append(requests, one)
		}
	}
	return requests
}

func (x *exporter) writeStatusTitles() {
	for _, step := range x.steps {
		for _, request := range requestsOf(step) {
			if request.IsUndo() {
				x.writeTitles(step.Name + " undo status")
			} else {
				x.writeTitles(step.Name + " status")
			}
		}
	}
}

func (x *exporter) writeStatuses(row *rowstore.Event, subjects []*rowstore.Event) {
	for i, step := range x.steps {
		subject := subjects[i]
		isOfRow := subject != nil && (step.Per == "" || subject.TellsOf(row, step))
		for _, request := range requestsOf(step) {
			if isOfRow {
				x.out.Text(providerStatus(request, subject.Entries[request.Kind]))
			} else {
				x.out.Text("")
			}
		}
	}
}

// providerStatus returns the provider's word in its answer to a step that is done. It is "accepted" for an answer
// without one, if the contract says that the outcome comes later.
func providerStatus(step *file.Step, entry rowstore.Entry) string {
	if !entry.Outcome.HasHappened() {
		return ""
	}
	answer, _ := step.Provider.ReadStored(entry.Answer)
	for _, name := range []string{"status", "Status", "state", "resultCode"} {
		if status := gjson.GetBytes(answer, name); status.Str != "" {
			return status.Str
		}
	}
	if entry.Outcome == rowstore.Done && !entry.IsConfirmed && step.Provider.IsOnlyAccepted(entry.Answer) {
		return "accepted"
	}
	return ""
}
