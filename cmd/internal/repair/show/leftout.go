package show

import (
	"slices"

	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/schema/bilingual"
)

// LeftOutStep is a whole step that an approval has left out. That also holds for the rows and groups that no approval
// has seen. Those owe nothing, so no decision in the review queue reaches them.
type LeftOutStep struct {
	Kind string
	// Plan is the simulation whose approval has left the step out.
	Plan       string
	IsOfGroups bool
	// OwesEffects is false for a step of groups that was left out with the rows, before any group was planned.
	OwesEffects bool
}

// adviseOnLeftOutSteps replaces the advice for left-out rows with the ways that work for whole steps.
func (r *Printer) adviseOnLeftOutSteps(need *needs.Need) {
	out := r.Session.Out
	need.Said = out.Say(bilingual.Text{
		"An approval has left out steps of %s: %s.", "Uma aprovação deixou de fora passos de %s: %s.",
	}, need.Count, r.someNames(need.Keys, need.Count))
	for _, step := range r.LeftOutSteps {
		plan := console.ShellWord(step.Plan)
		need.Ways = append(need.Ways, needs.Way{
			What: out.Say(bilingual.Text{
				"%s stays out for later rows and groups too. To drop it for good, remove it from the file. To send it after all:",
				"%s fica de fora também para linhas e grupos posteriores. Para desistir dele, tire-o do arquivo. Para enviá-lo:",
			}, step.Kind),
			Command: "reprise --config " + console.ShellWord(r.File.Path) + " replay approve " + plan + " --id all-" + plan,
		})
	}
	if slices.ContainsFunc(r.LeftOutSteps, func(step LeftOutStep) bool { return step.OwesEffects }) {
		need.Ways = append(need.Ways, needs.Way{
			What:    out.S(bilingual.Text{"If these need nothing, say so.", "Se estes não precisam de nada, informe isso."}),
			Command: need.Next,
		})
	}
	need.Next = need.Ways[len(need.Ways)-1].Command
}

func (r *Printer) leavesOutStepOfGroups() bool {
	return slices.ContainsFunc(r.LeftOutSteps, func(step LeftOutStep) bool { return step.IsOfGroups })
}
