package edits

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// wasMiscomputed reports whether a release up to 0.8.0 has sent a step with a program that its jq got wrong. Computing
// that request again would give today's result, and not what has left.
func (h *History) wasMiscomputed(version *fileVersion, kind string) bool {
	key := "providers." + kind + ".request"
	program, _ := h.textOf(version.Meaning[key]) // An unknown text is not today's, and counts as different anyway.
	return version.Meaning[key+record.CorrectedJQ] == "" && jq.IsCorrected(program)
}
