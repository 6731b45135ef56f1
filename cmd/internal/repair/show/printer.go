// Package show prints the plan, the canary and the result of a repair file, and words the advice for its needs. It
// decides nothing.
package show

import (
	"strings"

	"reprise.dev/reprise/batch/query/account"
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
	"reprise.dev/reprise/schema/bilingual"
)

// Printer prints for one run of a repair file, and collects its JSON.
type Printer struct {
	Session *session.Session
	File    *file.File
	Planner *planner.Repair
	Report  FileReport
	// IsUndo, IsRedo, IsOfSomeRows and CallsRowsRight say what the command line asks for beside the repair itself.
	IsUndo, IsRedo, IsOfSomeRows, CallsRowsRight bool
	// LeftOutSteps is set with the proof, for the advice.
	LeftOutSteps []LeftOutStep
}

// FileReport is what a repair file adds to the JSON of a repair.
type FileReport struct {
	Changes *rowstore.Changes   `json:",omitempty"` // This is how the rows differ from those of the last plan.
	Planned []*counts.StepCount `json:",omitempty"`
	Canary  []counts.Result     `json:",omitempty"`
	Steps   []*counts.StepCount `json:",omitempty"` // This and the next two are the proof.
	Survey  *proof.Survey       `json:",omitempty"`
	Account *account.Account    `json:",omitempty"`
	// Tenants is the proof's count for each step and tenant, the worst first.
	Tenants []*counts.TenantCount `json:",omitempty"`
	// Reads is the plan's count of the reads. Readings has what the reads say today of the rows with uncertain steps.
	Reads    *counts.ReadCount       `json:",omitempty"`
	Readings []handler.TodaysReading `json:",omitempty"`
	// FailedQuotes are the steps that were done with a receipt which has failed since.
	FailedQuotes []proof.FailedQuote `json:",omitempty"`
	// Forgotten counts the steps that --forget-sent has taken out of the ledger, or made uncertain again.
	Forgotten *int64 `json:",omitempty"`
	// Agreed has the roles whose agreements cover the plan, where two are needed.
	Agreed []string `json:",omitempty"`
}

// Plan is what a list would send.
type Plan struct {
	Printer *Printer
	Session *session.Session
	List    rowstore.List
	Tally   *counts.Tally
	// ID is that of the plan's simulation.
	ID string
	// Changes is nil unless this run has stored the list.
	Changes   *rowstore.Changes
	Obstacles planner.Obstacles
	// FollowsRows says that somebody has agreed to the rows in this run, and HasPredecessor that a plan of the list was
	// shown before.
	FollowsRows, HasPredecessor bool
	// WasAgreedBefore says that an earlier yes has covered the same file, and these rows with these values.
	WasAgreedBefore bool
}

// KeepsSequence reports whether the list leaves one event after the other.
func (p *Plan) KeepsSequence() bool {
	return p.List == rowstore.Rows && p.Printer.File.KeepsSequence()
}

// WithProgress shows how many rows a long reading has passed.
func (r *Printer) WithProgress(read func() error) error {
	line := r.Session.StatusLine()
	defer line.Done()
	r.Planner.Progress = func(rows int64) {
		line.Show(r.Session.Out.Say(bilingual.Text{"%s: %s {row|rows} read", "%s: %s {linha lida|linhas lidas}"}, r.File.Name, rows))
	}
	r.Planner.AskingProgress = func(progress planner.AskingProgress) {
		line.Show(r.Session.Out.Say(bilingual.Text{
			"%s: the provider was asked about %s of %s rows; failed: %s",
			"%s: o provedor foi consultado sobre %s de %s linhas; falhas: %s",
		}, r.File.Name, progress.Asked, progress.Rows, progress.Failed))
	}
	defer func() {
		r.Planner.Progress = func(int64) {}
		r.Planner.AskingProgress = nil
	}()
	return read()
}

// Command returns the command line for this file with some flags.
func (r *Printer) Command(flags ...string) string {
	return strings.Join(append([]string{"reprise repair", console.ShellWord(r.File.Path)}, flags...), " ")
}

// commandFor returns the command line for an undo or a redo of some rows.
func (r *Printer) commandFor(flag string, ids []string) string {
	words := []string{flag}
	for _, id := range ids {
		words = append(words, "--order", console.ShellWord(id))
	}
	return r.Command(words...)
}

// WithFile returns the line for a command other than "repair", with the repair file as its configuration.
func (r *Printer) WithFile(command string) string {
	command = "reprise --config " + console.ShellWord(r.File.Path) + " " + command
	if main := r.Session.ConfigPath; main != "" {
		return "REPRISE_CONFIG=" + console.ShellWord(main) + " " + command
	}
	return command
}

// ApprovalWithout returns the command that approves the plan without some rows or groups. If there are too many to
// list, it ends with "…", which the command refuses, so that nobody runs it with a part of the list.
func (p *Plan) ApprovalWithout(keys repair.Keys, flags string) string {
	approval := "replay approve " + p.ID + flags
	for _, key := range keys.First {
		approval += " --without-order " + console.ShellWord(key)
	}
	if keys.Count > int64(len(keys.First)) {
		approval += " …"
	}
	return p.Printer.WithFile(approval)
}

func SomeKeys(keys repair.Keys) string { return sheet.SomeKeys(keys.First, keys.Count) }
