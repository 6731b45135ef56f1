package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/gapsearch"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/record/sifted"
)

// account sums up a replay. An apply may end before all events are settled: then every event counts by the result of
// its state, and the effects are those that it has begun.
func account(ctx context.Context, q db.Querier, r record.Replay, parts []record.Partition) (record.Counters, error) {
	settled := record.Total(parts)
	if r.Mode == record.Simulate {
		return settled, nil
	}
	var sum record.Counters
	for _, p := range parts {
		sum.Add(p.Projection)
		settled.AddEffects(p.Counters.InHand)
	}
	sum.Effects, sum.Orphans, sum.Waiting = settled.Effects, settled.Orphans, settled.Waiting
	if hasState, err := countWritten(ctx, q, r.ID, &sum); err != nil || hasState {
		return sum, err
	}
	return settled, nil
}

const writtenSQL = `
	select count(*) as parts, coalesce(sum(escritos), 0)::bigint as written,
		coalesce(sum(iguais), 0)::bigint as unchanged, coalesce(sum(mais_novos), 0)::bigint as newer,
		coalesce(sum(falhas), 0)::bigint as poison
	from reprocessamento_parte where execucao_id = $1`

// countWritten adds the results of an apply's states to the counters. Replays of handlers with effects only have none.
func countWritten(ctx context.Context, q db.Querier, id string, c *record.Counters) (hasState bool, err error) {
	sum, err := db.One[struct{ Parts, Written, Unchanged, Newer, Poison int64 }](ctx, q, writtenSQL, id)
	if err != nil {
		return false, fmt.Errorf("state written by %s: %w", id, err)
	}
	c.Written, c.Unchanged, c.Newer = c.Written+sum.Written, c.Unchanged+sum.Unchanged, c.Newer+sum.Newer
	c.Poison += sum.Poison
	return sum.Parts > 0, nil
}

const failuresOfCodeSQL = `
	select count(*) from reprocessamento_falha where execucao_id = $1 and motivo_msg->>'codigo' = $2::text`

// erasedFailuresSQL counts the erased events among the failures of a fold. The apply lacks nothing for them, because
// nobody can or should repair an erased key.
const erasedFailuresSQL = `
	select count(*) from reprocessamento_falha failure,
		lateral (select * from evento_arquivado where posicao = failure.posicao offset 0) event
	where failure.execucao_id = $1 and event.payload = expurgo_marca() and event.metadados_origem ? 'apagado'`

// Summarize sums up a replay and lists what is missing. whole: no position is missing, as an earlier check found.
func Summarize(ctx context.Context, tx pgx.Tx, r record.Replay, whole bool) (record.Summary, error) {
	parts, err := Partitions(ctx, tx, r.ID)
	if err != nil {
		return record.Summary{}, err
	}
	counters, err := account(ctx, tx, r, parts)
	if err != nil {
		return record.Summary{}, err
	}
	sum := record.Summary{Counters: counters, Events: counters.Read}
	if r.StartedAt != nil {
		var elapsed float64
		if err := tx.QueryRow(ctx, `select extract(epoch from clock_timestamp() - $1::timestamptz)::float8`,
			r.StartedAt).Scan(&elapsed); err != nil {
			return sum, fmt.Errorf("summary of %s: %w", r.ID, err)
		}
		sum.Elapsed = time.Duration(elapsed * float64(time.Second))
	}
	err = tx.QueryRow(ctx, `
		select count(*), count(*) filter (where (antes, antes_estado) is distinct from (depois, depois_estado)) from reprocessamento_diff where execucao_id = $1`, r.ID).
		Scan(&sum.Orders, &sum.Changed)
	if err != nil {
		return sum, fmt.Errorf("summary of %s: %w", r.ID, err)
	}
	if r.Mode == record.Simulate {
		agreed, err := sifted.ReadAgreed(ctx, tx, r.ID)
		if err != nil {
			return sum, err
		}
		sum.Orders += agreed.Orders
	}
	if r.Events != nil {
		sum.Late = max(0, sum.Read-*r.Events)
	}
	if len(parts) > 0 {
		first, last := parts[0].First, parts[len(parts)-1].Last
		sum.GapsFrom, err = gapsearch.Start(ctx, tx, r.Scope, first, last)
		if err == nil && !whole {
			sum.Gaps, sum.GapCount, err = gapsearch.MissingPositions(ctx, tx, *cmp.Or(sum.GapsFrom, &first), last, 100)
		}
		if err != nil {
			return sum, err
		}
	}
	say := func(n int64, lack func(int64) message.Message) {
		if n > 0 {
			sum.Missing = append(sum.Missing, lack(n))
		}
	}
	var erased int64
	if sum.Poison > 0 && r.Mode == record.Apply {
		if err := tx.QueryRow(ctx, erasedFailuresSQL, r.ID).Scan(&erased); err != nil {
			return sum, fmt.Errorf("summary of %s: %w", r.ID, err)
		}
	}
	say(sum.Poison-erased, message.Poison)
	if r.Simulation != "" {
		var astray int64
		code := string(message.RowAstray("").Code())
		if err := tx.QueryRow(ctx, failuresOfCodeSQL, r.ID, code).Scan(&astray); err != nil {
			return sum, fmt.Errorf("summary of %s: %w", r.ID, err)
		}
		say(astray, message.RowsAstray)
		vanished, err := debt.CountVanished(ctx, tx, r.ID)
		if err != nil {
			return sum, err
		}
		say(vanished, message.Owed)
	}
	var doubt, waiting, barred, held, unapproved, repeats int64
	corrections := record.Corrections(r.Rules)
	for kind, c := range sum.Effects {
		doubt, waiting, barred = doubt+c.Uncertain, waiting+c.Pending-c.Barred-c.Waiting, barred+c.Barred
		unapproved, repeats = unapproved+c.Held, repeats+c.Repeats
		if rule := r.Rules[kind]; rule.Correction != "" || rule.Retraction != "" || corrections[kind] != "" {
			held += c.Unsure
		}
	}
	say(barred-unapproved, message.Barred)
	say(unapproved, message.EffectsHeld)
	if r.Mode == record.Simulate {
		say(repeats, message.WouldRepeat)
	}
	if r.Mode == record.Apply {
		say(doubt, message.Uncertain)
		say(sum.AllEffects().TooOld, message.LeftToReview)
		say(sum.AllEffects().Overtaken, message.EffectsOvertaken)
		say(waiting, message.Pending)
		say(sum.AllEffects().Waiting, message.EffectsWait)
		say(held, message.NotCorrected)
	}
	if unknown := record.UnknownKinds(r.Rules, sum.Counters); len(unknown) > 0 {
		sum.Missing = append(sum.Missing, message.NoPolicy(unknown))
	}
	for _, p := range parts {
		if !p.Done {
			sum.Missing = append(sum.Missing, message.Unfinished())
			break
		}
	}
	if r.Mode == record.Apply {
		err = ruleOutRemedies(ctx, tx, r.ID, &sum)
	}
	return sum, err
}

// failuresAmongSQL tells whether all failures of $1 have one of the codes $2 or $3, and whether all have one of $3.
const failuresAmongSQL = `
	select coalesce(bool_and(code = any($2::text[] || $3::text[])), false),
		coalesce(bool_and(code = any($3::text[])), false)
	from (select coalesce(motivo_msg->>'codigo', '') as code from reprocessamento_falha where execucao_id = $1) failure`

// ruleOutRemedies notes what cannot help an apply that lacks nothing but its listed events.
func ruleOutRemedies(ctx context.Context, q db.Querier, id string, sum *record.Summary) error {
	lacksMore := slices.ContainsFunc(sum.Missing, func(m message.Message) bool {
		return !m.IsOfListedEvents() && !m.Settles()
	})
	if lacksMore || len(sum.Missing) == 0 {
		return nil
	}
	err := q.QueryRow(ctx, failuresAmongSQL, id, message.FailuresOfApproval(), message.FailuresForGood()).
		Scan(&sum.ResumeInVain, &sum.ReplayInVain)
	if err != nil {
		return fmt.Errorf("failures of %s: %w", id, err)
	}
	return nil
}
