package recovery

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/send/doubt"
)

// NightlyReach is how far before a backup the day may begin that a nightly apply after it covers. A host without the
// configuration cannot rule such a schedule out.
const NightlyReach = 49 * time.Hour

const (
	// unreadSQL returns the positions that a live consumer had not read, and whether it keeps a checkpoint. Without
	// one, only those beyond the archive are known to be unread.
	unreadSQL = `
		select (int8multirange(int8range(coalesce(progress.ultima_posicao,
				(select max(posicao) from` + logrange.View + `)), null, '()'))
			+ coalesce((select range_agg(int8range(de, ate, '[]')) from ao_vivo_lacuna where execucao_id = @consumer),
				'{}'))::text,
			progress.ultima_posicao is not null
		from (select) one_row left join reprocessamento_checkpoint progress on progress.execucao_id = @consumer`
	openAppliesSQL = `
		select id from reprocessamento r
		where modo = 'aplicar' and estado <> 'concluido' and reprocessamento_duvidoso(r) order by id`
	// approvableSQL returns the simulations that a person may have approved in the lost time: the checks with an open
	// finding or without a verdict yet, and the other simulations of the week before the backup.
	approvableSQL = `
		with awaited as (
			select execucao_id as id from verificacao where vigiada and estado in ('pendente', 'aberta')
			union
			select id from reprocessamento recent
			where criado_em > @backup::timestamptz - interval '7 days' and not exists (
				select from verificacao where execucao_id = recent.id and removida_em is null offset 0))
		select simulation.id
		from awaited, lateral (select * from reprocessamento where id = awaited.id offset 0) simulation
		where modo = 'simular' and estado <> 'cancelado' and experimento is null
			and ` + scopesql.IsOfRotation + ` is not true
			and not exists (
				select from reprocessamento where simulacao_id = simulation.id and estado <> 'cancelado' offset 0)
		order by 1`
)

// rangesInDoubt works out the events whose effects may have left in the time that a restore has lost. The database adds
// the effects that waited or were given back.
func (s Recoverer) rangesInDoubt(ctx context.Context, loss Recovery) (ranges []doubt.Range, err error) {
	handlers, err := s.handlersInDoubt(ctx)
	if err != nil {
		return nil, err
	}
	untaken, err := s.untakenTypes(ctx, handlers)
	if err != nil {
		return nil, err
	}
	// The runners may have a handler for these types. If they have none, nothing ever asks for their effects.
	if len(untaken) > 0 {
		handlers = append(handlers, doubt.Range{Handler: standIn{types: untaken}, Kinds: []string{doubt.Any}})
	}
	for _, events := range handlers {
		period := events
		period.From = loss.Since
		if loss.Backup != nil {
			unread := events
			from := *loss.Backup
			var checkpoint bool
			err := s.Pool.QueryRow(ctx, unreadSQL,
				pgx.StrictNamedArgs{"consumer": record.LiveCheckpoint(events.Handler.Name())}).
				Scan(&unread.Positions, &checkpoint)
			if err != nil {
				return nil, fmt.Errorf("lag of the live consumer: %w", err)
			}
			if isStandIn(events.Handler) {
				from = from.Add(-NightlyReach)
			} else if !checkpoint {
				from = from.Add(-Disorder)
			}
			// A stand-in without a name has found the checkpoint of another handler, if any.
			if !checkpoint || events.Handler.Name() == "" {
				lag, err := s.lagInDoubt(ctx, events, *loss.Backup, from)
				if err != nil {
					return nil, err
				}
				ranges = append(ranges, lag...)
			}
			if loss.Since == nil || from.Before(*loss.Since) {
				period.From = &from
			}
			// The range includes history, because a lost event may come back by an import.
			ranges = append(ranges, unread)
		}
		ranges = append(ranges, period)
		for _, scope := range loss.Scopes() {
			ranges = append(ranges, narrowToScope(events, scope))
		}
	}
	ofRepairs, err := s.repairsInDoubt(ctx)
	if err != nil {
		return nil, err
	}
	ranges = append(ranges, ofRepairs...)
	open, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], openAppliesSQL)
	if err != nil {
		return nil, fmt.Errorf("open applies: %w", err)
	}
	if loss.Backup != nil {
		approvable, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], approvableSQL,
			pgx.StrictNamedArgs{"backup": loss.Backup})
		if err != nil {
			return nil, fmt.Errorf("simulations that awaited an approval: %w", err)
		}
		open = append(open, approvable...)
	}
	for _, id := range open {
		apply, err := s.Replay(ctx, id)
		if err != nil {
			return nil, err
		}
		if !record.Sends(apply.Rules) {
			continue
		}
		name := apply.Handler
		// The handler may have been renamed since the apply was queued.
		if h, err := s.Handlers.Get(name); err == nil {
			name = h.Name()
		}
		for _, events := range handlers {
			if events.Handler.Name() == name {
				ranges = append(ranges, narrowToScope(events, apply.Scope))
			}
		}
	}
	return ranges, nil
}

// handlersInDoubt returns all events of each handler that may have sent effects: of this host's, and of stand-ins.
func (s Recoverer) handlersInDoubt(ctx context.Context) (ranges []doubt.Range, err error) {
	for _, name := range slices.Sorted(maps.Keys(s.Handlers)) {
		h := s.Handlers[name]
		ranges = append(ranges, doubt.Range{Handler: h, Kinds: doubt.KindsOf(h, s.Handlers, s.Rules)})
	}
	standIns, err := s.standIns(ctx)
	for _, h := range standIns {
		ranges = append(ranges, doubt.Range{Handler: h, Kinds: h.Kinds()})
	}
	return ranges, err
}

// narrowToScope narrows a range to the scope of a replay.
func narrowToScope(events doubt.Range, scope record.Scope) doubt.Range {
	events.From = scope.From
	events.To = scope.To
	events.Types = scope.Types
	events.Orders = scope.Orders
	if scope.FirstPos != nil {
		first, last := scopesql.Bounds(scope)
		events.Positions = new(fmt.Sprintf("{[%d,%d]}", first, last))
	}
	return events
}

const openDoubtSQL = `
	select efeito_duvida_delimita(coalesce($1::timestamptz, '-infinity'), $2, $3, $4,
		$5::text::int8multirange, nullif($6::text[], '{}'))`

// markDoubts stores the ranges in doubt, and makes the effects uncertain that their events want.
func (s Recoverer) markDoubts(ctx context.Context, loss Recovery, watch func(int64)) error {
	ranges, err := s.rangesInDoubt(ctx, loss)
	if err != nil {
		return err
	}
	now, err := s.Now(ctx)
	if err != nil {
		return err
	}
	var marked int64
	lister := doubt.Lister{Pool: s.Pool, Reader: s.Reader, Rules: s.Rules}
	for _, doubted := range ranges {
		types, kinds := doubted.Pairs()
		if len(types) == 0 {
			continue
		}
		// An event that has yet to occur is not in doubt.
		if doubted.To == nil || doubted.To.After(now) {
			doubted.To = &now
		}
		if _, err := s.Pool.Exec(ctx, openDoubtSQL, doubted.From, doubted.To, types, kinds, doubted.Positions,
			doubted.Orders); err != nil {
			return err
		}
		if isStandIn(doubted.Handler) {
			continue
		}
		err := lister.Each(ctx, doubted, func(p doubt.Page) error {
			n, err := p.Mark(ctx, s.Pool, nil)
			marked += n
			if watch != nil {
				watch(marked)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return s.markApproved(ctx, loss)
}

// markApproved makes the effects uncertain that open applies were approved to send. Corrections get the approved
// contents unless another apply may have run, so that a confirmed one needs no further one.
func (s Recoverer) markApproved(ctx context.Context, r Recovery) error {
	return db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		noOtherApply := r.Backup != nil && len(r.Scopes()) == 0
		_, err := tx.Exec(ctx, `select efeito_duvida_aprovados($1)`, noOtherApply)
		return err
	})
}
