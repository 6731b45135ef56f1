package overview

import (
	"slices"
	"strconv"

	"charm.land/bubbles/v2/key"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/screen"
)

// nextStep is the one thing that a person does next about an entry. Its zero value is none.
type nextStep struct{ key, verb string }

// shownKey has brackets, because "a repair" would be read as an article and a noun.
func (s nextStep) shownKey() string {
	if s.key == "" {
		return ""
	}
	return "[" + s.key + "] "
}

// openingVerbs say why a person opens the screen behind a finding.
var openingVerbs = map[screen.ID]bilingual.Text{
	screen.Review: {"review", "revisar"}, screen.Effects: {"list", "listar"},
	screen.Failures: {"see why", "ver por quê"}, screen.Diff: {"see diff", "diferenças"},
	screen.Progress: {"see replay", "ver replay"},
}

// nextStepOf advises to decide the effects of an incident before its repair, because one approval then mends all.
func (m *Model) nextStepOf(shown entry, f status.Finding) nextStep {
	e := m.env
	k := m.env.Keys
	by := func(binding key.Binding, verb bilingual.Text) nextStep {
		return nextStep{binding.Help().Key, e.S(verb)}
	}
	var toReview int64
	for _, further := range shown.further {
		if further.Kind == status.Uncertain || further.Kind == status.Refused {
			toReview += further.Count
		}
	}
	answers := m.answersTo(shown)
	_, hasStoppedApply := shown.stoppedApply()
	isPaused := slices.ContainsFunc(shown.further, func(own status.Finding) bool { return own.Kind == status.Paused })
	isRepairAdvised := shown.ways.Offer(remedy.Approve) && !shown.ways.LeadTo(remedy.InRepairedRows)
	switch {
	case shown.change != nil && shown.change.Doubted: // Nobody knows yet whether the code or the past is wrong.
		if !shown.leads {
			return by(k.Focus, bilingual.Text{"see why", "ver por quê"})
		}
		return by(k.Open, openingVerbs[screen.Diff])
	case toReview > 0:
		verb := e.S(bilingual.Text{"review %s {effect|effects}", "revisar %s {efeito|efeitos}"}, e.Int(toReview))
		return nextStep{strconv.Itoa(int(screen.Review)), verb}
	case isPaused:
		return by(k.ToProgress, bilingual.Text{"resume the apply", "retomar a aplicação"})
	case hasStoppedApply:
		return by(k.ToProgress, bilingual.Text{"see the apply", "ver a aplicação"})
	case isRepairAdvised && slices.ContainsFunc(answers, func(a answer) bool { return a.kind == repairIt }):
		return by(k.Approve, verbs[repairIt])
	case slices.ContainsFunc(answers, func(a answer) bool { return a.kind == decideIt }) && f.Kind != status.LiveLag:
		return by(k.Cancel, verbs[decideIt])
	case f.Follows:
		return nextStep{}
	case shown.leads && openingVerbs[shown.to.Screen] != bilingual.Text{}:
		return by(k.Open, openingVerbs[shown.to.Screen])
	case shown.remedy != "":
		return nextStep{verb: shown.remedy}
	case f.Kind == status.LiveLag:
		return nextStep{verb: e.S(bilingual.Text{"check the consumer", "ver o consumidor"})}
	case shown.leads:
		return by(k.Open, bilingual.Text{"look", "ver"})
	}
	return by(k.Copy, bilingual.Text{"copy the command", "copiar o comando"})
}

// stoppedApply returns the apply of the entry's incident that needs a person.
func (e entry) stoppedApply() (id string, isFound bool) {
	for _, f := range e.further {
		if to, _ := behind(f); to.Screen == screen.Progress || to.Screen == screen.Failures {
			return f.Subject, true
		}
	}
	return "", false
}
