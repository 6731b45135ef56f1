package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/ledger/sleep"
)

// puritySampleSize is the number of events that [checkPurity] computes twice.
const puritySampleSize = 64

var errImpure = errors.New("the handler is not pure")

// checkPurity refuses an apply if its handler is not pure. It computes a sample of events twice, and compares the
// effects.
//
// An impure handler may put the current time or a random number into an effect. Every replay would then see a different
// effect, and would send it again or send a correction. An approved apply skips this test if each of its effects will
// be compared with the simulation anyway.
func checkPurity(ctx context.Context, tx pgx.Tx, r record.Replay, handler replay.Handler,
	partitions []record.Partition,
) error {
	if r.Mode != record.Apply || !record.Sends(r.Rules) || len(partitions) == 0 {
		return nil
	}
	if r.Simulation != "" {
		simulation, err := query.ReadReplay(ctx, tx, r.Simulation)
		if err != nil {
			return err
		}
		if binds, err := query.Binds(ctx, tx, simulation); err != nil || binds {
			return err
		}
	}
	sample, err := readPuritySample(ctx, tx, r.Scope, handler.Types(), partitions)
	if err != nil || len(sample) == 0 {
		return err
	}
	firstResults, err := projection.Ask(ctx, handler, sample)
	if err != nil {
		return err
	}
	waitForClockTick(ctx, handler)

	// Poison events are not computed again, because each may cost a timeout.
	var events []replay.Event
	var firstEffects [][]replay.Wanted
	for i, event := range sample {
		if firstResults[i].Err == nil {
			events = append(events, event)
			firstEffects = append(firstEffects, firstResults[i].Effects)
		}
	}
	if len(events) == 0 {
		return nil
	}
	secondResults, err := projection.Ask(ctx, handler, events)
	if err != nil {
		return err
	}
	for i, event := range events {
		second := secondResults[i]
		effectsDiffer := hasExtraEffect(r.Rules, firstEffects[i], second.Effects) ||
			hasExtraEffect(r.Rules, second.Effects, firstEffects[i])
		if second.Err == nil && effectsDiffer {
			return message.Refuse(message.Impure(handler.Name(), event.ID, event.Position), errImpure)
		}
	}
	return nil
}

// waitForClockTick waits until a handler that reads the clock would see another time. Scripts often read it in whole
// seconds.
func waitForClockTick(ctx context.Context, handler replay.Handler) {
	tick := time.Millisecond
	if handler.Meaning()["command"] != "" {
		tick = time.Second
	}
	sleep.For(ctx, time.Until(time.Now().Truncate(tick).Add(tick+10*time.Millisecond)))
}

// puritySampleSQL reads the sample for [checkPurity]. From each given partition, it takes the first events whose types
// the handler processes.
var puritySampleSQL = `
	select event.posicao, event.id, event.tipo, event.pedido_id, event.versao, event.payload, event.ocorrido_em,
		event.metadados_origem
	from unnest(@firsts::bigint[], @lasts::bigint[]) part(first, last), lateral (
		select * from evento_arquivado event
		where event.posicao between part.first and part.last and event.tipo = any(@types::text[])
			and` + scopesql.HasEvent + `
		order by event.posicao limit @each) event
	-- Go cannot represent an infinite time, and huge payloads would make the sample costly.
	where isfinite(event.ocorrido_em) and octet_length(event.payload::text) < 262144`

func readPuritySample(ctx context.Context, tx pgx.Tx, scope record.Scope, types []string,
	partitions []record.Partition,
) ([]replay.Event, error) {
	sampled := min(len(partitions), puritySampleSize)
	var firsts, lasts []int64
	for i := range sampled {
		part := partitions[i*len(partitions)/sampled]
		firsts = append(firsts, part.First)
		lasts = append(lasts, part.Last)
	}
	args := pgx.StrictNamedArgs{"firsts": firsts, "lasts": lasts, "types": types, "each": puritySampleSize / sampled}
	events, err := db.Collect(ctx, tx, pgx.RowToStructByPos[replay.Event], puritySampleSQL, scopesql.Args(scope, args))
	if err != nil {
		return nil, fmt.Errorf("sample of events: %w", err)
	}
	return slices.DeleteFunc(events, func(event replay.Event) bool { return canonical.IsPurged(event.Payload) }), nil
}

// hasExtraEffect reports whether any effect in the first list lacks a match in the second. A match has the same kind,
// part and content. Kinds that are not sent are ignored.
func hasExtraEffect(rules map[string]record.Rule, one, other []replay.Wanted) bool {
	type kindAndPart struct{ kind, part string }
	otherContents := map[kindAndPart][]byte{}
	for _, wanted := range other {
		otherContents[kindAndPart{wanted.Kind, wanted.Part}] = wanted.Content
	}
	return slices.ContainsFunc(one, func(wanted replay.Wanted) bool {
		content, found := otherContents[kindAndPart{wanted.Kind, wanted.Part}]
		return rules[wanted.Kind].Mode == record.ModeApply && (!found || !canonical.Equal(content, wanted.Content))
	})
}
