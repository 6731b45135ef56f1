package past

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/gapsearch"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send/binding"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/chain"
)

// Verifier checks the consistency of a database.
type Verifier struct {
	Pool   *pgxpool.Pool
	Reader *query.Reader
	Ledger *ledger.Ledger
	Rules  map[string]record.Rule // by kind of effect
	Lag    time.Duration          // as in [record.Tolerance]
}

// Report is the result of a check.
type Report struct {
	Events  int64
	Poison  int64
	Wrong   []record.DiffRow // orders whose state contradicts their newest event; the first hundred
	Shape   record.Shape     // of these rows
	WrongN  int64
	Effects map[string]EffectCheck
	Runs    []string // applies whose counters disagree with the ledger
	Chain   chain.Report
	// Settled lists effects that contradict their newest decision, or were settled without one; the first hundred.
	Settled  []ledger.Unreconciled
	SettledN int64
	// Gaps are the positions between the events that have none, and that no import ignored; the first hundred ranges.
	Gaps     []record.Gap
	GapCount int64
	GapsFrom *int64 `json:",omitempty"` // as in [record.Summary]
	// Incomplete lists keys of a fold that cannot be checked, because the archive lacks events; a hundred of them.
	Incomplete  []IncompleteReplay `json:",omitempty"`
	IncompleteN int64
	// Comparison sums up all differences, as the finding after a deploy does.
	Comparison change.Comparison
	// Deletion is about the whole archive, but its keys are those of the scope.
	Deletion Deletion `json:",omitzero"`
	// Skipped lists rows that keep the values of an event that the handler now skips; the first hundred.
	Skipped  []record.DiffRow `json:",omitempty"`
	SkippedN int64            `json:",omitempty"`
	// Restated lists the effects that ran under another statement than their kind has now.
	Restated []record.Restated `json:",omitempty"`
	// Rows has each row in scope in one count, apart from those of Eventless.
	Rows record.RowCounts
	// Eventless has the keys of rows without a handled event in the archive; the first hundred. Nothing can say whether
	// they are right, so they count as no difference. Only a comparison of the whole archive looks for them.
	Eventless  []string `json:",omitempty"`
	EventlessN int64    `json:",omitempty"`
	// Rejecting names a source with rejected messages of unknown key, if the state is a fold. No row is proven then.
	Rejecting string `json:",omitempty"`
	// Ahead has the rows whose version no archived event has; the first hundred. Their values are not compared.
	Ahead *record.RowsAhead `json:",omitempty"`

	// rowsMet counts the rows of the table that the comparison is known to have met.
	rowsMet int64
}

// IncompleteReplay is a key with missing history.
type IncompleteReplay struct {
	OrderID string
	Reason  message.Message
}

// EffectCheck compares the effects that archived events want with the ledger.
type EffectCheck struct {
	Wanted, Done, Uncertain, InFlight int64
	Missing                           int64 // wanted by an archived event, but without a ledger row, or given back
	Differs                           int64 // sent with another value, and not corrected
	// Unknown were sent with a content that is not stored, and cannot be compared; also counted as done.
	Unknown int64 `json:",omitempty"`
	Refused int64 // by the provider, and not released since
	// Seeded left before the ledger knew of them, and a person gave Discarded up; both are also counted as done.
	Seeded, Discarded int64 `json:",omitempty"`
	// Withdrawn come after a discarded effect, and a newer version has made Superseded void; both are also counted as
	// missing.
	Withdrawn, Superseded int64 `json:",omitempty"`
}

// OK reports whether everything is consistent. Effects that are missing, uncertain or sent with another value do not
// count: a person judges those, and an event that was never replayed has no effects.
func (r Report) OK() bool {
	return r.WrongN == 0 && r.IncompleteN == 0 && len(r.Runs) == 0 && r.Chain.OK() && r.SettledN == 0 &&
		!r.Deletion.hasRestartedKey()
}

// Differs reports whether the handler would give any result otherwise than it is recorded. It also does if a row that
// should have been compared could not be.
func (r Report) Differs() bool {
	return r.Comparison.Differences.Count() > 0 || r.SkippedN > 0 || r.Rows.Unproven() > 0 || r.Rejecting != ""
}

// Run passes the whole archive, or a part of it, through a handler and compares everything in one snapshot. It only
// reads, so a read-only role or a standby is enough, and it calls no provider. head, unless "", is a noted head of the
// chain of decisions. With a window, it leaves out the applies and decisions from before that began.
func (v *Verifier) Run(ctx context.Context, h replay.Handler, s record.Scope, head string,
	watch func(events int64),
) (Report, error) {
	// The comparison begins on one core, so the other checks of the ledger run beside it if connections are to spare.
	const roomyPool = 8
	var ofLedger Report
	checkLedger := sync.OnceValue(func() error {
		return cmp.Or(v.checkLedger(ctx, s, head, &ofLedger), v.findRejecting(ctx, h, &ofLedger))
	})
	var beside sync.WaitGroup
	defer beside.Wait()
	if v.Pool.Config().MaxConns >= roomyPool {
		beside.Go(func() { _ = checkLedger() }) // The call below gets its error.
	}
	report, err := v.compare(ctx, h, s, watch)
	if err == nil {
		report.Deletion, err = v.checkDeletion(ctx, h, s, report)
	}
	if err == nil {
		err = db.LongTx(ctx, v.Pool, func(tx pgx.Tx) (err error) {
			report.Restated, err = binding.Restated(ctx, tx, h.Name(), v.Rules, s, v.Reader.StoredMeanings())
			return err
		})
	}
	if err != nil {
		return report, fmt.Errorf("verify: %w", err)
	}
	err = checkLedger()
	if err == nil {
		err = v.findEventless(ctx, h, s, &report)
	}
	report.Runs, report.Chain = ofLedger.Runs, ofLedger.Chain
	report.Settled, report.SettledN = ofLedger.Settled, ofLedger.SettledN
	report.Rejecting = ofLedger.Rejecting
	return report, err
}

// checkLedger compares the ledger with the counters of applies and with the chain of decisions.
func (v *Verifier) checkLedger(ctx context.Context, s record.Scope, head string, report *Report) (err error) {
	if report.Runs, err = v.checkRuns(ctx, s.From); err != nil {
		return err
	}
	if s.From == nil {
		report.Settled, report.SettledN, err = v.Ledger.Reconcile(ctx)
	} else {
		report.Settled, report.SettledN, err = v.Ledger.ReconcileSince(ctx, *s.From)
	}
	if err != nil {
		return err
	}
	report.Chain, err = v.Ledger.VerifyChain(ctx, head)
	return err
}

// compare compares the handler with the record, and with the versions of its code that runners have seen.
func (v *Verifier) compare(ctx context.Context, h replay.Handler, s record.Scope, watch func(int64)) (Report, error) {
	table, err := v.Reader.Table(ctx, h)
	if err != nil {
		return Report{}, err
	}
	versions, err := ReadLineage(ctx, v.Pool, h.Name(), math.MaxInt64)
	if err != nil {
		return Report{}, err
	}
	from, to := time.Time{}, time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
	if s.From != nil && s.To != nil {
		from, to = *s.From, *s.To
	}
	known, err := versions.Digests(ctx, v.Pool, from, to)
	if err != nil {
		return Report{}, err
	}
	c := Comparer{
		Pool: v.Pool, Ledger: v.Ledger, Handler: h, Handlers: v.Reader.Handlers(), Table: table, Rules: v.Rules,
	}
	found, err := c.Run(ctx, Query{
		Scope: s, Probes: ProbesOf(known), ByMember: versions.NeedsMembers(),
		LostTypes: versions.LostTypes(c.Handlers), Lag: v.Lag, Watch: watch,
	})
	if err != nil {
		return Report{}, err
	}
	against := make([]map[int64]Likeness, len(known))
	for i, k := range known {
		against[i] = map[int64]Likeness{k.Version: found.Towards(k, versions, known)}
	}
	report := reportOf(found)
	if report.Ahead, err = NameRowsAhead(ctx, v.Pool, found.RowCounts.Ahead, found.Ahead); err != nil {
		return Report{}, err
	}
	report.Comparison.Versions = versions.Stances(against)
	report.Comparison.Prove()
	report.Comparison.Versions = versions.WithLatestDoubt(report.Comparison)
	if !from.IsZero() {
		report.Comparison.From, report.Comparison.To = from, to
	}
	if table != nil {
		report.Shape = table.Shape()
	}
	if err := query.NoteCurrencies(ctx, v.Pool, table, report.Wrong); err != nil {
		return Report{}, err
	}
	if report.Events == 0 || found.LastPosition-found.FirstPosition == report.Events-1 {
		return report, nil
	}
	err = db.LongTx(ctx, v.Pool, func(tx pgx.Tx) (err error) {
		first, last := found.FirstPosition, found.LastPosition
		if report.GapsFrom, err = gapsearch.Start(ctx, tx, s, first, last); err != nil {
			return err
		}
		from := *cmp.Or(report.GapsFrom, &first)
		report.Gaps, report.GapCount, err = gapsearch.MissingPositions(ctx, tx, from, last, 100)
		return err
	})
	return report, err
}

func reportOf(found Result) Report {
	all := &found.Days[0]
	r := Report{
		Events: all.Events, Poison: found.Poison, Effects: map[string]EffectCheck{},
		Wrong: append([]record.DiffRow{}, found.Wrong...), WrongN: found.WrongN, IncompleteN: found.IncompleteN,
		Comparison: change.Comparison{Events: all.Compared, Differences: all.Differences(), Omitted: all.Omitted},
		Skipped:    found.Skipped, SkippedN: found.SkippedN,
		Rows: found.RowCounts, rowsMet: found.RowsMet,
	}
	for kind, e := range found.Effects {
		r.Effects[kind] = EffectCheck(*e)
	}
	for _, key := range found.Incomplete {
		r.Incomplete = append(r.Incomplete, IncompleteReplay(key))
	}
	return r
}
