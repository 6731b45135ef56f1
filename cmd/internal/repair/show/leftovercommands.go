package show

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/sheet"
)

// This file writes the commands of "reprise review" that select one group of leftovers, and no other.

const noteFlag = " --note TEXT"

// mostKeys is the number of effects, or of tenants, that a command names at most.
const mostKeys = 20

// reasonOfRestore is the stored reason of an effect that a restore has put in doubt.
const reasonOfRestore = "restaurado"

// commandsFor returns the commands that settle a group, and how many of the group's effects they select.
func (r *Printer) commandsFor(need needs.Need, group *counts.Leftover, open needs.List) (
	commands []string, selected int64,
) {
	rivals := rivalsOf(group, open)
	ofWaiting, waiting := selectWaiting(group, rivals)
	giveUpWaiting := "reprise review discard " + ofWaiting + noteFlag
	switch group.Outcome {
	case rowstore.Unsent:
		return []string{giveUpWaiting}, waiting
	case rowstore.Uncertain:
		needsReceipt := r.Planner.NeedsReceipt != nil && r.Planner.NeedsReceipt(group.Kind)
		commands, selected = commandsForUncertain(group, rivals, needsReceipt)
	default:
		commands, selected = commandsForRefusals(need, group, rivals)
	}
	// Rows behind a decided one go on by themselves, so a list of their keys would only distract.
	if group.HeldCount > 0 && group.HasAllWaitingOfTenants {
		commands = append(commands, giveUpWaiting)
	}
	return commands, selected
}

func commandsForRefusals(need needs.Need, group *counts.Leftover, rivals []*counts.Leftover) ([]string, int64) {
	selection, selected := selectRefusals(group, rivals)
	giveUp := "reprise review discard " + selection + noteFlag
	switch group.Resend {
	case counts.Leaves:
		return []string{"reprise review resend " + selection + noteFlag, giveUp}, selected
	case counts.LeavesAfterRedo:
		return []string{need.Next, giveUp}, selected
	default:
		return []string{giveUp}, selected
	}
}

// selectWaiting selects the held effects of a group, and its own if those wait for a retry.
func selectWaiting(group *counts.Leftover, rivals []*counts.Leftover) (selection string, selected int64) {
	waiting := group.Held
	if group.Outcome == rowstore.Unsent {
		waiting = slices.Concat(group.Held, group.Effects)
	}
	switch {
	case group.HasAllWaitingOfTenants:
		tenants := firstTenantsOf(group)
		return "--all --waiting --kind " + group.Kind + " --tenant " + strings.Join(shellWords(tenants), " --tenant "),
			group.CountOf(tenants) + group.HeldCount
	case len(rivals) == 0 && group.HeldCount == 0 && group.Count > mostKeys:
		return "--all --waiting " + filtersFor(group), group.Count
	}
	words := shellWords(firstKeysOf(&counts.Leftover{Effects: waiting}))
	return "--waiting " + strings.Join(words, " "), int64(len(words))
}

func firstTenantsOf(group *counts.Leftover) []string {
	return group.Tenants[:min(len(group.Tenants), mostKeys)]
}

func shellWords(texts []string) (words []string) {
	for _, text := range texts {
		words = append(words, console.ShellWord(text))
	}
	return words
}

// hasOwnCause reports whether --answer tells a group from its rivals.
func hasOwnCause(group *counts.Leftover, rivals []*counts.Leftover) bool {
	mayHaveSameCause := func(other *counts.Leftover) bool {
		isAlike := other.Cause == group.Cause || other.Blanked == group.Cause || other.Cause == group.Blanked
		return isAlike || (other.HasSeveralCauses && other.Resend != group.Resend)
	}
	return group.Cause != "" && !group.HasSeveralCauses && !slices.ContainsFunc(rivals, mayHaveSameCause)
}

// rivalsOf returns the other groups that the filters for a group's step and reason would select too.
func rivalsOf(group *counts.Leftover, open needs.List) (rivals []*counts.Leftover) {
	for _, need := range open {
		for _, other := range need.Leftovers {
			if other != group && other.SharesReasonWith(group) {
				rivals = append(rivals, other)
			}
		}
	}
	return rivals
}

func filtersFor(group *counts.Leftover) string {
	return "--kind " + group.Kind + " --reason " + console.ShellWord(group.Reason)
}

func selectRefusals(group *counts.Leftover, rivals []*counts.Leftover) (selection string, selected int64) {
	// The filters of "reprise review" leave out a refusal that is no longer owed. So a group whose resend would not
	// leave is selected by its keys.
	takesFilters := group.Count > 1 && group.Resend == counts.Leaves && group.Reason != "" && !group.IsOfSomeRows
	switch {
	case takesFilters && len(rivals) == 0:
		return "--all " + filtersFor(group), group.Count
	case takesFilters && hasOwnCause(group, rivals):
		return "--all " + filtersFor(group) + " --answer " + console.ShellWord(group.Cause), group.Count
	}
	words := shellWords(firstKeysOf(group))
	return strings.Join(words, " "), int64(len(words))
}

func commandsForUncertain(group *counts.Leftover, rivals []*counts.Leftover, needsReceipt bool) (
	commands []string, selected int64,
) {
	// Matching with the provider's list is not offered for an effect that has failed later. The list would show the
	// failed message, which settles nothing.
	hasFailedLater := sheet.IsLateFailure(group.Reason) || group.Reason == sheet.FailedReceipt
	// Nor is it offered after a restore, which has lost the times of the attempts by which lines are matched.
	if !hasFailedLater && group.Reason != reasonOfRestore && (group.Step == nil || !group.Step.IsStatement()) {
		commands = append(commands, "reprise review match FILE --apply"+noteFlag)
	}
	if group.IsOfChangedRows() {
		key := console.ShellWord(group.Effects[0].Key)
		own := "resend"
		if group.Resend != counts.Leaves {
			own = "confirm"
		}
		decide := "reprise review decide " + key + " "
		return append(commands, "reprise review show "+key, decide+own+noteFlag, decide+"discard"+noteFlag), 1
	}
	second := "resend"
	if group.Resend == counts.IsWithdrawn {
		second = "discard"
	}
	filters, selected := selectUncertain(group, rivals)
	for _, verdict := range []string{"confirm", second} {
		selection := verdict + " " + filters
		byKey := console.ShellWord(group.Effects[0].Key) + " " + verdict
		if verdict == "confirm" && needsReceipt {
			selection = byKey + " --receipt ID"
		} else if filters == "" {
			selection = byKey
		}
		commands = append(commands, "reprise review decide "+selection+noteFlag)
	}
	return commands, selected
}

// selectUncertain returns the flags that select a group of uncertain effects, and how many they select. If no flags
// fit, it returns "", and the command names only the group's first key.
func selectUncertain(group *counts.Leftover, rivals []*counts.Leftover) (filters string, selected int64) {
	var excluded []string
	var rivalEffects int64
	for _, other := range rivals {
		excluded = append(excluded, firstKeysOf(other)...)
		rivalEffects += other.Count
	}
	own := firstKeysOf(group)
	switch {
	case group.Count == 1 || group.Reason == "":
	case len(rivals) == 0 && !group.IsOfSomeRows:
		return filtersFor(group), group.Count
	case group.Reason == provider.ReasonPending && hasOwnCause(group, rivals) && !group.IsOfSomeRows:
		return filtersFor(group) + " --answer " + console.ShellWord(group.Cause), group.Count
	case int64(len(excluded)) == rivalEffects && canBeSearched(excluded) && !group.IsOfSomeRows:
		return filtersFor(group) + " --search " + console.ShellWord("!"+strings.Join(excluded, "|")), group.Count
	case canBeSearched(own):
		return filtersFor(group) + " --search " + console.ShellWord(strings.Join(own, "|")), int64(len(own))
	}
	return "", 1
}

// canBeSearched reports whether some keys can be given to --search, in which "|" and spaces have a meaning.
func canBeSearched(keys []string) bool {
	return !slices.ContainsFunc(keys, func(key string) bool { return strings.Contains(key, "|") || len(strings.Fields(key)) != 1 })
}

func firstKeysOf(group *counts.Leftover) (keys []string) {
	for _, effect := range group.Effects[:min(len(group.Effects), mostKeys)] {
		keys = append(keys, effect.Key)
	}
	return keys
}
