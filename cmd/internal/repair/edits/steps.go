package edits

import (
	"slices"
	"strings"

	"reprise.dev/reprise/ledger"
)

// StepVersion is a step as one version of its file had it.
type StepVersion struct {
	// Request and Statement are whole texts. Host has its scheme, and is empty for a step without a URL.
	Request, Statement, Host string
	// URLDigest is a result of [DigestOfURL].
	URLDigest string
}

// DigestOfURL returns the digest of a URL. A replay stores only that and the host.
func DigestOfURL(url string) string { return digestOfText(url) }

// stepOf returns a step as a version of the file had it. isKnown is false if the version lacks the step, or if one of
// its texts is no longer known.
func (h *History) stepOf(version *fileVersion, kind string) (step StepVersion, isKnown bool) {
	if known, isRead := version.steps[kind]; isRead {
		return known.StepVersion, known.isKnown
	}
	prefix := "providers." + kind + "."
	url, hasStep := version.Meaning[prefix+"url"]
	statement := version.Meaning[prefix+"statement"]
	if version.Statement != nil {
		statement = *version.Statement
	}
	var hasRequest, hasStatement bool
	step.Request, hasRequest = h.textOf(version.Meaning[prefix+"request"])
	step.Statement, hasStatement = h.textOf(statement)
	step.Host, _, _ = strings.Cut(url, "/…")
	step.URLDigest = digestOfSetting(url)
	if version.steps == nil {
		version.steps = map[string]readStep{}
	}
	version.steps[kind] = readStep{step, hasStep && hasRequest && hasStatement}
	return step, version.steps[kind].isKnown
}

type readStep struct {
	StepVersion
	isKnown bool
}

// StepOf returns the form of the step under which an effect was last tried. An effect that a restore has put into the
// ledger belongs to no apply, so its form is known only if the step has never changed.
func (h *History) StepOf(key, execution string) (step StepVersion, isKnown bool) {
	_, kind, _ := ledger.SplitKey(key)
	if last := h.lastVersionOf(key, execution); last != nil {
		return h.stepOf(last, kind)
	}
	if versions := h.VersionsOfStep(kind); len(versions) == 1 {
		return versions[0], true
	}
	return step, false
}

// VersionsOfStep returns each form in which a step may have been sent.
func (h *History) VersionsOfStep(kind string) (steps []StepVersion) {
	for _, version := range h.byName {
		if step, isKnown := h.stepOf(version, kind); isKnown && !slices.Contains(steps, step) {
			steps = append(steps, step)
		}
	}
	return steps
}
