// Package tuitest is the dashboard's test kit: a database in memory, on a Monday on which yesterday's commissions are
// being replayed. It has no real persons or companies, and the same options always give the same data.
package tuitest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// Zone is the time zone of the data.
var Zone = time.FixedZone("-03", -3*3600)

// Noon is the default time in tests.
var Noon = time.Date(2026, 10, 15, 14, 2, 31, 0, Zone)

// Options configure the data.
type Options struct {
	Now       func() time.Time    // nil: always Noon
	Uncertain int                 // effects in the review queue; 0: 42
	Orders    int                 // in a diff; 0: 4,812
	Text      func(string) string // applied to every text from data, e.g. to make it hostile
}

// Store is the database in memory.
type Store struct {
	now  func() time.Time
	text func(string) string

	mu        sync.Mutex
	err       error
	delay     time.Duration
	replays   []record.Replay
	diff      []record.DiffRow
	sorted    map[record.DiffSort][]record.DiffRow
	uncertain []ledger.UncertainEffect // oldest first
	decided   []ledger.UncertainEffect // before their decision
	decisions map[string][]ledger.DecisionRecord
	threads   map[string]query.Thread
	failures  []record.Failure
	firings   []record.Firing
	contents  map[string]json.RawMessage
	started   time.Time
	commanded []string
	reads     atomic.Int64
	mostRows  atomic.Int64

	overrides    int64 // how many were made
	secondPerson bool  // an override waits for an approval
}

// New returns a store.
func New(o Options) *Store {
	if o.Now == nil {
		o.Now = func() time.Time { return Noon }
	}
	if o.Uncertain == 0 {
		o.Uncertain = 42
	}
	if o.Orders == 0 {
		o.Orders = 4812
	}
	if o.Text == nil {
		o.Text = func(s string) string { return s }
	}
	s := &Store{
		now: o.Now, text: o.Text, started: o.Now(), decisions: map[string][]ledger.DecisionRecord{},
		sorted: map[record.DiffSort][]record.DiffRow{}, contents: map[string]json.RawMessage{},
	}
	s.makeReplays()
	s.makeDiff(o.Orders)
	s.makeUncertain(o.Uncertain)
	s.makeFailures()
	s.makeFirings()
	return s
}

// Fail makes every call fail until Fail(nil).
func (s *Store) Fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
}

// Delay delays every call.
func (s *Store) Delay(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.delay = d
}

// Reads returns the number of calls.
func (s *Store) Reads() int64 { return s.reads.Load() }

// MostRows returns the maximum number of rows that a call returned.
func (s *Store) MostRows() int64 { return s.mostRows.Load() }

// Commanded lists the commands, such as "pause sim-1".
func (s *Store) Commanded() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.commanded)
}

// call applies failures and delays to a call.
func (s *Store) call(ctx context.Context) error {
	s.reads.Add(1)
	s.mu.Lock()
	err, delay := s.err, s.delay
	s.mu.Unlock()
	if delay > 0 {
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if err != nil {
		return fmt.Errorf("read: %w", err)
	}
	return ctx.Err()
}

func (s *Store) returned(n int) {
	for {
		most := s.mostRows.Load()
		if int64(n) <= most || s.mostRows.CompareAndSwap(most, int64(n)) {
			return
		}
	}
}

func (s *Store) Now(ctx context.Context) (time.Time, error) { return s.now(), s.call(ctx) }

func (s *Store) Identity(ctx context.Context) (record.Identity, error) {
	return record.Identity{Database: "reprise", Server: "localhost:5432", Role: "revisor_a"}, s.call(ctx)
}

func (s *Store) Replays(ctx context.Context, q query.Replays) ([]record.Replay, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []record.Replay
	for _, r := range s.replays {
		if (q.Before.IsZero() || r.CreatedAt.Before(q.Before)) && len(out) < q.Limit && listed(q, r) {
			out = append(out, r)
		}
	}
	s.returned(len(out))
	return out, nil
}

func listed(q query.Replays, r record.Replay) bool {
	all := strings.ToLower(strings.Join([]string{r.ID, string(r.State), string(r.Mode), r.RequestedBy, r.ApprovedBy},
		"\n"))
	return (strings.Contains(all, strings.ToLower(strings.TrimPrefix(q.Text, "!"))) || slices.Contains(q.States, r.State) ||
		slices.Contains(q.Modes, r.Mode)) != strings.HasPrefix(q.Text, "!")
}

func (s *Store) ReplayCount(ctx context.Context, q query.Replays) (query.Count, error) {
	if err := s.call(ctx); err != nil {
		return query.Count{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var c query.Count
	for _, r := range s.replays {
		if listed(q, r) {
			c.Rows++
		}
	}
	return c, nil
}

func (s *Store) FiringCount(ctx context.Context) (query.Count, error) {
	return query.Count{Rows: int64(len(s.firings))}, s.call(ctx)
}

func (s *Store) FailureCount(ctx context.Context, _ string) (query.Count, error) {
	return query.Count{Rows: int64(len(s.failures))}, s.call(ctx)
}

// Events lists as many events as the replay counted.
func (s *Store) Events(ctx context.Context, q query.Events) ([]query.Event, error) {
	p, err := s.Progress(ctx, q.Execution)
	if err != nil {
		return nil, err
	}
	first := int64(5000)
	if q.After != nil {
		first = q.After.Position + 1
	}
	var out []query.Event
	for n := first; n < 5000+q.Outcome.Of(p.Counted()) && len(out) < q.Limit; n++ {
		e := s.event(n)
		out = append(out, query.Event{
			Position: n, ID: e.ID, Type: e.Type, OrderID: e.OrderID, Version: e.Version, OccurredAt: e.OccurredAt,
		})
	}
	return out, nil
}

func (s *Store) find(id string) *record.Replay {
	for i := range s.replays {
		if s.replays[i].ID == id {
			return &s.replays[i]
		}
	}
	return nil
}

func (s *Store) command(ctx context.Context, verb, id string, from []record.State, to record.State) error {
	if err := s.call(ctx); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.find(id)
	if r == nil {
		return fmt.Errorf("%s %s: %w", verb, id, record.ErrNotFound)
	}
	if !slices.Contains(from, r.State) {
		return fmt.Errorf("%s %s: %w: it is %s", verb, id, record.ErrState, r.State)
	}
	at := s.now()
	r.State, r.UpdatedAt = to, &at
	s.commanded = append(s.commanded, verb+" "+id)
	return nil
}

func (s *Store) Pause(ctx context.Context, id string) error {
	return s.command(ctx, "pause", id, []record.State{record.Running, record.Queued}, record.Paused)
}

func (s *Store) Resume(ctx context.Context, id string, limits *record.Limits) error {
	verb := "resume"
	if limits != nil {
		verb = fmt.Sprintf("resume up to %d", limits.Effects)
	}
	return s.command(ctx, verb, id, []record.State{record.Paused, record.Partial, record.Failed}, record.Running)
}

func (s *Store) Revert(ctx context.Context, id string) (reverted, left int64, err error) {
	err = s.command(ctx, "revert", id, []record.State{record.Partial}, record.Partial)
	return 4_781, 31, err
}

func (s *Store) RunNow(ctx context.Context, task string) (record.Firing, error) {
	if err := s.call(ctx); err != nil {
		return record.Firing{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.firings {
		if f.Task == task && f.State == schedule.Running {
			return record.Firing{}, fmt.Errorf("run %s now: it is worked by %s since %s: %w", task, f.Host,
				f.ClaimedAt.Format("15:04:05"), record.ErrHeld)
		}
	}
	f := record.Firing{
		Task: task, Slot: s.now(), State: schedule.Running, Host: "revisor_a@bastion-1",
		ClaimedAt: s.now(),
	}
	s.firings = append([]record.Firing{f}, s.firings...)
	s.commanded = append(s.commanded, "run "+task)
	return f, nil
}

func (s *Store) Handlers() []string { return []string{"comissao", "estoque"} }

func (s *Store) Cancel(ctx context.Context, id string) error {
	return s.command(ctx, "cancel", id,
		[]record.State{record.Running, record.Queued, record.Paused, record.Partial, record.Failed}, record.Cancelled)
}

func (s *Store) Preview(ctx context.Context, q record.Request) (record.Preview, error) {
	if err := s.call(ctx); err != nil {
		return record.Preview{}, err
	}
	if q.ID == "" {
		q.ID = string(q.Mode) + "-2026-10-14-140231"
	}
	if q.Partitions == 0 {
		q.Partitions = record.DefaultPartitions
	}
	q.Handler = cmp.Or(q.Handler, "comissao")
	first, last := s.now().Add(-37*time.Hour), s.now().Add(-14*time.Hour)
	p := record.Preview{
		Request: q, Events: 48_213, Orders: 41_007, First: 1_204_551, Last: 1_252_763, FirstAt: &first, LastAt: &last,
		UTCFrom: q.Scope.From, UTCTo: q.Scope.To,
		Kinds: []record.KindPreview{
			{
				Kind: "notificar-vendedor", Rule: rules()["notificar-vendedor"], Wanted: 46_880, Registered: 23_102,
				Uncertain: 42,
			},
			{Kind: "publicar-extrato", Rule: rules()["publicar-extrato"], Wanted: 46_880},
		},
	}
	if q.Mode == record.Apply {
		p.Overlaps = []string{"aplicar-2026-10-14-v2"}
		p.Warnings = []message.Message{message.SuppressedBefore("aplicar-2026-10-14-v1", "publicar-extrato")}
	}
	return p, nil
}

func (s *Store) Queue(ctx context.Context, q record.Request) (record.Replay, error) {
	if err := s.call(ctx); err != nil {
		return record.Replay{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.find(q.ID) != nil {
		return record.Replay{}, fmt.Errorf("queue %s: %w; choose another id", q.ID, record.ErrExists)
	}
	r := record.Replay{
		ID: q.ID, Handler: q.Handler, Mode: q.Mode, State: record.Queued, Scope: q.Scope, Rules: rules(),
		Limits:     q.Limits,
		Partitions: q.Partitions, Priority: max(q.Priority, 1), RequestedBy: "operador_b", CreatedAt: s.now(),
		CodeVersion: "1.4.0",
	}
	s.replays = append([]record.Replay{r}, s.replays...)
	s.commanded = append(s.commanded, "queue "+q.ID)
	return r, nil
}

// PreviewOf also lists what would be sent if the approval leaves a part out.
func (s *Store) PreviewOf(ctx context.Context, a record.Approval) (record.ApprovalPreview, error) {
	id := a.Simulation
	if err := s.call(ctx); err != nil {
		return record.ApprovalPreview{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.find(id)
	if r == nil {
		return record.ApprovalPreview{}, fmt.Errorf("approve %s: %w", id, record.ErrNotFound)
	}
	p := record.ApprovalPreview{
		Simulation: *r, NewID: cmp.Or(a.NewID, record.NameOfApply(id, "apply")), Totals: s.totals(),
		Effects: simulated(), Rules: rules(), LeftOut: a.LeftOut,
		Hours: s.text("08:00–20:00 America/Sao_Paulo"), RequestedBy: r.RequestedBy,
		Drift: []message.Message{s.said(message.StateMoved(31))},
	}
	if !a.LeftOut.IsZero() {
		const age = 50 * time.Hour
		for _, kind := range slices.Sorted(maps.Keys(p.Effects)) {
			p.Sends = append(p.Sends, record.KindToSend{
				Kind: kind, Effects: p.Effects[kind].Applied, Oldest: s.now().Add(-age), Age: age,
			})
		}
	}
	return p, nil
}

func (s *Store) ApproveAs(ctx context.Context, a record.Approval) (record.Replay, error) {
	id, newID := a.Simulation, a.NewID
	if err := s.call(ctx); err != nil {
		return record.Replay{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	sim := s.find(id)
	if sim == nil {
		return record.Replay{}, fmt.Errorf("approve %s: %w", id, record.ErrNotFound)
	}
	r := *sim
	r.ID, r.Mode, r.State, r.Simulation, r.ApprovedBy, r.CreatedAt = newID, record.Apply, record.Queued, id,
		"operador_b", s.now()
	r.StartedAt, r.FinishedAt, r.Summary = nil, nil, nil
	s.replays = append([]record.Replay{r}, s.replays...)
	command := []string{"approve", id, newID}
	if a.Limits != nil {
		command = append(command, fmt.Sprintf("up to %d", a.Limits.Effects))
	}
	if !a.LeftOut.IsZero() {
		command = slices.Concat(command, []string{"without"}, a.LeftOut.Orders, a.LeftOut.Kinds)
	}
	s.commanded = append(s.commanded, strings.Join(append(command, a.Accepted...), " "))
	return r, nil
}

func (s *Store) ApproveForPresentCode(ctx context.Context, a record.Approval) (record.Replay, error) {
	return s.ApproveAs(ctx, a)
}

// said returns a message, or its text after Options.Text.
func (s *Store) said(m message.Message) message.Message {
	if text := m.String(); s.text(text) != text {
		return message.Text(s.text(text))
	}
	return m
}
