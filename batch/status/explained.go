package status

import (
	"strings"

	"reprise.dev/reprise/batch/record"
)

// explainedChecks has the open checks that each undecided deploy explains, newest first. They are no findings of their
// own, so that one cause is one finding.
type explainedChecks map[string][]string

// take puts a check under its deploy. It reports false if the check has to stand for the deploy, which is so for the
// newest one of a deploy that was put off.
func (e explainedChecks) take(v record.Verdict, needs []Finding) bool {
	e[v.Under] = append(e[v.Under], v.Replay)
	return e.findingOf(v.Under, needs) != nil
}

func (e explainedChecks) findingOf(deploy string, needs []Finding) *Finding {
	for i, f := range needs {
		if (f.Kind == Change && f.Subject == deploy) || (f.Kind == Check && f.Subject == e[deploy][0]) {
			return &needs[i]
		}
	}
	return nil
}

// tell names the checks in the findings that stand for them.
func (e explainedChecks) tell(needs []Finding) {
	for deploy, checks := range e {
		if len(checks) > mostChecks {
			checks = append(checks[:mostChecks:mostChecks], "…")
		}
		if finding := e.findingOf(deploy, needs); finding != nil {
			finding.Details = append(finding.Details, inBothLanguages("checks that wait for a decision about %s: %s",
				"verificações que esperam uma decisão sobre %s: %s", deploy, strings.Join(checks, ", ")))
		}
	}
}
