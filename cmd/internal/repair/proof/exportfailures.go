package proof

import (
	"cmp"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// Each step that leaves the database has a column for the reason of its failure, and one for its tenant if it has one.

func (x *exporter) writeFailureTitles() {
	for _, step := range x.steps {
		if x.TenantFinder(step) != nil {
			x.writeTitles(step.Name + " tenant")
		}
		if !step.IsStatement() {
			x.writeTitles(step.Name + " reason")
		}
	}
}

func (x *exporter) writeFailures(subjects []*rowstore.Event) {
	for i, step := range x.steps {
		subject := cmp.Or(subjects[i], new(rowstore.Event))
		found := subject.Entries[step.Kind]
		if x.TenantFinder(step) != nil {
			x.out.Text(cmp.Or(found.Tenant, rowstore.Cell(subject.Values, step.Effect.Tenant).String()))
		}
		if !step.IsStatement() {
			reason, cause := found.Failure()
			x.out.Text(strings.TrimSuffix(message.Word(reason).In(message.English)+": "+cause.Exact, ": "))
		}
	}
}
