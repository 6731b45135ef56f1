package sheet

import (
	"cmp"
	"sort"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// stages describe the work of a running replay.
var stages = map[record.Stage]bilingual.Text{
	record.Projecting: {"reading events", "lendo eventos"},
	record.Writing:    {"writing state", "gravando o estado"},
	record.Working:    {"effects", "efeitos"},
}

func (s Sheet) ProgressLine(p record.Progress) string {
	done := 0
	for _, part := range p.Partitions {
		if part.Done {
			done++
		}
	}
	d := record.CompletionOf(p.Replay, &p)
	line := s.Say(bilingual.Text{"%s %s", "%s %s"}, p.Replay.ID, record.ActivityOf(p.Replay, p.Signs()))
	if p.Replay.Staged && p.Replay.State == record.Running {
		stage := stages[p.Stage]
		if p.Replay.Mode == record.Simulate && p.Stage == record.Writing {
			stage = bilingual.Text{"computing state", "calculando o estado"}
		}
		line += ", " + s.S(stage)
	}
	unit := bilingual.Text{"%s of %s {event|events}", "%s de %s {evento|eventos}"}
	if p.Stage == record.Writing && p.StateEvents == 0 {
		unit = bilingual.Text{"%s of %s parts", "%s de %s partes"}
	}
	line += " " + s.Percent(d.Part, d.Whole)
	switch {
	case d.CountsEffects():
		line += "  " + s.Sent(d)
	case !s.IsOfRepairFile: // A plan of a few rows still passes the events of all the others.
		line += "  " + s.Say(unit, d.Part, d.Whole)
	}
	if rate := s.Rate(d, p.Speed); rate != "" {
		line += "  " + rate
	}
	if left := s.Left(d, p.Speed); left != "" {
		line += "  " + left
	}
	if s.IsVerbose {
		line += s.Say(bilingual.Text{"  partitions %s/%s", "  partições %s/%s"}, done, len(p.Partitions))
	}
	// A terminal cuts the end of the line, and the reason for a wait matters more than the counts.
	if !p.Replay.Waiting.IsZero() {
		line += s.Say(bilingual.Text{"  waits: %s", "  espera: %s"}, p.Replay.Waiting)
	}
	for _, kind := range Kinds(p.Total) {
		line += "  " + text.CleanLine(kind) + ": " + cmp.Or(s.effectOutcomes(p.Replay, p.Total.Effects[kind]), text.None)
	}
	return line
}

func Kinds(c record.Counters) []string {
	names := make([]string, 0, len(c.Effects))
	for k := range c.Effects {
		names = append(names, k)
	}
	sort.Strings(names)
	return names
}
