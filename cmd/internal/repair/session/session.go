// Package session has what the two forms of "reprise repair" share: the command line, the questions, the needs,
// a provider's export, and the work on one replay. It decides nothing. Package runevents drives a repair of archived
// events, and package runfile that of a file.
package session

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// Options are what the command line says about a repair.
type Options struct {
	Request     record.Request
	Scope       flags.Scope
	Finding     string // It names a change, a check or a repair file.
	Sent        []string
	SentZone    string
	Meanings    exportfile.Meanings
	Reading     flags.Export
	NothingSent bool
	Yes         bool
	Canary      int64
	Throttle    flags.Throttle
	// Accepted has the names of the doubts that a person has accepted, by a flag or by an answer.
	Accepted []string

	IsSentComplete bool // a person vouches for the files where they have no message
}

// Session is one run of "reprise repair".
type Session struct {
	*app.App
	Options
	Out    sheet.Sheet
	Role   repair.Role
	Report Report
	// Name is that of the repair, or of the part that it works on. Its simulations are named after it.
	Name string
	// IsOfFile says that the repair is that of a file. No runner goes on with its interrupted apply, because runners do
	// not have the file.
	// WaitsForRetries says that a person wants the next replays to go on retrying.
	WaitsForRetries bool
	IsOfFile        bool

	// raised has the names of all faults and doubts of this run, whereas the report has those of its last round.
	raised []slips.Name
	// shownPlan is the simulation that this run has shown last.
	shownPlan string
	// NoteUnreadExport may be nil. It is called once an export shows effects that the ledger lacks. That is before any
	// question about the export, because the process may be killed while it waits for an answer.
	NoteUnreadExport func(ctx context.Context, endsByKind map[string]time.Time) error
	// EndsOfUnreadExports has what earlier runs have noted in that way, unless an export was recorded since.
	EndsOfUnreadExports map[string]time.Time
	// EachSkipped visits the values of the rows that a read has skipped. It is nil unless the file has reads.
	EachSkipped func(ctx context.Context, visit func(values []byte)) error
	// ApprovedExports has the digests of the exports about which a person has answered all questions, for these rows.
	ApprovedExports []string
}

// Report is what a repair prints as JSON. It has the parts that the run has reached.
type Report struct {
	Outcome  string                  // "planned", "done", "nothing-to-do" or "stopped"
	Sources  []source.Report         `json:",omitempty"`
	Seed     *seed.Report            `json:",omitempty"`
	Plan     *record.ApprovalPreview `json:",omitempty"`
	Requests []service.TriedRequest  `json:",omitempty"`
	Apply    *record.Replay          `json:",omitempty"`
	Answers  []repair.Answer         `json:",omitempty"` // to the canary
	Proof    *past.Report            `json:",omitempty"`
	Warnings []string                `json:",omitempty"` // beside those of the plan
	Record   []repair.Entry          `json:",omitempty"` // of the runs before this one
	Doubts   []slips.Finding         `json:",omitempty"` // and faults
	Needs    needs.List
}

// RunAndReport runs a repair, and ends with what needs a person, or with its JSON. report is what is printed
// as JSON, and has the session's own [Report] in it.
func (s *Session) RunAndReport(ctx context.Context, run func(context.Context) error, report any) error {
	if err := s.Throttle.Overrule(s.App); err != nil {
		return err
	}
	stdout := s.Stdout
	if s.JSON {
		s.Stdout = io.Discard
	}
	s.Out = s.Sheet()
	s.Report = Report{Outcome: "stopped", Needs: needs.List{}}
	given := s.Accepted
	err := run(ctx)
	if _, isTold := errors.AsType[exit.Silent](err); err == nil || isTold {
		s.tellOfUnraised(given)
	}
	if failure := s.noteStops(ctx); failure != nil {
		return failure
	}
	err = s.end(ctx, err)
	if _, isTold := errors.AsType[exit.Silent](err); s.JSON && (err == nil || isTold) {
		if err := console.PrintJSON(stdout, report); err != nil {
			return err
		}
	}
	return err
}

func (s *Session) CheckCommonFlags() error {
	switch {
	case s.Canary < 0:
		return message.Refuse(message.BadLimit(s.Canary), record.ErrUsage)
	case len(s.Sent) == 0 && len(s.Meanings.Sent)+len(s.Meanings.NotSent) > 0:
		return exit.AsUsage(bilingual.New("--sent-if and --not-sent explain the files of --sent: name one",
			"--sent-if e --not-sent explicam os arquivos de --sent: informe um"))
	case len(s.Sent) == 0 && (s.IsSentComplete || s.Reading != flags.Export{}):
		return exit.AsUsage(bilingual.New("flags such as --sent-is-complete, --kind and --dates are about the files of --sent: name one",
			"opções como --sent-is-complete, --kind e --dates tratam dos arquivos de --sent: informe um"))
	}
	return cmp.Or(s.checkAccepted(), flags.CheckMeanings(s.Meanings, sentIfFlag))
}

// sentIfFlag is the name that a repair has for the flag --sent of "ledger seed". Its own --sent names the files.
const sentIfFlag = "--sent-if"

// MayAct reports whether questions get an answer.
func (s *Session) MayAct() bool { return s.Yes || s.Attended() }

// IsAsked reports whether a person answers at a terminal, and not --yes.
func (s *Session) IsAsked() bool { return s.Attended() && !s.Yes }

// Confirm asks a question, and fails with an exit code unless the answer is yes.
func (s *Session) Confirm(ctx context.Context, declined exit.Silent, question bilingual.Text, args ...any) error {
	if s.Yes {
		return nil
	}
	asked := s.Out.Say(question, args...)
	s.BeginPart()
	agrees, err := s.Out.Agrees(ctx, bilingual.Text{asked + " (y/n)", asked + " (s/n)"})
	if err != nil || agrees {
		return err
	}
	s.Out.Line(bilingual.Text{
		"Stopped. The same command goes on from here.", "Parado. O mesmo comando continua daqui.",
	})
	return declined
}

// Heading prints the title of the next part of the output.
func (s *Session) Heading(title bilingual.Text, args ...any) {
	if s.Verbose || s.IsLaidOut() {
		s.Out.Line(bilingual.Text{})
	}
	s.Out.Line(bilingual.Text{"== %s", "== %s"}, s.Out.Say(title, args...))
}

// IsLaidOut reports whether the output is for a person who has yet to decide. A log of --yes stays compact.
func (s *Session) IsLaidOut() bool { return s.IsOfFile && !s.Yes }

// BeginPart sets the next lines apart.
func (s *Session) BeginPart() {
	if s.IsLaidOut() {
		s.Out.Line(bilingual.Text{})
	}
}

var LabelWarning = bilingual.Text{"warning", "aviso"}

// Warn prints a warning of the plan, and adds it to the report.
func (s *Session) Warn(what bilingual.Text, args ...any) {
	s.Out.Fact(LabelWarning, what, args...)
	s.Report.Warnings = append(s.Report.Warnings, s.Out.Say(what, args...))
}

// NeedsAgreements reports whether two people each have to say yes. That takes the place of [Session.HasFourEyes].
func (s *Session) NeedsAgreements() bool { return s.IsOfFile && s.Role.NeedsAgreements }

// HasFourEyes reports whether one role has to plan, and another to approve.
func (s *Session) HasFourEyes() bool {
	return (s.Role.FourEyes || s.Config.Review.FourEyes) && !s.NeedsAgreements()
}

func (s *Session) NeedsSecondPerson(of record.Replay) bool {
	return s.HasFourEyes() && of.RequestedBy == s.Role.Name
}
