package match

import (
	"time"

	"reprise.dev/reprise/batch/exports/matcher"

	"reprise.dev/reprise/schema/bilingual"
)

// Failures are what a list shows of refunds or messages that have failed. They decide nothing, but a ledger that does
// not know them could take a failed refund for paid, or pay it again after support has.
type Failures struct {
	// OfOpen has the failed lines that may be of open effects.
	OfOpen []CitedLine `json:",omitempty"`
	// OfDone has the failed lines that may be of done effects.
	OfDone []CitedLine `json:",omitempty"`
	// MadeUpFor has the newest line by which somebody may have made up for an effect that has failed.
	MadeUpFor []CitedLine `json:",omitempty"`
}

// CitedLine is a line of a list, with the effect that it bears on.
type CitedLine struct {
	Key     string
	Version time.Time
	// Place is the file and the line.
	Place   string
	Time    time.Time
	Receipt string `json:",omitempty"`
}

func (r *reading) findFailures() (found Failures) {
	cited := func(e *matcher.Effect, line *matcher.Line, at matcher.Instant, receipt string) CitedLine {
		place := Effect{Line: line.Number, File: r.files[line.File].name}.source(r.options.File)
		return CitedLine{Key: e.Key, Version: e.Entry.Version, Place: place, Time: at.Time(), Receipt: receipt}
	}
	for _, failed := range r.FailedReceipts() {
		found.OfOpen = append(found.OfOpen, cited(failed.Effect, failed.Line, failed.Line.At, failed.Receipt))
	}
	late, _ := r.LateFailures()
	for _, failure := range late {
		lines := &found.MadeUpFor
		if failure.Effect.Entry.IsDone() {
			lines = &found.OfDone
		}
		*lines = append(*lines, cited(failure.Effect, failure.Line, failure.Until, failure.Receipt))
	}
	if found.OfDone != nil {
		r.warnings = append(r.warnings, bilingual.Errorf("the list shows a failure for effects that are done (%d, such as %s)",
			"a lista mostra uma falha para efeitos concluídos (%d, como %s)", len(found.OfDone), found.OfDone[0].Key))
	}
	return found
}
