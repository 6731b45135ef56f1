package repair

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/source"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// The archive has each row of an ordinary table as it was first read, which may have been for an earlier incident. The
// handler and the proof both see only that copy. So a repair asks the handler about today's rows too.

// CopyAge says how the archived copy of a scope's rows differs from their table.
type CopyAge struct {
	// Edited counts the rows that differ, and Deleted those that the table no longer has.
	Edited, Deleted int64
	// Unplanned are the effects that today's rows want, and that neither their copies nor the ledger have.
	Unplanned Keys
	// Outdated are the unsent effects to which today's rows give another content.
	Outdated Keys
}

// CopyCheck compares the archived rows of a scope with their tables.
type CopyCheck struct {
	Database db.Querier
	Handler  replay.Handler
	Rules    map[string]replay.Rule
	Scope    replay.Scope

	Age CopyAge
}

// Compare adds the rows of one source to the result. It reads nothing if the source was first pulled after an instant,
// because the copy is then as old as the repair.
func (c *CopyCheck) Compare(ctx context.Context, from *source.Source, began time.Time, watch func(rows int64)) error {
	var isOlder bool
	const isOlderSQL = `select exists (select from fonte where nome = $1 and criada_em < $2 and marca is not null)`
	if err := c.Database.QueryRow(ctx, isOlderSQL, from.Name, began).Scan(&isOlder); err != nil || !isOlder {
		return err
	}
	deleted, err := from.Edited(ctx, c.Scope, func(read int64, archived, today []replay.Event) error {
		watch(read)
		c.Age.Edited += int64(len(archived))
		return c.compareEffects(ctx, archived, today)
	})
	if err != nil {
		return fmt.Errorf("compare source %s with its archived rows: %w", from.Name, err)
	}
	c.Age.Deleted += deleted
	return nil
}

// wantedBy returns the effects that each event wants in the scope's window, by their keys.
func (c *CopyCheck) wantedBy(ctx context.Context, events []replay.Event) ([]map[string][]byte, error) {
	results, err := projection.Ask(ctx, c.Handler, events)
	if err != nil {
		return nil, err
	}
	wanted := make([]map[string][]byte, len(events))
	for i, event := range events {
		isBefore := c.Scope.From != nil && event.OccurredAt.Before(*c.Scope.From)
		isAfter := c.Scope.To != nil && !event.OccurredAt.Before(*c.Scope.To)
		wanted[i] = map[string][]byte{}
		for _, effect := range results[i].Effects {
			if !isBefore && !isAfter && c.Rules[effect.Kind].Mode == replay.ModeApply {
				key := ledger.PartKey(event.ID, replay.StoredKind(c.Rules, effect.Kind), effect.Part)
				wanted[i][key] = effect.Content
			}
		}
	}
	return wanted, nil
}

// What the ledger says of an effect. One without a row has the empty standing.
const (
	carriedOut         = "carried out" // by Reprise, and not only recorded by a seed
	refusedOrGivenBack = "unsent"      // It may still leave, with the content that its handler gives then.
)

const standingsSQL = `
	select chave, case
		when desfecho = 'aplicado' and not starts_with(execucao_id, 'semeadura/') then '` + carriedOut + `'
		when desfecho = 'recusado' or not pode_ter_saido and estado = 'reservado' then '` + refusedOrGivenBack + `'
		else 'other' end
	from unnest(@keys::text[]) asked(key), lateral (select * from efeito_aplicado where chave = asked.key offset 0) entry`

func (c *CopyCheck) compareEffects(ctx context.Context, archived, today []replay.Event) error {
	// The results of a fold depend on its state, which only a replay builds.
	if table := c.Handler.State(); len(archived) == 0 || (table != nil && table.Fold) {
		return nil
	}
	then, err := c.wantedBy(ctx, archived)
	if err != nil {
		return err
	}
	now, err := c.wantedBy(ctx, today)
	if err != nil {
		return err
	}
	var keys []string
	for _, wanted := range slices.Concat(then, now) {
		keys = slices.AppendSeq(keys, maps.Keys(wanted))
	}
	standings, err := db.Pairs[string, string](ctx, c.Database, standingsSQL, pgx.StrictNamedArgs{"keys": keys})
	if err != nil {
		return err
	}
	for i := range archived {
		// Once the repair has begun a row, its own statement may be what has changed the row's values.
		wasCarriedOut := func(key string) bool { return standings[key] == carriedOut }
		isBegun := slices.ContainsFunc(slices.Collect(maps.Keys(then[i])), wasCarriedOut)
		for _, key := range slices.Sorted(maps.Keys(now[i])) {
			planned, isPlanned := then[i][key]
			isOutdated := !isBegun && !canonical.Equal(planned, now[i][key])
			switch {
			case standings[key] == refusedOrGivenBack && isPlanned && isOutdated:
				c.Age.Outdated.add(key)
			case standings[key] != "":
			case !isPlanned:
				c.Age.Unplanned.add(key)
			case isOutdated:
				c.Age.Outdated.add(key)
			}
		}
	}
	return nil
}

func (k *Keys) add(key string) {
	const mostNamed = 20
	if k.Count < mostNamed {
		k.First = append(k.First, key)
	}
	k.Count++
}
