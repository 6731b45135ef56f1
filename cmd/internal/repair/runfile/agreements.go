package runfile

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

// Under "four-eyes on repair" two roles each say yes to a plan, and then either sends it. The database decides which
// agreements cover a simulation, and refuses an apply that lacks two. This file only asks, and says whose turn it is.

// agreement is the yes of one role.
type agreement struct {
	Role string
	// Canary is the number of rows with which that role wants to begin.
	Canary  int64
	MaySend bool
	// Accepted has the names of the doubts that it has accepted.
	Accepted []string
}

const agreementsSQL = `
	select revisor as role, canario as canary, aceitos as accepted, coalesce((
		select has_table_privilege(oid, 'efeito_aplicado', 'insert') from pg_roles where rolname = revisor), false) as may_send
	from reparo_acordos($1) order by 1`

func (r *fileRun) readAgreements(ctx context.Context, simulation string) ([]agreement, error) {
	if !r.session.NeedsAgreements() {
		return nil, nil
	}
	agreements, err := db.Collect(ctx, r.session.Pool, pgx.RowToStructByName[agreement], agreementsSQL, simulation)
	if err != nil {
		return nil, bilingual.Errorf("read who has agreed to %s: %w", "ler quem concordou com %s: %w", r.file.Name, err)
	}
	return agreements, nil
}

// notAcceptedByTwo returns the names of those findings that fewer than two of some agreements have accepted.
func notAcceptedByTwo(agreements []agreement, findings []slips.Finding) (lacking []string) {
	for _, found := range findings {
		others := slices.DeleteFunc(slices.Clone(agreements), func(given agreement) bool {
			return found.Name.Stops(given.Accepted)
		})
		if len(others) < 2 {
			lacking = append(lacking, string(found.Name))
		}
	}
	return lacking
}

var secondAcceptance = bilingual.Text{
	"%s counts only once two people have accepted it. Each of them runs this command with --accept %s.",
	"%s só vale quando duas pessoas o aceitam. Cada uma delas executa este comando com --accept %s.",
}

// stopAtOneAcceptance takes findings that this run's person has accepted, and that have come up after an approval. It
// ends the run if two people are needed, and have not both accepted them.
func (r *fileRun) stopAtOneAcceptance(ctx context.Context, apply record.Replay, findings []slips.Finding) error {
	agreements, err := r.readAgreements(ctx, apply.Simulation)
	lacking := notAcceptedByTwo(agreements, findings)
	if err != nil || !r.session.NeedsAgreements() || lacking == nil {
		return err
	}
	r.session.Need(needs.SecondPerson, 0, "", secondAcceptance, lacking[0], lacking[0])
	if apply.FinishedAt == nil {
		r.session.Need(needs.Unfinished, 0, "reprise replay cancel "+apply.ID, bilingual.Text{
			"Cancel the approved plan first. The next one has whatever it still owes.",
			"Cancele antes o plano aprovado. O próximo terá o que ele ainda deve.",
		})
	}
	return r.session.Exit()
}

func (p *listPass) isOwn(given agreement) bool { return given.Role == p.Session.Role.Name }

// judgeAgreements reads who has agreed to the shown plan. The smallest canary that either has asked for binds both.
func (p *listPass) judgeAgreements(ctx context.Context) (err error) {
	p.agreements, err = p.run.readAgreements(ctx, p.simulation.ID)
	if err != nil || !p.Session.NeedsAgreements() {
		return err
	}
	p.judgeFindings()
	p.run.show.Report.Agreed = nil
	for _, given := range p.agreements {
		p.run.show.Report.Agreed = append(p.run.show.Report.Agreed, given.Role)
		isSmaller := given.Canary > 0 && (p.Session.Canary == 0 || given.Canary < p.Session.Canary)
		if isSmaller && !p.isOwn(given) {
			p.Session.Canary = given.Canary
		}
	}
	p.facts.wantsCanary = p.Session.Canary > 0
	p.facts.exceedsCanary = p.Tally.Work > p.Session.Canary
	return nil
}

func (p *listPass) showAgreements() {
	label := bilingual.Text{"agreed", "aceito"}
	switch out := p.Session.Out; {
	case !p.Session.NeedsAgreements() || p.isAgreed():
	case len(p.agreements) == 0:
		out.Fact(label, bilingual.Text{"by nobody yet; two people have to say yes", "por ninguém ainda; duas pessoas precisam dizer sim"})
	case p.Session.Canary != p.run.given.Canary:
		out.Fact(label, bilingual.Text{"by %s, with a canary of %s", "por %s, com um canário de %s"},
			strings.Join(p.run.show.Report.Agreed, ", "), p.Session.Canary)
	default:
		out.Fact(label, bilingual.Text{"by %s", "por %s"}, strings.Join(p.run.show.Report.Agreed, ", "))
	}
}

// giveAgreement asks this run's person for a yes, and records it, unless the same role has agreed before with the same
// canary and the same doubts.
func (p *listPass) giveAgreement(ctx context.Context) error {
	session := p.Session
	canary := p.run.given.Canary
	accepted := session.Answers()
	isOnRecord := slices.ContainsFunc(p.agreements, func(given agreement) bool {
		isNew := func(name string) bool { return !slices.Contains(given.Accepted, name) }
		return p.isOwn(given) && given.Canary == canary && !slices.ContainsFunc(accepted, isNew)
	})
	p.facts.hasAgreed = true
	if isOnRecord && p.facts.lacksSecondYes {
		return nil
	}
	if isBlindToRedo := p.Tally.OfRedo.Count > 0 && session.Yes && !p.run.options.Redo; isBlindToRedo && !isOnRecord {
		return session.Stop(needs.SecondPerson, 0, p.run.show.Command("--redo"), bilingual.Text{
			"This plan has rows of a redo, so --yes alone does not agree to it. If you agree, add --redo.",
			"Este plano tem linhas de um redo, por isso --yes sozinho não concorda com ele. Se você concorda, acrescente --redo.",
		})
	}
	question := bilingual.Text{"Do you agree to this for %s?", "Você concorda com isto para %s?"}
	completesTwo := slices.ContainsFunc(p.agreements, func(given agreement) bool { return !p.isOwn(given) })
	if completesTwo && session.Role.Sends {
		question = carryOutQuestion
	}
	if err := p.askToBegin(ctx, question, p.Counted(p.Tally.Work)); err != nil || isOnRecord {
		return err
	}
	if err := p.run.planner.CheckUnchanged(ctx, p.List); err != nil {
		return err
	}
	err := session.Noted(ctx, func() error {
		_, err := session.Pool.Exec(ctx, `select reparo_concorda($1, $2, $3, $4::text[])`,
			p.simulation.ID, canary, app.Origin(session.Version), accepted)
		return err
	})
	if err != nil {
		return bilingual.Errorf(`record your agreement: %w; after an upgrade, run "reprise roles --apply" first`,
			`registrar a sua concordância: %w; após uma atualização, execute antes "reprise roles --apply"`, err)
	}
	p.facts.leavesSendingToOther = !session.Role.Sends
	if err := p.run.storeAnswers(ctx, p.List, p.simulation.ID); err != nil {
		return err
	}
	return p.judgeAgreements(ctx)
}

// awaitSecondYes lets a person who may send stay at the terminal, and stops any other run.
func (p *listPass) awaitSecondYes(ctx context.Context) (err error) {
	if lacking := notAcceptedByTwo(p.agreements, p.findings); lacking != nil {
		p.Session.Out.Line(secondAcceptance, lacking[0], lacking[0])
	}
	var waits bool
	if p.Session.IsAsked() && p.Session.Role.Sends {
		waits, err = p.Session.Out.Agrees(ctx, bilingual.Text{
			"A second person has to run this command and say yes. Wait here for that? (y/n)",
			"Uma segunda pessoa precisa executar este comando e dizer sim. Esperar aqui por isso? (s/n)",
		})
	}
	if err != nil {
		return err
	}
	if !waits {
		return p.Session.Stop(needs.SecondPerson, 0, "reprise replay delete "+p.simulation.ID, bilingual.Text{
			"You have agreed as %s, and nothing was sent. A second person runs the same command with a role of their own, " +
				"and says yes. Then either of you can send it. To withdraw your yes, remove the plan:",
			"Você concordou como %s, e nada foi enviado. Uma segunda pessoa executa o mesmo comando com um papel próprio, " +
				"e diz sim. Depois qualquer uma das duas pode enviar. Para retirar o seu sim, remova o plano:",
		}, p.Session.Role.Name)
	}
	p.Session.Out.Line(bilingual.Text{"Waiting. Ctrl-C ends this, and your yes stands.", "Esperando. Ctrl-C encerra, e o seu sim permanece."})
	for p.facts.lacksSecondYes {
		if !sleep.For(ctx, session.Poll) {
			return exit.Silent(exit.Interrupted)
		}
		if err := p.run.planner.CheckUnchanged(ctx, p.List); err != nil {
			return err
		}
		if err := p.judgeAgreements(ctx); err != nil {
			return err
		}
	}
	p.Session.Out.Line(bilingual.Text{"Agreed by %s.", "Aceito por %s."}, strings.Join(p.run.show.Report.Agreed, ", "))
	// If the second person may send, their run goes on by itself, and two runs would only get in each other's way.
	if slices.ContainsFunc(p.agreements, func(given agreement) bool { return !p.isOwn(given) && given.MaySend }) {
		return p.Session.Stop(needs.Runner, 0, "", bilingual.Text{
			"The second person may send too, so this run leaves it to theirs. If that sends nothing, run this command again.",
			"A segunda pessoa também pode enviar, por isso esta execução deixa isso para a dela. Se ela nada enviar, repita este comando.",
		})
	}
	return nil
}

// stopForSender ends a run whose role may not send. It leaves the approval to the person who can, so that this person
// also sees the canary.
func (p *listPass) stopForSender(context.Context) error {
	return p.Session.Stop(needs.Runner, 0, "", bilingual.Text{
		"Two people have agreed, and %s cannot send from here. Whoever can runs this same command now.",
		"Duas pessoas concordaram, e %s não pode enviar daqui. Quem pode executa agora este mesmo comando.",
	}, p.Session.Role.Name)
}
