package runfile

import (
	"strings"

	"reprise.dev/reprise/batch/account"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/handler"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/tui/text"
)

// printer prints for one run of a repair file, and collects its JSON.
type printer struct {
	session *session.Session
	file    *file.File
	planner *planner.Repair
	report  fileReport
	// These are what the command line asks for beside the repair itself.
	isUndo, isRedo, isOfSomeRows, callsRowsRight bool
}

// fileReport is what a repair file adds to the JSON of a repair.
type fileReport struct {
	Changes *rowstore.Changes   `json:",omitempty"` // This is how the rows differ from those of the last plan.
	Planned []*counts.StepCount `json:",omitempty"`
	Canary  []counts.Result     `json:",omitempty"`
	Steps   []*counts.StepCount `json:",omitempty"` // This and the next two are the proof.
	Survey  *proof.Survey       `json:",omitempty"`
	Account *account.Account    `json:",omitempty"`
	// Reads is that of the plan, and Readings are today's for the rows of uncertain steps.
	Reads    *counts.ReadCount       `json:",omitempty"`
	Readings []handler.TodaysReading `json:",omitempty"`
}

// shownPlan is what a list would send.
type shownPlan struct {
	run     *printer
	session *session.Session
	list    rowstore.List
	tally   *counts.Tally
	// simulation is the id of the plan, which is also its title.
	simulation string
	// changes is nil unless this run has stored the list.
	changes   *rowstore.Changes
	obstacles planner.Obstacles
	// followsRows says that somebody has agreed to the rows in this run, and hasPredecessor that a plan of the list was
	// shown before.
	followsRows, hasPredecessor bool
}

// keepsSequence reports whether the list leaves one event after the other.
func (p *shownPlan) keepsSequence() bool {
	return p.list == rowstore.Rows && p.run.file.KeepsSequence()
}

// withProgress shows how many rows a long reading has passed.
func (r *printer) withProgress(read func() error) error {
	line := r.session.StatusLine()
	defer line.Done()
	r.planner.Progress = func(rows int64) {
		line.Show(r.session.Out.Say(text.Text{"%s: %s {row|rows} read", "%s: %s {linha lida|linhas lidas}"}, r.file.Name, rows))
	}
	r.planner.AskingProgress = func(progress planner.AskingProgress) {
		line.Show(r.session.Out.Say(text.Text{
			"%s: the provider was asked about %s of %s rows; failed: %s",
			"%s: o provedor foi consultado sobre %s de %s linhas; falhas: %s",
		}, r.file.Name, progress.Asked, progress.Rows, progress.Failed))
	}
	defer func() {
		r.planner.Progress = func(int64) {}
		r.planner.AskingProgress = nil
	}()
	return read()
}

// command returns the command line for this file with some flags.
func (r *printer) command(flags ...string) string {
	return strings.Join(append([]string{"reprise repair", console.ShellWord(r.file.Path)}, flags...), " ")
}

// commandFor returns the command line for an undo or a redo of some rows.
func (r *printer) commandFor(flag string, ids []string) string {
	words := []string{flag}
	for _, id := range ids {
		words = append(words, "--order", console.ShellWord(id))
	}
	return r.command(words...)
}

// withFile returns another command, for which the file is the configuration.
func (r *printer) withFile(command string) string {
	command = "reprise --config " + console.ShellWord(r.file.Path) + " " + command
	if main := r.session.ConfigPath; main != "" {
		return "REPRISE_CONFIG=" + console.ShellWord(main) + " " + command
	}
	return command
}

// approvalWithout returns the command that leaves some rows or groups out. A list that is too long for it ends with a
// word that the command refuses, so that nobody takes it for whole.
func (p *shownPlan) approvalWithout(keys repair.Keys, flags string) string {
	approval := "replay approve " + p.simulation + flags
	for _, key := range keys.First {
		approval += " --without-order " + console.ShellWord(key)
	}
	if keys.Count > int64(len(keys.First)) {
		approval += " …"
	}
	return p.run.withFile(approval)
}

func someKeys(keys repair.Keys) string { return sheet.SomeKeys(keys.First, keys.Count) }
