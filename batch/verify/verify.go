// Package verify compares the archive with states, ledger, counters and decisions, for "reprise verify". It changes
// nothing.
package verify

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/chain"
)

// readAtOnce is how many events are in memory at a time.
const readAtOnce = 10_000

// Verifier checks the consistency of a database.
type Verifier struct {
	Pool   *pgxpool.Pool
	Reader *query.Reader
	Ledger *ledger.Ledger
	Rules  map[string]replay.Rule // by kind of effect
}

// Report is the result of a check.
type Report struct {
	Events  int64
	Poison  int64
	Wrong   []replay.DiffRow // orders whose state contradicts their newest event; the first hundred
	Shape   replay.Shape     // of these rows
	WrongN  int64
	Effects map[string]EffectCheck
	Runs    []string // applies whose counters disagree with the ledger
	Chain   chain.Report
	// Settled lists effects that contradict their newest decision, or were settled without one; the first hundred.
	Settled  []ledger.Unreconciled
	SettledN int64
	// Gaps are the positions between the events that have none, and that no import ignored; the first hundred ranges.
	Gaps     []replay.Gap
	GapCount int64
	// Incomplete lists keys of a fold that cannot be checked, because the archive lacks events; a hundred of them.
	Incomplete  []Incomplete `json:",omitempty"`
	IncompleteN int64
}

// Incomplete is a key with missing history.
type Incomplete struct {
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
}

// OK reports whether everything is consistent. Effects that are missing, uncertain or sent with another value do not
// count: a person judges those, and an event that was never replayed has no effects.
func (r Report) OK() bool {
	return r.WrongN == 0 && r.IncompleteN == 0 && len(r.Runs) == 0 && r.Chain.OK() && r.SettledN == 0
}

// Run passes the whole archive, or one range of positions, through a handler and compares everything in one snapshot.
// It only reads, so a read-only role or a standby is enough, and it calls no provider. head, unless "", is a noted head
// of the chain of decisions.
func (v *Verifier) Run(ctx context.Context, h replay.Handler, s replay.Scope, head string,
	watch func(events int64),
) (Report, error) {
	report := Report{Wrong: []replay.DiffRow{}, Effects: map[string]EffectCheck{}}
	first, last := query.Bounds(s)
	table, err := v.Reader.Table(ctx, h)
	if err != nil {
		return report, err
	}
	if table != nil {
		report.Shape = table.Shape()
	}
	events := projection.NewReader(h, table)
	err = pgx.BeginTxFunc(ctx, v.Pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly},
		func(tx pgx.Tx) error {
			if err := db.RaiseLimits(ctx, tx); err != nil {
				return err
			}
			if err := db.DisableSeqScan(ctx, tx); err != nil {
				return err
			}
			for begin, after := first, first-1; ; {
				chunk, _, _, err := events.Read(ctx, tx, s, after, last, readAtOnce, func(int) bool { return false })
				if err == nil && len(chunk) == 0 {
					report.Gaps, report.GapCount, err = query.MissingPositions(ctx, tx, begin, after, 100)
				}
				if err != nil || len(chunk) == 0 {
					return err
				}
				if report.Events == 0 {
					begin = chunk[0].Position
				}
				switch {
				case table != nil && table.Folds():
					err = v.checkFolds(ctx, tx, events, s, chunk, &report)
				case table != nil:
					err = checkState(ctx, tx, events, s, chunk, &report)
				}
				if err != nil {
					return fmt.Errorf("compare state: %w", err)
				}
				if table == nil || !table.Folds() {
					if err := v.checkEffects(ctx, chunk, &report); err != nil {
						return err
					}
				}
				report.Events += int64(len(chunk))
				after = chunk[len(chunk)-1].Position
				if watch != nil {
					watch(report.Events)
				}
			}
		})
	if err != nil {
		return report, fmt.Errorf("verify: %w", err)
	}
	if report.Runs, err = v.checkRuns(ctx); err != nil {
		return report, err
	}
	if report.Settled, report.SettledN, err = v.Ledger.Reconcile(ctx); err != nil {
		return report, err
	}
	report.Chain, err = v.Ledger.VerifyChain(ctx, head)
	return report, err
}

// lookPolicy returns the policy for a look into the ledger; the result does not depend on it, because nothing is sent.
func lookPolicy(rules map[string]replay.Rule, kind string) ledger.Policy {
	if rule, known := replay.RuleOf(rules, kind); known && rule.Mode == replay.ModeApply {
		return rule.Policy
	}
	return ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Millisecond}
}

func (v *Verifier) checkEffects(ctx context.Context, chunk []projection.Event, report *Report) error {
	if err := projection.UseStoredKinds(ctx, v.Ledger, v.Rules, chunk); err != nil {
		return err
	}
	var effects []ledger.Effect
	for i := range chunk {
		p := &chunk[i]
		if p.Fate == projection.Poison {
			report.Poison++
			continue
		}
		for _, w := range p.Effects {
			effects = append(effects, ledger.Effect{
				EventID: p.ID, Kind: w.Kind, Part: w.Part, Execution: ledger.Live,
				Content: w.Content, Policy: lookPolicy(v.Rules, w.Kind),
			})
		}
	}
	if len(effects) == 0 {
		return nil
	}
	statuses, err := v.Ledger.Look(ctx, effects)
	if err != nil {
		return fmt.Errorf("look at the ledger: %w", err)
	}
	if err := v.toldLast(ctx, effects, statuses); err != nil {
		return err
	}
	for i, s := range statuses {
		c := report.Effects[effects[i].Kind]
		c.Wanted++
		switch s.Standing {
		case ledger.AlreadyDone:
			if s.Result == ledger.Refused {
				c.Refused++
			} else {
				c.Done++
			}
		case ledger.AlreadyUncertain:
			c.Uncertain++
		case ledger.InFlight, ledger.NeedsReview:
			c.InFlight++
		default:
			c.Missing++
		}
		if s.Differs && s.Standing == ledger.AlreadyDone {
			c.Differs++
		}
		if s.Unknown {
			c.Unknown++
		}
		report.Effects[effects[i].Kind] = c
	}
	return nil
}

// releasedSQL counts, for each execution, the refusals that it met and that a person released afterwards, or a
// restore put in doubt.
const releasedSQL = `
	select o.execucao_id, count(distinct o.chave)
	from (select chave, criado_em from efeito_revisao where decisao = 'reenviar'
		union all select chave, atualizado_em from efeito_aplicado where estado = 'incerto') r
	join efeito_ocorrencia o using (chave)
	where o.tipo = 'recusado' and o.criado_em < r.criado_em group by 1`

// discardedSQL counts, for each execution, the effects that a person gave up. It may have counted them as registered.
const discardedSQL = `
	select execucao_id, count(*) from efeito_aplicado
	where desfecho = 'descartado' and chave in (select chave from efeito_revisao where decisao = 'descartar') group by 1`

// checkRuns compares the counters of finished applies with their rows in the ledger. A person's later decision moves an
// effect from uncertain to done, or releases a refused one.
func (v *Verifier) checkRuns(ctx context.Context) ([]string, error) {
	done, err := db.Pairs[string, int64](ctx, v.Pool, `
		select execucao_id, count(*) from efeito_aplicado where estado = 'concluido' group by execucao_id`)
	if err != nil {
		return nil, fmt.Errorf("count effects by run: %w", err)
	}
	discarded, err := db.Pairs[string, int64](ctx, v.Pool, discardedSQL)
	if err != nil {
		return nil, fmt.Errorf("count discarded effects by run: %w", err)
	}
	released, err := db.Pairs[string, int64](ctx, v.Pool, releasedSQL)
	if err != nil {
		return nil, fmt.Errorf("count released effects by run: %w", err)
	}
	runs, err := v.Reader.FinishedApplies(ctx)
	if err != nil {
		return nil, err
	}
	var wrong []string
	for _, r := range runs {
		if r.Summary == nil {
			continue
		}
		var least, most int64
		for _, c := range r.Summary.Effects {
			least += c.Applied + c.Refused - c.RefusedBefore
			most += c.Applied + c.Refused - c.RefusedBefore + c.Uncertain + c.Pending
		}
		if n := done[r.ID]; n < least-released[r.ID] || n-discarded[r.ID] > most {
			wrong = append(wrong, fmt.Sprintf("%s counted %d effects (and %d open ones), the ledger holds %d", r.ID,
				least, most-least, n))
		}
		if !r.Summary.Balanced() {
			wrong = append(wrong, fmt.Sprintf("%s: its account of %d events does not add up", r.ID, r.Summary.Read))
		}
	}
	return wrong, nil
}
