package runfile

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// This file decides what --yes agrees to: the plan that was shown last, or a new one that does not go beyond it.

// shownFacts is what a run knows of the plan that was shown last for a list.
type shownFacts struct {
	// isOpen says that nobody has approved it, and isCurrent that it has today's file and the stored events.
	isOpen, isCurrent bool
	// fitsRun says that it has the rows that this run is limited to, and their sequence if the file asks for one.
	fitsRun bool
	// cannotPlan says that this process lacks the secret of a read.
	saysYes, isSecondPerson, hasResumedCanary, cannotPlan bool
}

// goesByShownPlan reports whether the run takes the plan that was shown last in place of a new one. A run that only
// shows a plan makes a new one, if it can.
func (f shownFacts) goesByShownPlan() bool {
	agreesToShown := f.saysYes || f.isSecondPerson || f.hasResumedCanary
	return f.isOpen && f.isCurrent && f.fitsRun && (agreesToShown || f.cannotPlan)
}

// storedRowsFacts decide whether a run reads the query anew.
type storedRowsFacts struct {
	isRedo, cannotPlan bool
	// goesByRows and goesByGroups say that the run takes the shown plan of that list.
	goesByRows, goesByGroups bool
	// hasUnsettledCanary says that the rows have an open canary that is not good, and groupsHaveCanary that the groups
	// have any open one.
	hasUnsettledCanary, groupsHaveCanary bool
	hasOnlyGroupSteps                    bool
}

// keepsStoredRows reports whether the run takes the stored rows without reading the query anew. It does not after a bad
// canary, because somebody has probably mended something since.
func (f storedRowsFacts) keepsStoredRows() bool {
	switch {
	case f.isRedo:
		return true
	case f.goesByRows:
		return !f.hasUnsettledCanary
	case f.cannotPlan: // The plan of the groups can still be looked at.
		return f.goesByGroups
	}
	// A file whose steps all have "per" has shown its rows in the plan of its groups.
	return f.hasOnlyGroupSteps && f.goesByGroups && !f.groupsHaveCanary
}

// departureFacts compare a new plan with the newest one that was shown for any list of the run.
type departureFacts struct {
	// hasUnshownValues says that a reviewer has given values since the plan was shown. isAnnounced says that somebody
	// has agreed in this run to a plan that has announced the new one.
	hasUnshownValues, isAnnounced bool
	// isShownCurrent says that the shown plan has today's file, and that no event has been added or changed since.
	wasAnyShown, isShownCurrent bool
	// wasLimited and isLimited say that the shown plan, or this run, has only chosen rows.
	wasLimited, isLimited bool
}

// departs reports whether the new plan goes beyond the shown one, by its file or by its rows.
func (f departureFacts) departs() bool {
	switch {
	case f.hasUnshownValues:
		return true
	case f.isAnnounced || !f.wasAnyShown:
		return false
	}
	return !f.isShownCurrent || (f.wasLimited && !f.isLimited)
}

// goesBy gathers the [shownFacts] of a history. keys are those to which the plan has to be limited.
func (p *listPass) goesBy(past histories, list rowstore.List, keys []string) bool {
	shown := past.plans.Simulation
	if shown == nil {
		return false
	}
	isAskedByColleague := p.isOfColleague(shown) || p.isOfColleague(past.waitingCanary(*shown))
	isAttendedBySecond := p.Session.Attended() && isAskedByColleague
	fitsSequence := !p.KeepsSequence() || shown.Partitions == 1
	return shownFacts{
		isOpen:           past.plans.Unapproved() == shown.ID,
		isCurrent:        p.run.isCurrent(shown, past.plans, p.run.planner.ChangedAt(list)),
		fitsRun:          haveSameKeys(shown.Scope.Orders, keys) && fitsSequence,
		saysYes:          p.Session.Yes,
		isSecondPerson:   isAttendedBySecond || len(past.agreements) > 0,
		hasResumedCanary: p.hasResumedCanary, cannotPlan: p.run.handler.Asker.Check() != nil && !list.IsUndo(),
	}.goesByShownPlan()
}

func (p *listPass) keepsStoredRows(ctx context.Context) (bool, error) {
	facts := storedRowsFacts{
		isRedo: p.run.options.Redo, cannotPlan: p.run.handler.Asker.Check() != nil,
		goesByRows: p.goesBy(p.past, rowstore.Rows, nil), hasOnlyGroupSteps: p.run.file.Steps[0].Per != "",
		hasUnsettledCanary: p.past.openCanary() != nil && !p.canary.IsGood,
	}
	if len(p.run.file.GroupColumns()) == 0 {
		return facts.keepsStoredRows(), nil
	}
	groups, err := p.run.readHistories(ctx, rowstore.Groups)
	facts.goesByGroups = p.goesBy(groups, rowstore.Rows, nil)
	facts.groupsHaveCanary = groups.openCanary() != nil
	return facts.keepsStoredRows(), err
}

func (p *listPass) departs(ctx context.Context) (bool, error) {
	facts := departureFacts{
		hasUnshownValues: p.hasUnshownValues(), isAnnounced: p.isAgreedWithRows() || p.run.hasAgreedToRedo,
		isLimited: p.run.chosenRows != nil,
	}
	// The groups follow from rows that were shown. So a plan of groups goes beyond the shown one only if the rows do,
	// unless it would tell undone groups again.
	planned := p.List
	if planned == rowstore.Groups && !p.mayThwartUndo() {
		planned = rowstore.Rows
	}
	var newest time.Time
	for _, list := range p.run.lists() {
		of, err := repair.Read(ctx, p.Session.Pool, p.run.planner.NameOf(list))
		if err != nil {
			return false, err
		}
		if len(of.Record) > 0 && of.Record[len(of.Record)-1].ShownAt.After(newest) {
			newest = of.Record[len(of.Record)-1].ShownAt
			facts.wasAnyShown = true
			facts.isShownCurrent = p.run.isCurrent(of.Shown, of, p.run.planner.GrownAt(planned))
			facts.wasLimited = of.Shown != nil && len(of.Shown.Scope.Orders) > 0
		}
	}
	return facts.departs(), nil
}

// isOfColleague reports whether two people are needed, and the other one has asked for a simulation, which may be nil.
func (p *listPass) isOfColleague(simulation *record.Replay) bool {
	return simulation != nil && p.Session.HasFourEyes() && !p.Session.NeedsSecondPerson(*simulation)
}

// hasUnshownValues reports whether a reviewer has given new values to an event since the list was last shown.
func (p *listPass) hasUnshownValues() bool {
	shown := p.past.plans.Shown
	return shown != nil && p.run.planner.MendedAt(p.List).After(shown.CreatedAt)
}

// isAgreedWithRows reports whether the list has the groups of rows that were agreed to in this run.
func (p *listPass) isAgreedWithRows() bool {
	return p.List == rowstore.Groups && p.run.hasAgreedToRows && !p.hasUnshownValues()
}

// isAgreed reports whether somebody has agreed to the list's work in this run, under a plan that had it too.
func (p *listPass) isAgreed() bool {
	isOfRedo := p.List == rowstore.Rows && p.run.hasAgreedToRedo && !p.hasUnshownValues()
	return p.isAgreedWithRows() || isOfRedo || p.isAgreedInEarlierRound()
}

// isAgreedInEarlierRound reports whether the list has only rows and values to which somebody has said yes in this run.
func (p *listPass) isAgreedInEarlierRound() bool {
	revisedAt, wasAgreed := p.run.agreedAt[p.List]
	return wasAgreed && revisedAt.Equal(p.run.revisedAt(p.List))
}

// weighEarlierYes finds out whether this role has agreed to the same plan before, so that less of it has to be shown.
func (p *listPass) weighEarlierYes(ctx context.Context) error {
	if p.Session.NeedsAgreements() {
		// The database compares the functions of two plans, so it has to know those of this one.
		err := db.InTx(ctx, p.Session.Pool, func(tx pgx.Tx) error {
			return p.Session.NoteShown(ctx, tx, p.simulation.ID, repair.CopyAge{}, p.run.planner.Functions)
		})
		if err := cmp.Or(err, p.judgeAgreements(ctx)); err != nil {
			return err
		}
		p.WasAgreedBefore = slices.ContainsFunc(p.agreements, p.isOwn)
		if !p.WasAgreedBefore { // An earlier yes of this run does not cover it, so it is shown and asked for.
			p.run.hasAgreedToRows = false
			p.FollowsRows = false
			delete(p.run.agreedAt, p.List)
		}
		return nil
	}
	for _, of := range []repair.History{p.past.plans, p.past.canaries} {
		last := of.Last
		isOwn := last != nil && last.ApprovedBy == p.Session.Role.Name && p.run.hasSameFile(of, *last)
		if isOwn && last.CreatedAt.After(p.run.revisedAt(p.List)) && p.run.options.jobs() == 0 {
			p.WasAgreedBefore = true
		}
	}
	return nil
}

// mayThwartUndo reports whether the plan would tell undone groups again, although their undo may only have been
// interrupted before it reached the rows.
func (p *listPass) mayThwartUndo() bool {
	return p.Tally.Retold.Count > 0 && !p.run.wasAtRest && !p.isAgreedWithRows()
}
