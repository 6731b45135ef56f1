package runfile

import (
	"context"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/schema/bilingual"
)

// showFindings prints the faults and doubts that the count has found. It skips those that are shown already, as the
// plan of the rows shows some of the groups'.
func (p *listPass) showFindings() {
	for _, found := range p.Tally.Findings {
		if !slices.Contains(p.Session.Report.Doubts, found) {
			p.Session.ShowFinding(found)
		}
	}
}

// storeFindings stores the plan's faults and doubts with its steps, so that they bind every approval of it. A finding
// about a step for groups also holds back the rows, because a repair should not begin what it cannot end.
func (p *listPass) storeFindings(ctx context.Context) error {
	return db.InTx(ctx, p.Session.Pool, func(tx pgx.Tx) error {
		for _, count := range p.Tally.Steps {
			var record slips.Record
			for _, found := range p.findings {
				record.Found = append(record.Found, slips.Finding{Name: found.Name, Kind: found.Kind})
			}
			if err := record.Store(ctx, tx, count.Kind); err != nil {
				return err
			}
		}
		return nil
	})
}

// judgeFindings sets the facts about the faults and doubts that nobody has accepted yet.
func (p *listPass) judgeFindings() {
	open := p.Session.OpenNames(p.findings)
	p.facts.hasFaults = slices.ContainsFunc(open, slips.Name.IsFault)
	p.facts.hasDoubts = len(open) > 0
	lacksYes := len(p.agreements) < 2 || notAcceptedByTwo(p.agreements, p.findings) != nil
	p.facts.lacksSecondYes = p.Session.NeedsAgreements() && lacksYes
}

func (p *listPass) askAboutDoubts(ctx context.Context) error {
	defer p.judgeFindings()
	return p.Session.AskAboutDoubts(ctx, p.Session.OpenNames(p.findings))
}

func (p *listPass) stopAtFindings(context.Context) error {
	return p.Session.StopAtFindings(p.Session.OpenNames(p.findings))
}

// statementFindings collects what the statements of an apply show, one finding for each step and name.
type statementFindings struct {
	lock  sync.Mutex
	found []slips.Finding
	shown int
}

func (s *statementFindings) add(found slips.Finding) {
	s.lock.Lock()
	defer s.lock.Unlock()
	isLike := func(known slips.Finding) bool { return known.Name == found.Name && known.Kind == found.Kind }
	if !slices.ContainsFunc(s.found, isLike) {
		s.found = append(s.found, found)
	}
}

func (s *statementFindings) forget() {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.found = nil
	s.shown = 0
}

// showStatementFindings prints the findings of statements that are not shown yet, and returns all that the round has
// had. A row that has changed before its retry is not among those, because it waits for a reviewer, and stops no other.
func (r *fileRun) showStatementFindings() []slips.Finding {
	s := &r.ofStatements
	s.lock.Lock()
	defer s.lock.Unlock()
	for ; s.shown < len(s.found); s.shown++ {
		r.session.ShowFinding(s.found[s.shown])
	}
	isOfReading := func(found slips.Finding) bool { return found.Name == slips.ChangedReading }
	return slices.DeleteFunc(slices.Clone(s.found), isOfReading)
}

// errDoubtAccepted makes a run plan anew, because a person has accepted the doubt that has ended its apply.
var errDoubtAccepted = bilingual.New("a doubt was accepted", "uma dúvida foi aceita")
