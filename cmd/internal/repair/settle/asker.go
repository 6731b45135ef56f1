// Package settle asks a person at a terminal about what a repair file has left, once for each group. It records the
// decisions about refused and uncertain steps as "reprise review" does, and returns the answers about named rows. It
// sends nothing.
//
// # An example
//
// A run has left one refused refund and thirteen uncertain mails. The person gives the refund up, and names the
// provider's list for the mails. That confirms one and releases twelve, which the run's next round sends.
package settle

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// Asker asks the questions of one run.
type Asker struct {
	show    *show.Printer
	session *session.Session
	// leftAlone has the groups that a person has left as they are, so that a later round does not ask again.
	leftAlone map[string]bool

	// answers and hasHeading are reset at each call of [Asker.Ask].
	answers    Answers
	hasHeading bool
	// isDecided has the keys of the effects that are decided, because one list of a provider may settle effects of
	// several groups.
	isDecided map[string]bool
	// hasLeftRest says that a person wants no further question about the present group of changed rows.
	hasLeftRest bool
	// hasWaited says that a quarantine has ended, so that the look-ups come before any further question.
	hasWaited bool
}

// Answers is what the next round has to do.
type Answers struct {
	// HasDecisions says that the ledger has a new decision.
	HasDecisions                      bool
	RightRows, RowsToUndo, RowsToRedo []string
	// WaitsForRetries lets the next round retry until the usual time for giving up.
	WaitsForRetries bool
	// TakesTodaysValues lets the next plan take the rows that the repair's own writes have changed.
	TakesTodaysValues bool
}

// IsEmpty reports whether everything was left as it is.
func (a Answers) IsEmpty() bool {
	return !a.HasDecisions && !a.WaitsForRetries && !a.TakesTodaysValues && len(a.RightRows) == 0 && !a.beginsJob()
}

func (a Answers) beginsJob() bool { return len(a.RowsToUndo)+len(a.RowsToRedo) > 0 }

// NewAsker returns the asker of a run.
func NewAsker(printer *show.Printer) *Asker {
	return &Asker{show: printer, session: printer.Session, leftAlone: map[string]bool{}}
}

// Ask asks about the run's needs. An undo can send only the steps of undos, and any other run only the other steps, so
// it asks only about the steps that this run can send. An answer that begins an undo or a redo ends the questions,
// because that work has to come first.
func (a *Asker) Ask(ctx context.Context, isUndo bool) (Answers, error) {
	a.answers = Answers{}
	a.hasHeading = false
	a.hasWaited = false
	a.isDecided = map[string]bool{}
	for _, need := range a.session.Report.Needs {
		for _, group := range need.Leftovers {
			if group.IsUndo != isUndo || !a.session.Role.Decides || a.answers.beginsJob() {
				continue
			}
			ask := a.askAboutSteps
			if group.IsOfChangedRows() {
				ask = a.askAboutChangedRows
			} else if group.Outcome == rowstore.Unsent {
				ask = a.askAboutRetries
			}
			if err := ask(ctx, need, group); err != nil || a.hasWaited {
				return a.answers, err
			}
		}
		if _, isNamed := need.Kind.Standing(); isNamed && !a.answers.beginsJob() {
			if err := a.askAboutRows(ctx, need); err != nil {
				return a.answers, err
			}
		}
	}
	return a.answers, nil
}

func identityOfSteps(group *counts.Leftover) string {
	return fmt.Sprint(group.Kind, group.Outcome, group.Reason, group.Resend, group.Effects)
}

func identityOfRows(need needs.Need) string { return fmt.Sprint(need.Kind, need.Count, need.Keys) }

// beginGroup prints the line that a question is about.
func (a *Asker) beginGroup(line string) {
	if a.hasHeading {
		a.session.BeginPart()
	} else {
		a.session.Heading(bilingual.Text{"To settle", "A resolver"})
	}
	a.hasHeading = true
	a.session.Out.Line(bilingual.Text{"%s", "%s"}, line)
}

// choice is one answer to a question. A person types its word, in either language.
type choice struct{ word, meaning bilingual.Text }

func (c *choice) isTypedAs(typed string) bool {
	return slices.Contains(c.word[:], strings.ToLower(strings.Join(strings.Fields(typed), " ")))
}

// choose returns the choice that a person has typed, or else the text. That is empty after Enter.
func (a *Asker) choose(ctx context.Context, choices []*choice, otherwise bilingual.Text) (*choice, string, error) {
	out := a.session.Out
	out.Indent = "  "
	for _, offered := range choices {
		out.Fact(offered.word, sheet.AsIs, offered.meaning)
	}
	if otherwise != (bilingual.Text{}) {
		out.Fact(bilingual.Text{"FILE", "ARQUIVO"}, sheet.AsIs, otherwise)
	}
	for {
		typed, err := out.Ask(ctx, bilingual.Text{"Your answer, or Enter to leave it", "Sua resposta, ou Enter para deixar assim"}, "")
		if err != nil || typed == "" {
			return nil, "", err
		}
		if a.show.File.WasWrittenSince() {
			out.Line(bilingual.Text{
				"The file was saved during this run, so nothing is decided. Press Enter, and run this command again.",
				"O arquivo foi salvo durante esta execução, por isso nada é decidido. Tecle Enter, e repita este comando.",
			})
			continue
		}
		isTyped := func(offered *choice) bool { return offered.isTypedAs(typed) }
		if at := slices.IndexFunc(choices, isTyped); at >= 0 {
			return choices[at], typed, nil
		}
		if otherwise != (bilingual.Text{}) {
			return nil, typed, nil
		}
		out.Line(bilingual.Text{"Type one of the words above.", "Digite uma das palavras acima."})
	}
}
