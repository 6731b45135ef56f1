package text

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Activity returns the name of what a replay does.
func (p *Printer) Activity(does record.Activity) string {
	switch does {
	case record.Stalled:
		return p.S(StateStalled)
	case record.Waiting:
		return p.S(StateWaiting)
	case record.Pausing:
		return p.S(StatePausing)
	}
	return p.Word(string(does))
}

// Rate returns the effects or the events per second, whichever the completion counts; "" if it is unknown, nothing
// moves, or the stage counts neither.
func (p *Printer) Rate(d record.Completion, v record.Speed) string {
	if !v.Moves() || d.Stage == record.Writing {
		return ""
	}
	if d.CountsEffects() {
		return p.S(EffectsPerSecond, p.PerSecond(v.Effects))
	}
	return p.S(PerSecond, p.PerSecond(v.PerSecond))
}

// PerSecond returns a rate with a decimal place if it is low.
func (p *Printer) PerSecond(rate float64) string {
	if rate < 10 {
		return p.Decimal(rate, 1)
	}
	return p.Decimal(rate, 0)
}

// Completion returns the completion in few columns: the stage of an apply before its effects, or a percentage.
func (p *Printer) Completion(d record.Completion) string {
	switch {
	case !d.Known || d.Whole == 0:
		return None
	case d.Early && d.Stage == record.Projecting:
		return "1/3 " + p.Share(d.Part, d.Whole)
	case d.Early:
		return "2/3 " + p.Share(d.Part, d.Whole)
	}
	return p.Percent(d.Part, d.Whole)
}

// AtMost is for the partitions that a replay asks for, because a small scope gets fewer.
var AtMost = bilingual.Text{"at most %s", "no máximo %s"}

// Left says how long a replay still takes, or "" if that is not known. Before the last stage only the end of the
// present one can be foreseen, and that must not pass for the end of the replay.
func (p *Printer) Left(d record.Completion, v record.Speed) string {
	switch {
	case v.Left <= 0:
		return ""
	case d.Early:
		return p.S(bilingual.Text{"stage ends in %s", "etapa acaba em %s"}, p.Duration(v.Left))
	}
	return p.S(StatusLeft, p.Duration(v.Left))
}
