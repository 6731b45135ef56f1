package incidents_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// report is the part of a repair's JSON that the team reads.
type report struct {
	Outcome string
	Plan    *struct {
		Simulation struct{ ID string }
		LeftOut    struct{ Orders []string }
	}
	Needs []need

	exitCode int
}

type need struct {
	Kind, Next string
	Keys       []string
	Ways       []struct{ Command string }
}

func (n need) String() string { return fmt.Sprintf("{%s %s %v}", n.Kind, n.Next, n.Keys) }

func (r report) needs(kind string) bool {
	return slices.ContainsFunc(r.Needs, func(n need) bool { return n.Kind == kind })
}

func (i *incident) callOf(args ...string) call {
	return call{config: i.code.config(i.provider.url), args: args}
}

// command runs a command that is no repair, and requires it to succeed or to end partial.
func (i *incident) command(args ...string) string { return i.commandAs(i.callOf(args...)) }

func (i *incident) commandAs(c call) string {
	exitCode, stdout := i.run(c)
	if exitCode != exitDone && exitCode != exitPartial {
		i.fail("advice fails", "exit code %d", exitCode)
	}
	i.requireNothingTwice()
	return stdout
}

func (i *incident) repairCall(flags ...string) call {
	window := []string{"repair", "--from", dayOfBug(0), "--to", dayOfBug(1), "--nothing-sent", "--json"}
	return i.callOf(append(window, flags...)...)
}

func (i *incident) repair(flags ...string) report { return i.repairAs(i.repairCall(flags...)) }

// repairAs runs a repair, and judges what it says by the model.
func (i *incident) repairAs(c call) (r report) {
	exitCode, stdout := i.run(c)
	i.requireNothingTwice()
	if exitCode == exitKilled {
		return report{exitCode: exitCode}
	}
	if err := json.Unmarshal([]byte(stdout), &r); err != nil {
		i.fail("repair fails", "exit code %d", exitCode)
	}
	r.exitCode = exitCode
	var kinds []string
	for _, n := range r.Needs {
		kinds = append(kinds, n.Kind)
	}
	i.say("      %s %s", r.Outcome, strings.Join(kinds, " "))
	switch {
	case exitCode == exitDone && r.Outcome != "planned":
		i.requireAllRepaired()
	case exitCode != exitDone && len(r.Needs) == 0:
		i.fail("nothing named", "exit code %d", exitCode)
	}
	if r.Outcome == "done" {
		i.hasRunningApply = false
	}
	return r
}

// listed returns the keys of the effects with an outcome.
func (i *incident) listed(args ...string) (keys []string) {
	var effects []struct{ Key string }
	must(i.t, json.Unmarshal([]byte(i.command(append(args, "--json")...)), &effects))
	for _, effect := range effects {
		keys = append(keys, effect.Key)
	}
	return keys
}

// edit changes the configuration.
func (i *incident) edit(change func(*code)) {
	i.formerCode = i.code
	change(&i.code)
	i.say("  the configuration is now %+v", i.code)
}
