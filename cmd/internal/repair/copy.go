package repair

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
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
	// Unarchived has, by source, the rows that the archive lacks, and that want an effect or a state.
	Unarchived map[string]Keys
}

// IsStale reports whether today's rows want anything that the plan does not have.
func (a CopyAge) IsStale() bool { return a.LacksEffects() || a.Outdated.Count > 0 }

// LacksEffects reports whether today's rows may want effects where the archive wants none.
func (a CopyAge) LacksEffects() bool { return a.Unplanned.Count > 0 || len(a.Unarchived) > 0 }

// CopyCheck compares the archived rows of a scope with their tables.
type CopyCheck struct {
	Database db.Querier
	Handler  replay.Handler
	Rules    map[string]record.Rule
	Scope    record.Scope

	Age CopyAge

	// groupsEvents says that the handler is a query whose effects for one event depend on other events.
	groupsEvents bool
	// groupedEdits are the edited events as their rows are today. A query that groups events sees all of them,
	// whichever events it is asked about.
	groupedEdits []replay.Event
	// hasBegunGroup says that the repair has carried out an effect of such a query.
	hasBegunGroup bool
}

// editedEvents has some events as they are archived, and in the same order as their rows are today.
type editedEvents struct{ archived, today []replay.Event }

// Compare adds the rows of one source to the result. It reads nothing if the source was first pulled after the repair
// began, because the archived copy is then no older than the repair.
func (c *CopyCheck) Compare(ctx context.Context, from *source.Source, began time.Time, watch func(rows int64)) error {
	var isOlder bool
	const isOlderSQL = `select exists (select from fonte where nome = $1 and criada_em < $2 and marca is not null)`
	if err := c.Database.QueryRow(ctx, isOlderSQL, from.Name, began).Scan(&isOlder); err != nil || !isOlder {
		return err
	}
	groupsEvents, err := ReadsOtherEvents(ctx, c.Handler)
	if err != nil {
		return err
	}
	c.groupsEvents = groupsEvents
	var grouped editedEvents
	deleted, err := from.Edited(ctx, c.Scope, func(read int64, archived, today, unarchived []replay.Event) error {
		watch(read)
		c.Age.Edited += int64(len(archived))
		if err := c.noteUnarchived(ctx, from.Name, unarchived); err != nil {
			return err
		}
		if !c.groupsEvents {
			return c.compareEffects(ctx, editedEvents{archived, today})
		}
		grouped.archived = append(grouped.archived, archived...)
		grouped.today = append(grouped.today, today...)
		return nil
	})
	if err == nil && len(grouped.archived) > 0 {
		err = c.compareGroups(ctx, grouped)
	}
	if err != nil {
		return fmt.Errorf("compare source %s with its archived rows: %w", from.Name, err)
	}
	c.Age.Deleted += deleted
	return nil
}

var uneditedSQL = `
	select posicao as position, id, tipo as type, pedido_id as order_id, versao as version,
		convert_to(payload::text, 'UTF8') as payload, ocorrido_em as occurred_at
	from evento_arquivado event
	where posicao > @after and tipo = any(@types::text[]) and payload <> expurgo_marca()
		and posicao not in (select unnest(@edited::bigint[])) and` + scopesql.HasEvent + `
	order by posicao limit 4096`

func scanEvent(row pgx.CollectableRow) (e replay.Event, err error) {
	err = row.Scan(&e.Position, &e.ID, &e.Type, &e.OrderID, &e.Version, (*[]byte)(&e.Payload), &e.OccurredAt)
	return e, err
}

// compareGroups asks a query that groups events about the whole scope, because an edited row may change an effect that
// hangs on another row.
func (c *CopyCheck) compareGroups(ctx context.Context, edited editedEvents) error {
	c.groupedEdits = edited.today
	c.hasBegunGroup = false
	if err := c.compareEffects(ctx, edited); err != nil {
		return err
	}
	hasBegunEdited := c.hasBegunGroup
	var positions []int64
	for _, event := range edited.archived {
		positions = append(positions, event.Position)
	}
	for after := int64(0); ; {
		page, err := db.Collect(ctx, c.Database, scanEvent, uneditedSQL,
			scopesql.Args(c.Scope, pgx.StrictNamedArgs{"after": after, "types": c.Handler.Types(), "edited": positions}))
		if err != nil || len(page) == 0 {
			return err
		}
		c.hasBegunGroup = hasBegunEdited // What was begun in another page says nothing about this one.
		if err := c.compareEffects(ctx, editedEvents{page, page}); err != nil {
			return err
		}
		after = page[len(page)-1].Position
	}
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
			if !isBefore && !isAfter && c.Rules[effect.Kind].Mode == record.ModeApply {
				key := ledger.PartKey(event.ID, record.StoredKind(c.Rules, effect.Kind), effect.Part)
				wanted[i][key] = effect.Content
			}
		}
	}
	return wanted, nil
}

// noteUnarchived notes the rows that the repair would miss. A row that gives a state, or that may add to the effect of
// another row, always counts.
func (c *CopyCheck) noteUnarchived(ctx context.Context, sourceName string, rows []replay.Event) (err error) {
	eachCounts := c.Handler.State() != nil || c.groupsEvents
	var wanted []map[string][]byte
	if len(rows) > 0 && !eachCounts {
		wanted, err = c.wantedBy(ctx, rows)
	}
	if err != nil {
		return err
	}
	missed := c.Age.Unarchived[sourceName]
	for i, row := range rows {
		if eachCounts || len(wanted[i]) > 0 {
			missed.Add(row.ID)
		}
	}
	if missed.Count == 0 {
		return nil
	}
	if c.Age.Unarchived == nil {
		c.Age.Unarchived = map[string]Keys{}
	}
	c.Age.Unarchived[sourceName] = missed
	return nil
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

// compareEffects notes how the effects of some events differ today.
func (c *CopyCheck) compareEffects(ctx context.Context, events editedEvents) error {
	// The results of a fold depend on its state, which only a replay builds.
	if table := c.Handler.State(); len(events.archived) == 0 || (table != nil && table.Fold) {
		return nil
	}
	then, err := c.wantedBy(ctx, events.archived)
	if err != nil {
		return err
	}
	todayCtx := ctx
	if source, isQuery := queryOf(c.Handler); isQuery {
		todayCtx = source.WithEdits(ctx, c.groupedEdits)
	}
	now, err := c.wantedBy(todayCtx, events.today)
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
	// Once the repair has begun a row, its own statement may be what has changed the row's values. Where a query groups
	// events, that row may be any of them.
	wasCarriedOut := func(key string) bool { return standings[key] == carriedOut }
	c.hasBegunGroup = c.hasBegunGroup || (c.groupsEvents && slices.ContainsFunc(keys, wasCarriedOut))
	for i := range events.archived {
		isBegun := c.hasBegunGroup || slices.ContainsFunc(slices.Collect(maps.Keys(then[i])), wasCarriedOut)
		for _, key := range slices.Sorted(maps.Keys(now[i])) {
			planned, isPlanned := then[i][key]
			isOutdated := !isBegun && !canonical.Equal(planned, now[i][key])
			switch {
			case standings[key] == refusedOrGivenBack && isPlanned && isOutdated:
				c.Age.Outdated.Add(key)
			case standings[key] != "":
			case !isPlanned:
				c.Age.Unplanned.Add(key)
			case isOutdated:
				c.Age.Outdated.Add(key)
			}
		}
	}
	return nil
}
