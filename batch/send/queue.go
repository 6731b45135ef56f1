package send

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// Queue holds the effects of a partition that wait, in the database, so that its run can read on.
type Queue struct {
	Checkpoint string
	Partition  int
	Counted    *replay.Counters           // of the partition, as last recorded
	Turn       time.Duration              // how long [Sender.Resume] starts calls
	Unread     func(context.Context) bool // whether the run has events to read beyond its chunk
	Landed     func()                     // called when calls that outlived their chunk have ended
	// Lap makes [Sender.Resume] look once, without rests, at every effect that waits behind another one.
	Lap bool

	laps sync.Map // like Sender.scans
	page int      // events to resume at a time
}

// waiter is a row of a queue.
type waiter struct {
	Position int64        `json:"posicao"`
	Key      string       `json:"chave"`
	Kind     string       `json:"tipo_efeito"`
	Reason   message.Word `json:"motivo"`
	Looks    int          `json:"voltas"`
	BehindAt int64        `json:"atras_posicao"`
	Behind   string       `json:"atras_chave,omitempty"`
	Follows  []string     `json:"segue,omitempty"`
	Pause    float64      `json:"pausa,omitempty"` // seconds until the next look
}

// longestPause has the reasons that end with time. The first two cost only a look: the ledger says when they end.
var longestPause = map[message.Word]time.Duration{
	message.AwaitsAnswer: time.Second, message.AwaitsRetry: time.Second, message.AwaitsData: 30 * time.Second,
}

// dataLooks take about an hour.
const dataLooks = 127

// awaitData lets a live effect wait for a recipient's row or a receipt, which may come a little after its event. They
// may also never come, so in the end it is barred, and a person can dismiss it.
func (w *work) awaitData(t *task) {
	if !w.Live || w.left != nil || t.outcome != barred || !t.barredBecause().LacksData() {
		return
	}
	key := t.effect.Key()
	if !slices.ContainsFunc(w.before, func(x waiter) bool {
		return x.Looks >= dataLooks && x.Reason == message.AwaitsData && x.Key == key
	}) {
		t.outcome, t.status.Reason = pending, string(message.AwaitsData)
	}
}

// park drops the passive tasks, and returns the rows of those that have to wait. A new effect that only lacked the time
// stays before the checkpoint instead.
func (w *work) park() (waiters []waiter) {
	w.tasks = slices.DeleteFunc(w.tasks, func(t task) bool { return t.passive })
	readsOn, kinds := w.resumed || w.cut || w.blocked == nil && !w.stopped(), w.kinds()
	for i := range w.tasks {
		t := &w.tasks[i]
		if t.outcome.settled() {
			continue
		}
		x := waiter{Position: w.chunk[t.event].Position, Key: t.effect.Key(), Kind: t.effect.Kind, Reason: t.awaits()}
		switch h := t.hold; {
		case h != nil:
			if x.BehindAt, x.Behind, x.Follows = h.position, h.key, kinds; h.position == x.Position {
				x.Follows = chainOf(w.Rules, t.rule.After)
			}
		case t.outcome == pending && t.status.Execution != "" && w.blocked != nil && w.blocked.Closed != nil:
			// It was tried. Before the checkpoint it would be the first again whenever the provider opens.
		case !readsOn, t.outcome == undecided && !t.closed && !w.cut && !w.resumed:
			continue
		}
		if w.Queue == nil {
			w.blocked = cmp.Or(w.blocked, &Blocked{Why: x.why(1)})
			continue
		}
		t.outcome, waiters = waiting, append(waiters, x)
	}
	return waiters
}

func (t *task) awaits() message.Word {
	switch {
	case t.hold != nil && t.hold.stuck:
		return message.AwaitsPerson
	case t.hold != nil:
		return message.AwaitsEarlier
	case t.outcome == undecided:
		return message.AwaitsProvider
	case t.status.Reason == string(message.AwaitsData):
		return message.AwaitsData
	case t.status.Reason == ledger.ReasonNotSent:
		return message.AwaitsDelivery
	case t.status.Reason == ledger.ReasonBackoff || t.status.Standing == ledger.Absent:
		return message.AwaitsRetry
	}
	return message.AwaitsAnswer
}

// why describes n effects that wait like x, and not for their provider.
func (x waiter) why(n int64) message.Message {
	switch x.Reason {
	case message.AwaitsEarlier, message.AwaitsPerson:
		return message.Behind(x.Key, x.Behind, x.BehindAt, x.Reason == message.AwaitsPerson)
	case message.AwaitsData:
		return message.WaitsForData(x.Key)
	case message.AwaitsAnswer:
		return message.InFlight(n)
	}
	return message.Backoff(n)
}

// chainOf returns a kind and those that it comes after.
func chainOf(rules map[string]replay.Rule, kind string) (kinds []string) {
	for ; kind != "" && !slices.Contains(kinds, kind); kind = rules[kind].After {
		kinds = append(kinds, replay.KindNames(rules, kind)...)
	}
	return kinds
}

// changes are those of a queue after a chunk.
type changes struct {
	partition int
	gone, put []waiter
	moved     bool            // more has changed than the times of the next looks
	counters  replay.Counters // takes back what the former rows were counted as
}

// compare returns the changes between two states of the rows of some events, each in archive order.
func (r *Run) compare(before, after []waiter) changes {
	c := changes{partition: r.Queue.Partition}
	c.counters.Waiting, c.counters.Effects = eventsOf(after)-eventsOf(before), map[string]replay.EffectCounters{}
	former := make(map[string]waiter, len(before))
	for _, x := range before {
		former[x.Key] = x
		c.counters.Effects[x.Kind] = c.counters.Effects[x.Kind].Plus(replay.EffectCounters{Pending: -1, Waiting: -1})
	}
	for _, x := range after {
		was := former[x.Key]
		delete(former, x.Key)
		same := was.Reason == x.Reason && was.BehindAt == x.BehindAt && was.Behind == x.Behind
		if same {
			x.Looks = was.Looks + 1
		}
		x.Pause = min(100*time.Millisecond<<min(x.Looks, 10), longestPause[x.Reason]).Seconds()
		r.delay(&x, was)
		if c.moved = c.moved || !same; !same || x.Pause > 0 {
			c.put = append(c.put, x)
		}
	}
	c.gone = slices.Collect(maps.Values(former))
	c.moved = c.moved || len(c.gone) > 0
	return c
}

func eventsOf(waiters []waiter) (n int64) {
	for i := range waiters {
		if i == 0 || waiters[i].Position != waiters[i-1].Position {
			n++
		}
	}
	return n
}

const (
	waiterColumns = `
		posicao as position, chave as key, tipo_efeito as kind, motivo as reason, voltas as looks,
		coalesce(atras_posicao, 0) as behind_at, coalesce(atras_chave, '') as behind`
	waitersSQL = `
		select` + waiterColumns + ` from unnest($2::bigint[]) p,
			lateral (select * from efeito_espera where execucao_id = $1 and posicao = p offset 0) w
		order by posicao`
	dequeueSQL = `
		delete from efeito_espera where ctid = any(array(
			select (select ctid from efeito_espera where execucao_id = $1 and posicao = x.posicao and chave = x.chave)
			from json_to_recordset($2::json) x(posicao bigint, chave text)))`
	// For a live consumer that is behind, the wait began before it read the event.
	enqueueSQL = `
		insert into efeito_espera (execucao_id, particao, posicao, chave, tipo_efeito, motivo, voltas, atras_posicao,
			atras_chave, segue, vez, desde)
		select $1, $2, posicao, chave, tipo_efeito, motivo, voltas, case when segue is not null then atras_posicao end,
			atras_chave, segue, coalesce(clock_timestamp() + pausa * interval '1 second', '-infinity'),
			least(now(), (
				select greatest(em_dia_em, (select ocorrido_em from evento_arquivado where posicao = x.posicao))
				from ao_vivo where execucao_id = $1))
		from json_to_recordset($3::json) x(posicao bigint, chave text, tipo_efeito text, motivo text, voltas int,
			atras_posicao bigint, atras_chave text, segue text[], pausa float8)
		on conflict (execucao_id, posicao, chave) do update
		set motivo = excluded.motivo, voltas = excluded.voltas, atras_posicao = excluded.atras_posicao,
			atras_chave = excluded.atras_chave, segue = excluded.segue, vez = excluded.vez`
)

func (s *Sender) waitersAt(ctx context.Context, q *Queue, positions []int64) ([]waiter, error) {
	rows, err := collect[waiter](ctx, s.Pool, waitersSQL, q.Checkpoint, positions)
	if err != nil {
		return nil, fmt.Errorf("read the effects that wait: %w", err)
	}
	return rows, nil
}

func (c *changes) record(ctx context.Context, tx pgx.Tx, checkpoint string) (err error) {
	if len(c.gone) > 0 {
		if err = db.DisableSeqScan(ctx, tx); err == nil {
			_, err = tx.Exec(ctx, dequeueSQL, checkpoint, db.JSON(c.gone))
		}
	}
	if err == nil && len(c.put) > 0 {
		_, err = tx.Exec(ctx, enqueueSQL, checkpoint, c.partition, db.JSON(c.put))
	}
	if err != nil {
		return fmt.Errorf("record the effects that wait: %w", err)
	}
	return nil
}
