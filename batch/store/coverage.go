package store

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/hold"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// Cover is a person's word that no effect of a kind leaves without a record in the ledger.
type Cover struct {
	Kind, Note string
	// From and To bound the times of the events. Each may be nil.
	From, To *time.Time
	// IsTakenBack takes back all that people have said of the kind.
	IsTakenBack bool
}

// Cover records such a word. It refuses a kind that this host does not send, which is probably mistyped.
func (s *Store) Cover(ctx context.Context, statement Cover) error {
	kinds := hold.CoverableKinds(s.env.Rules)
	kind := record.StoredKind(s.env.Rules, statement.Kind)
	switch {
	case !slices.Contains(kinds, kind):
		return bilingual.Errorf(`%q is no kind that a handler sends with mode = "apply"; those are: %s`,
			`%q não é um tipo que um manipulador envie com mode = "apply"; esses são: %s`,
			statement.Kind, strings.Join(kinds, ", ")).Because(record.ErrUsage)
	case statement.From != nil && statement.To != nil && !statement.From.Before(*statement.To):
		return bilingual.New("--from must be before --to", "--from precisa ser anterior a --to").Because(record.ErrUsage)
	case statement.IsTakenBack:
		return hold.Uncover(ctx, s.env.Pool, kind)
	}
	period := record.Period{From: statement.From, To: statement.To}
	return hold.Cover(ctx, s.env.Pool, kind, period, canonical.Text(statement.Note))
}

// CoveredTimes returns the times that the ledger covers for each kind that this host sends.
func (s *Store) CoveredTimes(ctx context.Context) (coverage []record.Coverage, err error) {
	err = db.LongTx(ctx, s.env.Pool, func(tx pgx.Tx) (err error) {
		coverage, err = hold.ReadCoverage(ctx, tx, s.env.Rules)
		return err
	})
	return coverage, err
}

// UncoveredKinds counts, by kind, the missing effects of a plan that lie outside the time which the ledger covers.
func (s *Store) UncoveredKinds(ctx context.Context, plan record.ApprovalPreview) (
	kinds []record.UnrecordedKind, err error,
) {
	coverable := hold.CoverableKinds(plan.Rules)
	var sent []string
	for kind := range plan.Rules {
		if slices.Contains(coverable, record.StoredKind(plan.Rules, kind)) {
			sent = append(sent, kind)
		}
	}
	err = db.LongTx(ctx, s.env.Pool, func(tx pgx.Tx) error {
		consumers, err := hold.ReadConsumers(ctx, tx, plan.Rules)
		if err != nil {
			return err
		}
		uncovered, err := hold.InSimulation(plan.Simulation.ID, plan.Rules, sent, plan.LeftOut.Orders).
			Uncovered(ctx, tx, consumers)
		kinds = uncovered.ByKind()
		return err
	})
	return kinds, err
}

// UnansweredKeys returns those of some keys that an apply has left out because of a warning, and by nobody's choice.
func (s *Store) UnansweredKeys(ctx context.Context, handler string, keys []string) ([]string, error) {
	return hold.Unanswered(ctx, s.env.Pool, handler, keys)
}
