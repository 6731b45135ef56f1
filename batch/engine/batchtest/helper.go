package batchtest

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/sifted"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

type RawMessage = json.RawMessage

const Notify = commission.NotifySeller

// Bench is a database with a counting provider in the test's own process, and the usual configuration.
type Bench struct {
	T        *testing.T
	Pool     *pgxpool.Pool
	Provider *faultprovider.Server
	Config   provider.Config
	Rules    map[string]record.Rule
	Handlers record.Handlers
	Meanings map[string]record.Meaning // nil: hosts do not compare configurations
	Ledger   ledger.Options
	Engine   engine.Options
	FourEyes bool
}

// New returns a bench whose provider does not deduplicate, which is the hard case.
func New(t *testing.T) *Bench {
	t.Helper()
	return NewWith(t, faultprovider.Options{KeepBodies: true},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 5 * time.Second})
}

func NewWith(t *testing.T, o faultprovider.Options, policy ledger.Policy) *Bench {
	t.Helper()
	p, err := faultprovider.Start(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	h := commission.New(commission.Options{})
	return &Bench{
		T: t, Pool: pgtest.New(t), Provider: p,
		Config: provider.Config{
			Name: "p", URL: p.URL + "/notify", Timeout: policy.CallTimeout, Concurrency: 16,
			BreakerAfter: 1 << 30,
		},
		Rules: map[string]record.Rule{Notify: {
			Mode: record.ModeApply, When: record.WhenAlways, Provider: "p",
			Policy: policy,
		}},
		Handlers: record.Handlers{h.Name(): h},
		Ledger:   ledger.Options{SweepAge: 15 * time.Second, Margin: 500 * time.Millisecond},
		Engine:   engine.Options{Slice: 2 * time.Second, GapWait: 2 * time.Second, PollEvery: 100 * time.Millisecond},
	}
}

func (b *Bench) Store() *store.Store {
	b.T.Helper()
	s, err := store.New(b.Pool, store.Options{
		Handlers: b.Handlers, Rules: b.Rules, Meanings: b.Meanings,
		FourEyes: b.FourEyes, CodeVersion: "test",
	})
	if err != nil {
		b.T.Fatal(err)
	}
	return s
}

// Host returns an engine with its own ledger and provider client, like a separate process.
func (b *Bench) Host() *engine.Engine {
	b.T.Helper()
	return b.HostOf(map[string]send.Provider{"p": b.Client(b.Config)})
}

// Runner returns a runner with its own engine.
func (b *Bench) Runner() *runner.Runner {
	b.T.Helper()
	return b.RunnerOf(b.Host())
}

func (b *Bench) RunnerOf(e *engine.Engine) *runner.Runner {
	b.T.Helper()
	return b.RunnerLogging(e, slog.New(slog.NewTextHandler(b.T.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})))
}

func (b *Bench) RunnerLogging(e *engine.Engine, log *slog.Logger) *runner.Runner {
	return runner.New(b.Pool, b.Store(), e, log)
}

func (b *Bench) Client(c provider.Config) *provider.Provider {
	b.T.Helper()
	p, err := provider.New(c)
	if err != nil {
		b.T.Fatal(err)
	}
	return p
}

func (b *Bench) HostOf(providers map[string]send.Provider) *engine.Engine {
	b.T.Helper()
	return b.hostWith(providers, slog.New(slog.NewTextHandler(b.T.Output(),
		&slog.HandlerOptions{Level: slog.LevelWarn})))
}

// HostLogging is Host with a log that the test reads.
func (b *Bench) HostLogging(log *slog.Logger) *engine.Engine {
	b.T.Helper()
	return b.hostWith(map[string]send.Provider{"p": b.Client(b.Config)}, log)
}

func (b *Bench) hostWith(providers map[string]send.Provider, log *slog.Logger) *engine.Engine {
	b.T.Helper()
	o := b.Ledger
	o.Logger = log
	l := ledger.New(b.Pool, o)
	b.T.Cleanup(l.Close)
	options := b.Engine
	options.Handlers, options.Rules, options.Version = b.Handlers, b.Rules, "test"
	return engine.New(b.Pool, b.Store(), l, providers, options, log)
}

func (b *Bench) Books() *ledger.Ledger {
	l := ledger.New(b.Pool, b.Ledger)
	b.T.Cleanup(l.Close)
	return l
}

// Verify compares the database with a handler's results for the events in scope.
func (b *Bench) Verify(h replay.Handler, scope record.Scope) (past.Report, error) {
	b.T.Helper()
	v := past.Verifier{Pool: b.Pool, Reader: b.Store().Reader, Ledger: b.Books(), Rules: b.Rules}
	return v.Run(b.T.Context(), h, scope, "", nil)
}

// Archive inserts paid orders at positions; each is a separate order with 5 % of 100.00.
func (b *Bench) Archive(positions ...int64) {
	b.T.Helper()
	for _, p := range positions {
		b.Event(p, fmt.Sprintf("P-%d", p), 1, `{"valorCentavos":10000,"percentual":5}`)
	}
}

func UpTo(n int64) []int64 {
	list := make([]int64, n)
	for i := range list {
		list[i] = int64(i) + 1
	}
	return list
}

func (b *Bench) Event(position int64, order string, version int64, payload string) {
	b.T.Helper()
	b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		values ($1::bigint, $2, 'pedido.pago', $3, $4, $5, '2026-10-14T12:00:00Z'::timestamptz + $1::bigint * interval '1 second')`,
		position, EventID(position), order, version, payload)
}

func EventID(position int64) string { return fmt.Sprintf("ev-%d", position) }

func Key(position int64) string { return ledger.Key(EventID(position), Notify) }

func (b *Bench) Exec(sql string, args ...any) {
	b.T.Helper()
	if _, err := b.Pool.Exec(context.Background(), sql, args...); err != nil {
		b.T.Fatal(err)
	}
}

func Scan[T any](b *Bench, sql string, args ...any) T {
	b.T.Helper()
	var v T
	if err := b.Pool.QueryRow(context.Background(), sql, args...).Scan(&v); err != nil {
		b.T.Fatal(err)
	}
	return v
}

func Positions(first, last int64) record.Scope { return record.Scope{FirstPos: &first, LastPos: &last} }

// Queue queues a replay over positions 1 to last.
func (b *Bench) Queue(mode record.Mode, last int64) string {
	b.T.Helper()
	return b.QueueWith(record.Request{Mode: mode, Scope: Positions(1, last)})
}

func (b *Bench) QueueWith(q record.Request) string {
	b.T.Helper()
	if q.ID == "" {
		q.ID = fmt.Sprintf("%s-%x", q.Mode, rand.Uint64())
	}
	if q.Partitions == 0 {
		q.Partitions = 4
	}
	r, err := b.Store().Queue(context.Background(), q)
	if err != nil {
		b.T.Fatal(err)
	}
	return r.ID
}

// Run works a replay on a new host and returns it when it has ended.
func (b *Bench) Run(id string) record.Replay {
	b.T.Helper()
	// The limit only ends a replay that hangs. On a busy machine, effects that leave one after the other take minutes.
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	r, err := b.Runner().Replay(ctx, id, nil)
	if err != nil {
		b.T.Fatal(err)
	}
	if r.Summary != nil && !r.Summary.Balanced() {
		b.T.Errorf("%s: its account of events does not add up: %+v", id, r.Summary)
	}
	if r.Summary != nil {
		kept := Scan[int64](b, `select coalesce(sum(cardinality(posicoes)), 0) from reprocessamento_efeito where execucao_id = $1`, id)
		agreed, err := sifted.ReadAgreed(ctx, b.Pool, id)
		if err != nil {
			b.T.Fatal(err)
		}
		kept += agreed.Counters.AllEffects().Kept() - r.Summary.AllEffects().Kept()
		if kept != 0 {
			b.T.Errorf("%s: it keeps %d effects more than it counts: %+v", id, kept, r.Summary)
		}
		for _, o := range record.Outcomes {
			kept := Scan[int64](b, `select count(distinct p) from reprocessamento_evento, unnest(posicoes) p
				where execucao_id = $1 and destino = $2`, id, o)
			if kept+o.Of(agreed.Counters) != o.Of(r.Summary.Counters) {
				b.T.Errorf("%s: it keeps %d events as %s: %+v", id, kept, o, r.Summary)
			}
		}
	}
	return r
}

// Replay queues and runs a replay.
func (b *Bench) Replay(mode record.Mode, last int64) record.Replay {
	b.T.Helper()
	return b.Run(b.Queue(mode, last))
}

func (b *Bench) Sweep() send.SweepReport {
	b.T.Helper()
	r, err := b.Host().Sweep(context.Background())
	if err != nil {
		b.T.Fatal(err)
	}
	return r
}

// Age makes every reservation older than the sweep age.
func (b *Bench) Age() {
	b.T.Helper()
	b.Exec(`update efeito_aplicado set atualizado_em = atualizado_em - interval '1 hour', tentativa_em = tentativa_em - interval '1 hour',
		primeira_tentativa_em = primeira_tentativa_em - interval '1 hour',
			reservada_ate = reservada_ate - interval '1 hour',
		quarentena_ate = quarentena_ate - interval '1 hour' where estado = 'reservado'`)
}

func (b *Bench) WantState(r record.Replay, want record.State) {
	b.T.Helper()
	if r.State != want {
		b.T.Fatalf("%s is %s, want %s; %+v %s", r.ID, r.State, want, r.Summary, r.Error)
	}
}

// WantDelivered checks the provider's count for each position.
func (b *Bench) WantDelivered(want int, positions ...int64) {
	b.T.Helper()
	for _, p := range positions {
		if got := b.Provider.Delivered(Key(p)); got != want {
			b.T.Errorf("provider counted %d deliveries of %s, want %d", got, Key(p), want)
		}
	}
}

func (b *Bench) WantEffect(position int64, state ledger.State) {
	b.T.Helper()
	if got := Scan[string](b, `select coalesce((select estado from efeito_aplicado where chave = $1), 'no row')`,
		Key(position)); got != string(state) {
		b.T.Errorf("effect of position %d is %s, want %s", position, got, state)
	}
}

// Until waits until a query returns true.
func (b *Bench) Until(sql string, args ...any) {
	b.T.Helper()
	for end := time.Now().Add(time.Minute); !Scan[bool](b, sql, args...); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			b.T.Fatalf("never: %s", sql)
		}
	}
}

// Cover declares that nobody sends some kinds without the ledger.
func (b *Bench) Cover(kinds ...string) {
	b.T.Helper()
	b.Exec(`insert into efeito_cobertura (tipo_efeito, periodo) select unnest($1::text[]), '(,)'`, kinds)
}

// CheckTask returns the task of a schedule that queues one check for each slot.
func CheckTask(commands *store.Store, checks timetable.Checks, request func(slot time.Time) record.Request,
) timetable.Task {
	return commands.CheckEach(checks, func(slot time.Time) []record.Request { return []record.Request{request(slot)} })
}

// Approve approves a whole simulation. An empty newID stands for the default name of its apply.
func Approve(ctx context.Context, commands *store.Store, id, newID string, accepted ...string) (record.Replay, error) {
	return commands.ApproveAs(ctx, record.Approval{Simulation: id, NewID: newID, Accepted: accepted})
}

// History returns all archived events of a key, oldest version first.
func History(ctx context.Context, commands *store.Store, key string) (events []replay.Event, err error) {
	err = commands.OrderHistoryPages(ctx, key, func(page []replay.Event) error {
		events = append(events, page...)
		return nil
	})
	return events, err
}
