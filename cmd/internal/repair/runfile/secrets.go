package runfile

import (
	"context"
	"errors"

	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// allowLackingSecrets lets the providers be opened without their secrets. A secret is needed only to send or to read,
// so a second person can see a plan and agree to it without one.

func (r *fileRun) allowLackingSecrets() {
	providers := r.session.Config.Providers
	for name, contract := range providers {
		contract.MayLackSecrets = true
		providers[name] = contract
	}
}

// lackingSecrets returns why this process could not send what the run is about, or nil. A role that never sends
// lacks nothing.
func (r *fileRun) lackingSecrets() error {
	if !r.session.Role.Sends {
		return nil
	}
	var lacking []error
	if !r.options.Undo {
		lacking = append(lacking, r.handler.Asker.Check())
	}
	for _, step := range r.file.AllSteps() {
		if cause := r.session.Callees[step.Kind].LackingSecret(); cause != nil && step.IsUndo() == r.options.Undo {
			lacking = append(lacking, r.file.Locate(cause))
		}
	}
	if err := errors.Join(lacking...); err != nil {
		return exit.AsUsage(err)
	}
	return nil
}

// leaveSendingToOthers lets one of two people agree to a plan without secrets, even with a role that may send.
func (r *fileRun) leaveSendingToOthers() {
	needsTwoPeople := r.session.HasFourEyes() || r.session.NeedsAgreements()
	if lacking := r.lackingSecrets(); lacking != nil && needsTwoPeople {
		r.session.Warn(cannotSendFromHere, lacking)
		r.session.Role.Sends = false
	}
}

var cannotSendFromHere = bilingual.Text{"nothing can be sent from here: %s", "nada pode ser enviado daqui: %s"}

func (p *listPass) stopAtLackingSecrets(context.Context) error { return p.run.lackingSecrets() }

func (p *listPass) warnOfLackingSecrets() {
	if lacking := p.run.lackingSecrets(); lacking != nil && !p.Session.MayAct() {
		p.Session.Warn(cannotSendFromHere, lacking)
	}
}
