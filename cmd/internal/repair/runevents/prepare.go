package runevents

import (
	"cmp"
	"context"
	"errors"

	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

// pullSources archives what the sources have. One that a runner follows is left to it: a replay waits for that.
func (r *repairing) pullSources(ctx context.Context) (err error) {
	if r.began, err = r.Opened.Now(ctx); err != nil {
		return err
	}
	reports, errs := service.PullAll(ctx, r.App, r.Config.OpenSources(r.Pool, r.Log), r.pullWhole)
	r.Report.Sources = reports
	for i, pulled := range reports {
		if errs[i] != nil && !errors.Is(errs[i], record.ErrHeld) {
			return errs[i]
		}
		// The rejects of earlier pulls count too. Their times may be unreadable, so any of them may be in the scope.
		n, err := repair.CountRejects(ctx, r.Pool, pulled.Source)
		if err != nil {
			return err
		}
		if n > 0 {
			r.Need(needs.RejectedMessages, n, "reprise source rejects "+shellword.Quote(pulled.Source), bilingual.Text{
				"%s {message|messages} of a source could not be archived, and {is|are} not repaired.",
				"%s {mensagem|mensagens} de uma fonte não {pôde ser arquivada|puderam ser arquivadas}, e {fica|ficam} sem reparo.",
			}, n)
		}
	}
	return ctx.Err()
}

// pullWhole pulls a source. An ordinary table that is read by its times is then read again, because a row may have come
// with an earlier time.
func (r *repairing) pullWhole(s *source.Source, ctx context.Context, //nolint:revive // as in a method expression
	watch func(source.Report),
) (source.Report, error) {
	pulled, err := s.Pull(ctx, watch)
	c := r.Config.Sources[s.Name]
	isByTime := c.Rows.Time != "" && (c.Overlap > 0 || c.Cursor == c.Rows.Time)
	if err != nil || !isByTime || !pulled.Waiting.IsZero() {
		return pulled, err
	}
	again, err := s.Repair(ctx, watch)
	pulled.Read, pulled.Imported = pulled.Read+again.Imported, pulled.Imported+again.Imported
	pulled.Read, pulled.Rejected = pulled.Read+again.Rejected, pulled.Rejected+again.Rejected
	return pulled, err
}

// findScope completes the request, and names the repair.
func (r *repairing) findScope(ctx context.Context) error {
	if r.Finding != "" {
		if err := r.takeFinding(ctx); err != nil {
			return err
		}
	} else if err := flags.RefuseLists(ctx, r.Pool, r.Request.Scope, r.Config.Handlers()); err != nil {
		return err
	}
	p, err := r.Opened.Preview(ctx, r.Request)
	if err != nil {
		return err
	}
	r.Request, r.events = p.Request, p.Events
	r.Request.Partitions = 0 // The preview names the upper limit, and the plan chooses the number.
	if r.Name == "" {
		r.Name = repair.Name(r.Request)
	}
	h, err := r.Handler(r.Request.Handler)
	if err != nil {
		return err
	}
	r.Out = r.SheetOf(h.Name())
	r.Out.Fact(text.LabelScope, bilingual.Text{"%s: %s {event|events}, handler %s", "%s: %s {evento|eventos}, manipulador %s"},
		r.Out.Scope(p.Request.Scope), p.Events, h.Name())
	// A mistyped scope must not end with "nothing to do".
	unknown, err := repair.UnknownOrders(ctx, r.Pool, r.Request.Scope.Orders)
	if err != nil {
		return err
	}
	if len(unknown) > 0 {
		return r.refuseScope(ctx, exit.AsUsage(bilingual.Errorf("no archived event has the key %q: check --order",
			"nenhum evento arquivado tem a chave %q: confira --order", unknown[0])))
	}
	for _, warning := range p.Warnings {
		if warning.Equal(message.NoEvents()) || warning.Equal(message.NoneTaken(h.Name(), h.Types())) {
			return r.refuseScope(ctx, message.Refuse(warning, record.ErrUsage))
		}
	}
	return nil
}

// refuseScope ends a repair whose scope lacks events. If a source may still have them, it names that instead.
func (r *repairing) refuseScope(ctx context.Context, refusal error) error {
	before := len(r.Report.Needs)
	if err := r.nameUnread(ctx, r.Request.Scope); err != nil || len(r.Report.Needs) > before {
		return cmp.Or(err, r.Exit())
	}
	return refusal
}

// takeFinding takes handler and scope from a change or a check. The repair is named after the finding, whose range may
// shrink between two runs.
func (r *repairing) takeFinding(ctx context.Context) error {
	id, name := r.Finding, r.Finding
	switch c, err := r.Opened.Change(ctx, r.Finding); {
	case errors.Is(err, record.ErrNotFound):
	case err != nil:
		return err
	default:
		id, name = c.Simulation, c.Name()
	}
	r.Name = repair.Name(record.Request{Handler: "finding " + name})
	past, err := repair.Read(ctx, r.Pool, r.Name)
	if err != nil {
		return err
	}
	if id == "" && past.Last != nil {
		id = past.Last.Simulation
	}
	if id == "" {
		return bilingual.Errorf(`%s has no range to repair; see "reprise change show %s"`,
			`%s não tem trecho a reparar; veja "reprise change show %s"`, name, name).Because(record.ErrState)
	}
	found, err := r.Opened.ApprovalPreview(ctx, id, "")
	if errors.Is(err, record.ErrNotFound) {
		return exit.AsUsage(bilingual.Errorf(`%q is neither a change nor a simulation; "reprise status" lists the findings`,
			`%q não é uma mudança nem uma simulação; "reprise status" lista os achados`, r.Finding))
	}
	if err != nil {
		return err
	}
	// A new plan would also send what the ledger lacks of these keys, whose events may be older than the ledger.
	if found.Simulation.Verdict.IsOfRotation() {
		return bilingual.Errorf(`%s is about rows alone, and its repair must send nothing: use "reprise replay approve %s"`,
			`%s trata só de linhas, e seu reparo nada deve enviar: use "reprise replay approve %s"`, id, id).
			Because(record.ErrState)
	}
	r.Request = record.Request{Handler: found.Simulation.Handler, Scope: found.Simulation.Scope}
	return nil
}

// seed records the files of --sent for a repair of archived events.
func (r *repairing) seed(ctx context.Context) error {
	if len(r.Sent) > 0 {
		return r.SeedScope(ctx, r.Request.Scope)
	}
	if mayLack, err := r.MayLackSeed(ctx); err != nil || !mayLack {
		return err
	}
	return r.StopAtOpenSeed("")
}
