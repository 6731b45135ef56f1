package send

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
)

// closure is a provider's refusal to take calls, or the stop of a kind. Its backlog is left alone for a second.
type closure struct {
	Blocked
	at time.Time
}

func (s *Sender) closureOf(r *Run, kind string) (c closure, closed bool) {
	found, stopped := s.closed.Load(stoppedKind(kind))
	if !stopped {
		found, _ = s.closed.Load(r.Rules[kind].Provider)
	}
	c, closed = found.(closure)
	return c, closed
}

// lanes returns the values of efeito_espera.fila whose effects wait for no other effect.
func (q *Queue) lanes(skip func(kind string) bool) []string {
	lanes := []string{
		string(message.AwaitsAnswer), string(message.AwaitsRetry), string(message.AwaitsDelivery),
		string(message.AwaitsData),
	}
	for _, kind := range slices.Sorted(maps.Keys(q.Counted.Effects)) {
		if q.Counted.Effects[kind].Waiting > 0 && !skip(kind) {
			lanes = append(lanes, ":"+kind)
		}
	}
	return lanes
}

var behindOthers = []string{string(message.AwaitsEarlier), string(message.AwaitsPerson)}

const (
	inLane = ` from efeito_espera where particao = $2 and fila = l.fila and execucao_id = $1`
	// A look that is due in more than ten minutes was planned while the clock was ahead. Each lane of $5 that is not
	// empty adds a row with its name, because wakeSQL takes long to plan. An effect that was put off is also due once a
	// reviewer or a sweep has settled it.
	dueSQL = `
		select w.posicao as position, '' as reason from unnest($3::text[]) l(fila), lateral (
			(select posicao` + inLane + ` and vez <= now() order by vez, posicao limit $4)
			union all
			(select posicao` + inLane + ` and vez > now() + interval '10 minutes' order by vez limit $4)
			union all
			select posicao from (select posicao, chave` + inLane + ` and l.fila = 'nao-enviado' order by vez limit $4) x
			where (select estado from efeito_aplicado where chave = x.chave) <> 'reservado') w
		union all
		select 0, l.fila from unnest($5::text[]) l(fila), lateral (select` + inLane + ` order by vez limit 1) w`
	headsSQL = `
		select` + waiterColumns + `, (select count(*) from (select` + inLane + ` order by vez limit $4) n) as effects,
			greatest(vez, now()) - now() as rest
		from unnest($3::text[]) with ordinality l(fila, i),
			lateral (select *` + inLane + ` order by vez, posicao limit 1) w
		order by l.i`
)

// due returns the positions of events with an effect whose turn may have come.
func (s *Sender) due(ctx context.Context, r *Run) (positions []int64, err error) {
	q := r.Queue
	lanes := q.lanes(func(kind string) bool {
		c, closed := s.closureOf(r, kind)
		return closed && time.Since(c.at) < time.Second && time.Now().Before(c.Closed.Until)
	})
	timed, err := collect[waiter](ctx, s.Pool, dueSQL, q.Checkpoint, q.Partition, lanes, q.page, behindOthers)
	if err != nil {
		return nil, fmt.Errorf("effects whose turn has come: %w", err)
	}
	occupied := map[string]bool{}
	for _, x := range timed {
		if x.Reason == "" {
			positions = append(positions, x.Position)
		} else {
			occupied[string(x.Reason)] = true
		}
	}
	for _, lane := range behindOthers {
		woken, err := s.wake(ctx, r, lane, occupied[lane])
		if err != nil {
			return nil, fmt.Errorf("effects that wait behind others: %w", err)
		}
		positions = append(positions, woken...)
	}
	slices.Sort(positions)
	return slices.Compact(positions), nil
}

// scan goes round the effects that wait behind others, a page at a time. Anything may end their wait, also another
// program, so nothing notifies them.
type scan struct {
	after  int64
	misses int // full pages without a result, in a row
	next   time.Time
}

type scanKey struct {
	checkpoint, lane string
	partition        int
}

func (s *Sender) wake(ctx context.Context, r *Run, lane string, occupied bool) ([]int64, error) {
	q, scans, began := r.Queue, &s.scans, time.Now()
	if q.Lap {
		scans = &q.laps
	}
	key, at := scanKey{q.Checkpoint, lane, q.Partition}, scan{after: math.MinInt64}
	if !occupied {
		scans.Delete(key)
		return nil, nil
	}
	if stored, ok := scans.Load(key); ok {
		at = stored.(scan)
	}
	if !q.Lap && began.Before(at.next) {
		return nil, nil
	}
	rows, err := collect[struct {
		Last      *int64
		Positions []int64
	}](ctx, s.Pool, wakeSQL, r.orderArgs(pgx.NamedArgs{
		"partition": q.Partition, "reason": lane, "after": at.after, "page": min(mostPage, s.Chunk),
	}))
	if err != nil {
		return nil, err
	}
	woken, last := rows[0].Positions, rows[0].Last
	switch {
	case len(woken) > q.page:
		woken = woken[:q.page]
		scans.Store(key, scan{after: woken[q.page-1]})
	case last != nil:
		at.after = max(*last-1, at.after+1) // the page may end within an event
		if at.misses++; len(woken) > 0 {
			at.misses = 0
		}
		at.next = time.Now().Add(min(time.Since(began)*time.Duration(10*at.misses), r.longestRest()))
		scans.Store(key, at)
	case q.Lap:
		scans.Store(key, scan{after: math.MaxInt64})
	default:
		scans.Delete(key)
	}
	return woken, nil
}

// longestRest bounds the pause of a scan that finds nothing. A replay has a scan for each partition.
func (r *Run) longestRest() time.Duration {
	if r.Live {
		return 500 * time.Millisecond
	}
	return 5 * time.Second
}

// Lapped reports whether the queue's lap is complete.
func (q *Queue) Lapped() bool {
	for _, at := range q.laps.Range {
		if at.(scan).after != math.MaxInt64 {
			return false
		}
	}
	return true
}

// head is the first effect of a lane.
type head struct {
	waiter
	Effects int64         // of the lane, up to [counted]
	Rest    time.Duration // until it is due
}

const counted = 1000

// Outlook says what the run's queue waits for, by the reason that ends soonest; nil if it is empty.
func (s *Sender) Outlook(ctx context.Context, r *Run) (*Blocked, error) {
	q := r.Queue
	if q.Counted.Waiting == 0 {
		return nil, nil
	}
	lanes := append(q.lanes(func(string) bool { return false }), behindOthers...)
	heads, err := collect[head](ctx, s.Pool, headsSQL, q.Checkpoint, q.Partition, lanes, counted)
	if err != nil {
		return nil, fmt.Errorf("what effects wait for: %w", err)
	}
	b, err := s.soonest(ctx, r, heads)
	if b != nil && len(heads) == 1 && heads[0].Reason == message.AwaitsDelivery {
		b.Rest = heads[0].Rest
	}
	return b, err
}

// soonest chooses among the reasons. A closed provider comes before an effect that is put off, so that a replay does
// not give up for one effect while others wait for their hours.
func (s *Sender) soonest(ctx context.Context, r *Run, heads []head) (*Blocked, error) {
	var shut, putOff, behind *Blocked
	for _, h := range heads {
		provider := r.Rules[h.Kind].Provider
		c, closed := s.closureOf(r, h.Kind)
		if !closed && h.Reason == message.AwaitsDelivery {
			c, closed = s.troubleOf(provider)
		}
		switch {
		case h.Reason == message.AwaitsEarlier || h.Reason == message.AwaitsPerson:
			behind = cmp.Or(behind, &Blocked{Why: h.why(1), Follows: true, Stuck: h.Reason == message.AwaitsPerson})
		case closed && h.Reason != message.AwaitsAnswer:
			shut = cmp.Or(shut, &c.Blocked)
		case h.Reason == message.AwaitsProvider:
			return &Blocked{Why: message.Provider(provider, message.Backlog())}, nil
		case h.Reason == message.AwaitsDelivery && h.Looks >= failingLooks:
			stuck, err := s.keptWaiting(ctx, provider, h.Key)
			if err != nil {
				return nil, err
			}
			putOff = stuck
		case h.Effects == counted:
			return &Blocked{Why: message.AtLeast(h.why(counted))}, nil
		default:
			return &Blocked{Why: h.why(h.Effects)}, nil
		}
	}
	return cmp.Or(shut, putOff, behind), nil
}
