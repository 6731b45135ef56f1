package incidents_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// authorReport is the part of a repair file's JSON that the author reads.
type authorReport struct {
	report
	Planned []json.RawMessage
	Doubts  []struct{ Name, Example string }
	Steps   []struct {
		Kind string
		Done []struct {
			Column string
			Total  int
		}
	}
}

func (r authorReport) doneCents(kind string) (cents int) {
	for _, step := range r.Steps {
		for _, sum := range step.Done {
			if step.Kind == kind && sum.Column == "cents" {
				cents += sum.Total
			}
		}
	}
	return cents
}

func (r authorReport) offersRedo(p *purchase) bool {
	for _, n := range r.Needs {
		for _, way := range n.Ways {
			_, rows, _ := strings.Cut(way.Command, "--redo")
			if slices.Contains(strings.Fields(rows), strconv.Itoa(p.id)) {
				return true
			}
		}
	}
	return false
}

// write saves a file, and returns its path. Each command gets the text that its user has.
func (i *authorIncident) write(by actor) string {
	path := filepath.Join(i.folder, by.name+".toml")
	must(i.t, os.WriteFile(path, []byte(by.text(i.layout, i.bankURL)), 0o600))
	return path
}

// purchaseAt takes an order's id, or the key of one of its effects. It returns an empty order for a group.
func (i *authorIncident) purchaseAt(key string) *purchase {
	text, _, _ := strings.Cut(key[strings.Index(key, "/")+1:], ":")
	if id, err := strconv.Atoi(text); err == nil && !strings.Contains(key, "#") {
		return i.purchases[id-1]
	}
	return new(purchase)
}

// command runs a command without a file, which must send nothing.
func (i *authorIncident) command(args ...string) {
	if exitCode := i.attempt(args...); exitCode != exitDone && exitCode != exitPartial {
		i.fail("advice fails", "exit code %d", exitCode)
	}
}

// attempt runs a command that must send nothing, and that may be turned down.
func (i *authorIncident) attempt(args ...string) int {
	exitCode, _ := i.run(call{args: args})
	if sent := i.books.after(i.seenBookings); len(sent) > 0 {
		i.fail("sent unasked", "%s", sent[0].key)
	}
	return exitCode
}

// runWith has a runner work with a file.
func (i *authorIncident) runWith(by actor, args ...string) { i.runAroundWith(by, nil, args...) }

func (i *authorIncident) runAroundWith(by actor, meanwhile func(), args ...string) {
	i.say("  with %+v", by)
	exitCode, _ := i.run(call{args: append([]string{"--config", i.write(by)}, args...), meanwhile: meanwhile})
	i.requireNothingFromFormerFile(by, i.observe(by, false))
	if !slices.Contains([]int{exitDone, exitPartial, exitRefused}, exitCode) {
		i.fail("runner fails", "exit code %d", exitCode)
	}
}

func (i *authorIncident) repairArgs(by actor, flags ...string) []string {
	return append([]string{"repair", i.write(by), "--nothing-sent", "--canary", i.canary}, flags...)
}

func (i *authorIncident) noteRun(by actor) {
	i.filesThatRan = append(i.filesThatRan, by)
	if !slices.Contains(i.namesThatRan, by.name) {
		i.namesThatRan = append(i.namesThatRan, by.name)
	}
}

// hastyAnswers accept the doubts about the author's own edits, so that the story goes on to what the proof makes of
// them. The doubt about another repair is not among them, because only that keeps a copy from paying again.
var hastyAnswers = flagsFor("--accept", []string{
	"doubt:changed-values", "doubt:added-step", "doubt:late-row", "doubt:replaced-step", "doubt:empty-groups",
	"doubt:undone-group", "doubt:no-change", "doubt:still-found",
})

// approve accepts the same doubts as the run that has made the plan.
func (i *authorIncident) approve(plan string) {
	approval := []string{"--config", i.write(i.present), "replay", "approve", plan, "--yes", "--accept", "repeat"}
	i.command(append(approval, hastyAnswers...)...)
}

// repair runs the present file, and judges what it does and says by the model.
func (i *authorIncident) repair(killedAt string, flags ...string) (said authorReport) {
	by := i.present
	args := append(i.repairArgs(by, flags...), "--json")
	if slices.Contains(flags, "--yes") {
		args = append(args, hastyAnswers...)
	}
	exitCode, stdout := i.run(call{args: args, killedAt: killedAt})
	if exitCode == exitKilled {
		i.outliveKilledProcess()
	}
	rowsBefore := map[int]tableRow{}
	for _, p := range i.purchases {
		rowsBefore[p.id] = p.tableRow
	}
	i.requireOnlySelected(flags, i.observe(by, exitCode == exitKilled), rowsBefore)
	if slices.Contains(flags, "--yes") {
		i.noteRun(by)
	}
	hasReport := exitCode != exitKilled && !strings.Contains(i.lastOutput, "has no repair named")
	if hasReport && json.Unmarshal([]byte(stdout), &said) != nil {
		i.fail("repair fails", "exit code %d", exitCode)
	}
	said.exitCode = exitCode
	isUndo := slices.Contains(flags, "--undo")
	switch {
	case len(said.Planned) > 0 && !isUndo:
		i.newestPlans[by.name] = by.meaning
	case (exitCode == exitKilled || isUndo) && i.isReplaced(by):
		delete(i.newestPlans, by.name)
	}
	if !hasReport {
		return said
	}
	i.say("      %s %v", said.Outcome, said.Needs)
	i.requireNoFalseAlarm(by, said)
	if said.needs("doubt:other-repair") {
		i.met = append(i.met, "stopped at other-repair")
		said.Needs = []need{{Kind: "equal-step"}} // The answer is the same: go back to the other name.
	}
	isComplete := exitCode == exitDone && said.Outcome != "planned"
	switch {
	case isComplete && isUndo:
		i.requireUndone(by, flags)
	case isComplete:
		i.requireComplete(by, said)
	case exitCode != exitDone && len(said.Needs) == 0:
		i.fail("nothing named", "exit code %d", exitCode)
	}
	return said
}
