package send

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/internal/kinds"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/write"
	"reprise.dev/reprise/ledger"
)

// leftover is a reservation that no run holds: it was given back, abandoned, or released by a reviewer. It takes the
// way of an effect that has waited in a queue, as a run of the execution that reserved it, under this host's rules.
type leftover struct {
	ledger.Retakable
	whereabouts
	owned bool // its handler alone says whether it is wanted
}

// whereabouts are what the database knows about a leftover.
type whereabouts struct {
	Position *int64 // nil: its event is not in the archive
	Type     string
	Stopped  string // see efeito_detido
	PutOff   bool   // its last try was not sent
}

const whereaboutsSQL = `
	select e.posicao as position, coalesce(e.tipo, '') as type,
		coalesce(case when u.execucao <> 'ao-vivo' then efeito_detido(u.execucao, u.chave) end, '') as stopped,
		(select tipo = 'nao-enviado' from efeito_ocorrencia where chave = u.chave order by id desc limit 1)
			is true as put_off
	from unnest($1::text[], $2::text[], $3::text[]) with ordinality u(chave, evento, execucao, n)
		left join lateral (select posicao, tipo from evento_arquivado where id = u.evento offset 0) e on true
	order by u.n`

// origin names the leftovers that make one run.
type origin struct {
	execution, handler string // handler "": none takes their events
	guest              bool   // see [work]
}

// finish sends or withdraws leftovers, and counts what became of them.
func (s *Sender) finish(ctx context.Context, rows []ledger.Retakable, report *SweepReport) error {
	runs, err := s.sortOut(ctx, rows, report)
	for _, from := range slices.SortedFunc(maps.Keys(runs), func(a, b origin) int {
		return runs[a][0].order(runs[b][0])
	}) {
		for todo := runs[from]; len(todo) > 0 && err == nil; {
			todo, err = s.takeTurn(ctx, from, todo, report)
		}
	}
	return err
}

func (l leftover) order(o leftover) int {
	if l.Position == nil || o.Position == nil {
		return cmp.Compare(l.Key, o.Key)
	}
	return cmp.Compare(*l.Position, *o.Position)
}

// sortOut withdraws the leftovers of ended applies, and groups those that this host may work.
func (s *Sender) sortOut(ctx context.Context, rows []ledger.Retakable, report *SweepReport) (
	map[origin][]leftover, error,
) {
	ctx, cancel := context.WithTimeout(ctx, s.Grace)
	defer cancel()
	var keys, events, executions []string
	for _, row := range rows {
		keys, events, executions = append(keys, row.Key), append(events, row.EventID), append(executions, row.Execution)
	}
	found, err := collect[whereabouts](ctx, s.Pool, whereaboutsSQL, keys, events, executions)
	if err != nil {
		return nil, fmt.Errorf("events of effects that were left: %w", err)
	}
	type asked struct {
		execution string
		resend    bool
	}
	type answer struct {
		may bool
		err error
	}
	runs, ended, answers := map[origin][]leftover{}, withdrawals{}, map[asked]answer{}
	for i, row := range rows {
		l, ask := leftover{Retakable: row, whereabouts: found[i]}, asked{row.Execution, row.Resend}
		a, known := answers[ask]
		if !known {
			a.may, a.err = s.Reader.MayActFor(ctx, row.Execution, row.Resend)
			answers[ask] = a
		}
		rule, ruled := s.Rules[row.Kind]
		switch {
		case l.Stopped == string(replay.Paused):
			report.leave(message.HeldByPause(row.Execution))
		case l.Stopped != "":
			ended[row.Key] = message.WithdrawnEnded
		case !ruled:
			report.leave(message.UnknownKind(row.Kind))
		case rule.Mode == replay.ModeApply && s.Providers[rule.Provider] == nil:
			report.leave(message.NoProvider(row.Kind, rule.Provider))
		case a.err != nil:
			report.leave(message.Of(a.err))
		// The ledger ensures that an effect that may have been sent goes to the same provider with the same content. An
		// effect that is computed now, or released by a person, needs a host with the replay's configuration.
		case !a.may && (row.Content == nil || row.Resend):
			report.leave(message.LeftToOthers())
		case l.Position == nil && row.Content == nil:
			report.NoEvent++
		default:
			from := origin{execution: row.Execution, guest: !a.may}
			from.handler, l.owned = s.handlerOf(l)
			runs[from] = append(runs[from], l)
		}
	}
	left, err := s.withdraw(ctx, "", ended, nil)
	for key, why := range ended {
		report.withdrew(left[key].State, why)
	}
	return runs, cmp.Or(err, ctx.Err())
}

// handlerOf returns the handler of a leftover's event and kind, or else one of its event.
func (s *Sender) handlerOf(l leftover) (name string, owned bool) {
	kind := cmp.Or(replay.Corrections(s.Rules)[l.Kind], replay.StoredKind(s.Rules, l.Kind))
	for _, next := range slices.Sorted(maps.Keys(s.Handlers)) {
		if h := s.Handlers[next]; l.Position != nil && slices.Contains(h.Types(), l.Type) {
			if slices.Contains(kinds.Owned(h, s.Handlers, s.Rules), kind) {
				return next, true
			}
			name = cmp.Or(name, next)
		}
	}
	return name, false
}

// takeTurn works leftovers for a limited time, which tells a silent database from a slow provider. It returns those
// that it had no time for.
func (s *Sender) takeTurn(ctx context.Context, from origin, rows []leftover, report *SweepReport) ([]leftover, error) {
	ctx, cancel := context.WithTimeout(ctx, s.Grace+s.Grace/2)
	defer cancel()
	rows, err := s.withoutDoubted(ctx, from, rows, report)
	if err == nil && len(rows) == 0 {
		return nil, nil
	}
	var w *work
	if err == nil {
		w, err = s.takeUp(ctx, from, rows)
	}
	if err == nil {
		w.turn = s.Grace / 8
		err = s.carryOut(ctx, w)
	}
	if err != nil {
		if ctx.Err() != nil {
			// Calls that the time limit aborted end as canceled, which would read as the user's interrupt.
			return nil, fmt.Errorf("%w: %s", ctx.Err(), err.Error())
		}
		for range rows { // those of other runs may do better
			report.leave(message.Of(err))
		}
		return nil, nil
	}
	tasks := make(map[string]*task, len(w.tasks))
	for i := range w.tasks {
		tasks[w.tasks[i].effect.Key()] = &w.tasks[i]
	}
	var late []leftover
	for _, row := range rows {
		t := tasks[row.Key]
		if t != nil && t.outcome == undecided && t.hold == nil && !t.closed && w.blocked == nil && !w.stopped() {
			late = append(late, row)
		} else {
			s.count(w, row.Key, t, report)
		}
	}
	if len(late) < len(rows) {
		return late, nil
	}
	for range late {
		report.leave(message.Backoff(int64(len(late))))
	}
	return nil, nil
}

// count adds the end of a leftover to the report. t is nil for a correction that is not needed any more.
func (s *Sender) count(w *work, key string, t *task, report *SweepReport) {
	switch why := w.withdrawn[key]; {
	case why != "":
		report.withdrew(w.remains[key], why)
	case t == nil || t.dropped != "":
		report.leave(message.LeftToOthers())
	case t.outcome == barred:
		report.leave(t.barredBecause())
	case t.outcome.settled() && t.outcome != elsewhere:
		report.Retried++
	case t.hold != nil:
		report.leave(message.Behind(key, t.hold.key, t.hold.position, false))
	case t.closed:
		c, _ := s.closureOf(w.Run, t.effect.Kind)
		report.leave(c.Why)
	case w.blocked != nil:
		report.leave(w.blocked.Why)
	case t.status.Reason != "":
		report.leave(message.Reasoned(t.status.Reason, message.Message{}))
	default:
		report.leave(message.Message{})
	}
}

// sweepHolder holds the places for effects that a sweep or a reviewer sends again.
const sweepHolder = "sweep"

// runOf returns the run that leftovers are sent for.
func (s *Sender) runOf(ctx context.Context, from origin) (*Run, error) {
	r := &Run{
		Target:      write.Target{Execution: from.execution, Mode: replay.Apply, Handler: nobody{}, Rules: s.Rules},
		Corrections: replay.Corrections(s.Rules), Holder: sweepHolder, Live: true,
		Stopped: new(atomic.Bool), Stopping: s.Stopping,
	}
	var respected accepted.Changes
	if from.execution != ledger.Live {
		apply, err := s.Reader.Replay(ctx, from.execution)
		if err == nil {
			r.Live, r.Scope, r.Simulation = false, apply.Scope, apply.Simulation
			r.redeployed = len(s.Reader.Mismatch(apply)) > 0
			respected, err = accepted.OfReplay(ctx, s.Pool, apply.ID)
		}
		if err != nil && !errors.Is(err, replay.ErrNotFound) { // else from another program
			return nil, err
		}
	}
	if from.handler == "" {
		return r, nil
	}
	r.Handler = s.Handlers[from.handler]
	table, err := s.Reader.Table(ctx, r.Handler)
	if err != nil {
		return nil, err
	}
	r.Table, r.Events = table, projection.NewReader(r.Handler, table)
	r.Events.Accepted = respected
	return r, nil
}

// takeUp begins the work on leftovers.
func (s *Sender) takeUp(ctx context.Context, from origin, rows []leftover) (*work, error) {
	r, err := s.runOf(ctx, from)
	if err != nil {
		return nil, err
	}
	chunk, err := s.eventsOf(ctx, r, rows)
	if err != nil {
		return nil, err
	}
	events := make(map[string]*projection.Event, len(chunk))
	unknown := map[string]bool{} // events whose effects the handler cannot tell
	for i := range chunk {
		events[chunk[i].ID], unknown[chunk[i].ID] = &chunk[i], chunk[i].Fate == projection.Poison
	}
	left, before := make(map[string]leftover, len(rows)), make([]waiter, 0, len(rows))
	for _, l := range rows {
		p := events[l.EventID]
		if p == nil {
			return nil, message.Refuse(message.EventNotFound(l.EventID), replay.ErrNotFound)
		}
		l.owned = l.owned && !unknown[l.EventID]
		if !l.owned && l.Content != nil && r.Corrections[l.Kind] == "" && r.wants(p, l.Key) < 0 {
			// The stored content is all that is known of it. It passes the other rules like any effect.
			if p.Fate == projection.Poison {
				p.Fate = projection.Stateless
			}
			p.Effects = append(slices.Clip(p.Effects), replay.Wanted{Kind: l.Kind, Part: l.Part, Content: l.Content})
		}
		x := waiter{Position: p.Position, Key: l.Key, Kind: l.Kind}
		if l.PutOff {
			x.Reason = message.AwaitsDelivery
		}
		left[l.Key], before = l, append(before, x)
	}
	if err := write.New(s.Pool, s.Chunk, s.Log).FindOvertaken(ctx, &r.Target, chunk); err != nil {
		return nil, err
	}
	w, err := s.begin(ctx, r, chunk)
	if err != nil {
		return nil, err
	}
	w.before, w.left, w.guest = before, left, from.guest
	w.narrow()
	return w, nil
}

// eventsOf returns the events of leftovers. Without a handler they only have ids.
func (s *Sender) eventsOf(ctx context.Context, r *Run, rows []leftover) (chunk []projection.Event, err error) {
	var positions []int64
	for _, l := range rows {
		if r.Events != nil {
			positions = append(positions, *l.Position)
		} else if !slices.ContainsFunc(chunk, func(p projection.Event) bool { return p.ID == l.EventID }) {
			chunk = append(chunk, projection.Event{
				Position: int64(len(chunk)), ID: l.EventID, Fate: projection.Poison,
				Reason: message.NoLongerSent(l.EventID, l.Kind),
			})
		}
	}
	if r.Events == nil {
		return chunk, nil
	}
	slices.Sort(positions)
	return s.recompute(ctx, r, slices.Compact(positions))
}

// keepToLeft restricts the work to its leftovers. One that may have left, or that a person saw, keeps its content. It
// has had its approval, or a reviewer's decision stands for one.
func (w *work) keepToLeft() {
	for i := 0; w.left != nil && i < len(w.tasks); i++ {
		t := &w.tasks[i]
		l, own := w.left[t.effect.Key()]
		t.passive, t.screened = !own, t.screened || l.Content != nil || l.Resend
		if l.Content != nil && t.corrects == nil && !t.looked {
			t.effect.Content = l.Content
		}
	}
}

// nobody stands for the handler of events that no handler takes, such as those of a team's own consumer.
type nobody struct{ replay.Handler }

func (nobody) Name() string    { return "" }
func (nobody) Types() []string { return nil }
func (nobody) Kinds() []string { return []string{} }
