package sheet

import (
	"cmp"
	"sort"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/text"
)

// stages describe the work of a running replay.
var stages = map[replay.Stage]text.Text{
	replay.Projecting: {"reading events", "lendo eventos"},
	replay.Writing:    {"writing state", "gravando o estado"},
	replay.Working:    {"effects", "efeitos"},
}

func (s Sheet) ProgressLine(p replay.Progress) string {
	done := 0
	for _, part := range p.Partitions {
		if part.Done {
			done++
		}
	}
	d := replay.CompletionOf(p.Replay, &p)
	line := s.Say(text.Text{"%s %s", "%s %s"}, p.Replay.ID, replay.ActivityOf(p.Replay, p.Signs()))
	if p.Replay.Staged && p.Replay.State == replay.Running {
		stage := stages[p.Stage]
		if p.Replay.Mode == replay.Simulate && p.Stage == replay.Writing {
			stage = text.Text{"computing state", "calculando o estado"}
		}
		line += ", " + s.S(stage)
	}
	unit := text.Text{"%s of %s {event|events}", "%s de %s {evento|eventos}"}
	if p.Stage == replay.Writing && p.StateEvents == 0 {
		unit = text.Text{"%s of %s parts", "%s de %s partes"}
	}
	line += " " + s.Percent(d.Part, d.Whole) + "  " + s.Say(unit, d.Part, d.Whole)
	if rate := s.Rate(d, p.Speed); rate != "" {
		line += "  " + rate
	}
	if left := s.Left(d, p.Speed); left != "" {
		line += "  " + left
	}
	if s.IsVerbose {
		line += s.Say(text.Text{"  partitions %s/%s", "  partições %s/%s"}, done, len(p.Partitions))
	}
	for _, kind := range Kinds(p.Total) {
		line += "  " + text.CleanLine(kind) + ": " + cmp.Or(s.effectOutcomes(p.Replay, p.Total.Effects[kind]), text.None)
	}
	if !p.Replay.Waiting.IsZero() {
		line += s.Say(text.Text{"  waits: %s", "  espera: %s"}, p.Replay.Waiting)
	}
	return line
}

func Kinds(c replay.Counters) []string {
	names := make([]string, 0, len(c.Effects))
	for k := range c.Effects {
		names = append(names, k)
	}
	sort.Strings(names)
	return names
}
