package tuitest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

func at(t time.Time) *time.Time { return &t }
func num(n int64) *int64        { return &n }

func rules() map[string]record.Rule {
	return map[string]record.Rule{
		"notificar-vendedor": {
			Mode: record.ModeApply, When: record.WhenAlways, Provider: "avisos",
			Policy: ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 10 * time.Second},
		},
		"publicar-extrato": {
			Mode: record.ModeApply, When: record.WhenWritten, Provider: "extratos",
			Policy: ledger.Policy{OnFailure: ledger.LookUp, CallTimeout: 5 * time.Second},
		},
	}
}

func simulated() map[string]record.EffectCounters {
	return map[string]record.EffectCounters{
		"notificar-vendedor": {Applied: 23_736, Registered: 23_102, Uncertain: 42, Differs: 11_884},
		"publicar-extrato":   {Applied: 46_849, Superseded: 31},
	}
}

func (s *Store) makeReplays() {
	day := func(d int) record.Scope {
		from := time.Date(2026, 10, d, 0, 0, 0, 0, Zone)
		return record.Scope{From: at(from), To: at(from.AddDate(0, 0, 1)), Zone: "America/Sao_Paulo"}
	}
	now := s.now()
	add := func(id string, mode record.Mode, state record.State, scope record.Scope, events int64, by string,
		ago time.Duration,
	) *record.Replay {
		r := record.Replay{
			ID: id, Handler: "comissao", Mode: mode, State: state, Scope: scope, Rules: rules(), Partitions: 32,
			Priority: 2,
			Events:   num(events), RequestedBy: s.text(by), CreatedAt: now.Add(-ago),
			UpdatedAt: at(now.Add(-ago + time.Minute)), CodeVersion: s.text("1.4.0"),
			PlannedAt: at(now.Add(-ago + time.Second)), StartedAt: at(now.Add(-ago + 2*time.Second)),
		}
		s.replays = append(s.replays, r)
		return &s.replays[len(s.replays)-1]
	}
	q := add("simular-2026-10-15-1140", record.Simulate, record.Queued,
		record.Scope{FirstPos: num(1_252_764), LastPos: num(1_260_000), Types: []string{"pedido.pago"}}, 0, "operador_b",
		90*time.Second)
	q.Events, q.PlannedAt, q.StartedAt = nil, nil, nil
	q.Waiting = s.said(message.Retry(message.Text("count events: canceling statement due to lock timeout")))

	run := add("aplicar-2026-10-14-v2", record.Apply, record.Running, day(14), 48_213, "operador_a", 9*time.Minute+
		12*time.Second)
	run.ApprovedBy, run.Simulation, run.Limits.Effects, run.Partitions = s.text("operador_b"), "simular-2026-10-14",
		60_000, 96
	run.Waiting = s.said(message.Provider("avisos", message.RateUsedUp(40)))

	sim := add("simular-2026-10-14", record.Simulate, record.Done, day(14), 48_213, "operador_a", 55*time.Minute)
	sim.FinishedAt = at(now.Add(-52 * time.Minute))
	sim.Summary = &record.Summary{Counters: record.Counters{
		Read: 48_213, Passed: 1_333, Written: 46_842, Unchanged: 7,
		Newer: 31, Effects: simulated(),
	}, Events: 48_213, Orders: 41_007, Changed: 40_969, Elapsed: 3 * time.Minute}

	part := add("aplicar-2026-10-14-v1", record.Apply, record.Partial, day(14), 48_190, "operador_a", 21*time.Hour)
	part.FinishedAt = at(now.Add(-20*time.Hour - 31*time.Minute))
	part.Summary = &record.Summary{
		Counters: record.Counters{
			Read: 48_190, Passed: 1_333, Written: 46_806, Newer: 28, Poison: 23,
			Effects: map[string]record.EffectCounters{
				"notificar-vendedor": {Applied: 23_060, Registered: 42, Uncertain: 42, Refused: 3, Differs: 11_884},
				"publicar-extrato":   {Suppressed: 46_806},
			},
		},
		Events: 48_190, Gaps: []record.Gap{{First: 1_219_004, Last: 1_219_006}}, GapCount: 3, Late: 2, Orders: 41_007,
		Changed: 40_958,
		Missing: []message.Message{s.said(message.Poison(23)), s.said(message.Uncertain(42))},
		Elapsed: 29 * time.Minute,
	}
	held := add("aplicar-2026-10-13-v1", record.Apply, record.Paused, day(13), 39_120, "operador_c", 26*time.Hour)
	held.Holder, held.HolderSince = s.text("bastion-2 pid 4188"), at(now.Add(-25*time.Hour))
	bad := add("simular-2026-10-12", record.Simulate, record.Failed, day(12), 41_388, "operador_c", 3*24*time.Hour)
	bad.Error = s.said(message.Text("plan: archive read after 1139002: canceling statement due to statement timeout"))
	bad.FinishedAt = at(now.Add(-3*24*time.Hour + 4*time.Minute))
	add("aplicar-2026-10-11-v1", record.Apply, record.Cancelled, day(11), 40_001, "operador_b",
		4*24*time.Hour).FinishedAt = at(now.Add(-4*24*time.Hour + 8*time.Minute))
	empty := add("simular-2026-10-10-031452-vazio", record.Simulate, record.Done, day(10), 0, "operador_b",
		5*24*time.Hour)
	empty.Summary = &record.Summary{}
	empty.FinishedAt = at(now.Add(-5*24*time.Hour + 2*time.Second))
	for i := range 400 {
		r := add(fmt.Sprintf("aplicar-2026-%03d", 400-i), record.Apply, record.Done, day(1+i%28), 40_000+int64(i)*37,
			"operador_a", time.Duration(6+i)*24*time.Hour)
		r.FinishedAt = at(r.CreatedAt.Add(22 * time.Minute))
	}
	for i := range s.replays {
		if s.replays[i].State == record.Queued {
			continue
		}
		s.replays[i].Scope.Types = nil
	}
}

// Progress returns a replay's progress; the running replay advances with the clock.
func (s *Store) Progress(ctx context.Context, id string) (record.Progress, error) {
	if err := s.call(ctx); err != nil {
		return record.Progress{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.progress(id)
}

func (s *Store) progress(id string) (record.Progress, error) {
	r := s.find(id)
	if r == nil {
		return record.Progress{}, fmt.Errorf("replay %s: %w", id, record.ErrNotFound)
	}
	p := record.Progress{Replay: *r, At: s.now(), Hosts: s.hosts(), Shape: commissions}
	if r.Events == nil {
		return p, nil
	}
	share := 1.0
	switch r.State {
	case record.Running:
		share = min(0.618+s.now().Sub(s.started).Seconds()/600, 0.999)
	case record.Paused, record.Cancelled:
		share = 0.31
	case record.Failed:
		share = 0.04
	case record.Queued:
		share = 0
	case record.Done, record.Partial:
	}
	rng := rand.New(rand.NewPCG(7, uint64(len(id))))
	each := *r.Events / int64(r.Partitions)
	for i := range r.Partitions {
		first := 1_204_551 + int64(i)*each
		part := record.Partition{Index: i, First: first, Last: first + each - 1, Events: each, Epoch: int64(1 + i%3)}
		if i == r.Partitions-1 {
			part.Events += *r.Events - each*int64(r.Partitions)
		}
		done := min(max((share*float64(r.Partitions)*1.06-float64(i))/9+0.5+rng.Float64()*0.2, 0), 1)
		if share == 1 {
			done = 1
		}
		read := int64(done * float64(part.Events))
		part.Done = done == 1
		part.Position = first + read
		if done > 0 && done < 1 && r.State == record.Running {
			part.Owner = []string{"h1", "h2"}[i%2]
		}
		part.Counters = record.Counters{
			Read: read, Passed: read / 36, Written: read - read/36,
			Effects: map[string]record.EffectCounters{
				"notificar-vendedor": {Applied: read * 49 / 100, Registered: read * 48 / 100, Differs: read / 4},
				"publicar-extrato":   {Applied: read * 94 / 100, Pending: read / 300},
			},
		}
		if r.Summary != nil && r.Summary.Poison > 0 && i%11 == 5 || r.State == record.Running && i == 17 {
			part.Counters.Poison, part.Counters.Written = 3, part.Counters.Written-3
		}
		if i%13 == 4 && read > 0 && r.Mode == record.Apply {
			e := part.Counters.Effects["notificar-vendedor"]
			e.Uncertain++
			part.Counters.Effects["notificar-vendedor"] = e
		}
		part.Settled = read
		if r.Mode == record.Apply {
			part.Projection, part.ProjectedAll = part.Counters, true
			part.Projection.Read = part.Events
		}
		p.Partitions = append(p.Partitions, part)
	}
	p.Total = record.Counters{Effects: map[string]record.EffectCounters{}}
	for _, part := range p.Partitions {
		c := part.Counters
		p.Total.Read += c.Read
		p.Total.Passed += c.Passed
		p.Total.Written += c.Written
		p.Total.Poison += c.Poison
		for kind, e := range c.Effects {
			sum := p.Total.Effects[kind]
			sum.Applied += e.Applied
			sum.Registered += e.Registered
			sum.Uncertain += e.Uncertain
			sum.Pending += e.Pending
			sum.Differs += e.Differs
			p.Total.Effects[kind] = sum
		}
	}
	if r.Summary != nil {
		p.Total = r.Summary.Counters
	}
	p.Stage, p.Settled, p.StageDone, p.StageAll = record.Working, p.Total.Read, p.Total.Read, *r.Events
	if r.Simulation != "" && r.IsSendingAt(p.Stage) {
		p.Approved = r.SentEffects(record.Counters{Effects: simulated()})
	}
	if r.State == record.Running {
		done := record.CompletionOf(*r, &p)
		p.Speed = record.Speed{PerSecond: 80, Effects: 78, Left: time.Duration(done.Whole-done.Part) * time.Second / 78}
		for i := range int64(40) {
			at := p.At.Add(time.Duration(i-40) * 5 * time.Second)
			events := i*400 + i%7*i%5*30
			p.Samples = append(p.Samples, record.Sample{At: at, Stage: p.Stage, Done: events, Effects: events})
		}
	}
	return p, nil
}

func (s *Store) hosts() []record.Host {
	now := s.now()
	return []record.Host{
		{
			ID: "h1", Machine: s.text("bastion-1"), Role: s.text("run"), Version: s.text("1.4.0"), PID: 2207,
			StartedAt: now.Add(-51 * time.Hour), SeenAt: now.Add(-2 * time.Second),
		},
		{
			ID: "h2", Machine: s.text("bastion-2"), Role: s.text("run"), Version: s.text("1.4.0"), PID: 913,
			StartedAt: now.Add(-8 * time.Hour), SeenAt: now.Add(-time.Second),
		},
		{
			ID: "h3", Machine: s.text("bastion-2"), Role: s.text("live"), Version: s.text("1.4.0"), PID: 977,
			StartedAt: now.Add(-8 * time.Hour), SeenAt: now.Add(-3 * time.Second),
		},
		{
			ID: "h4", Machine: s.text("bastion-3"), Role: s.text("run"), Version: s.text("1.3.9"), PID: 4102,
			StartedAt: now.Add(-90 * time.Hour), SeenAt: now.Add(-11 * time.Minute),
		},
	}
}

func (s *Store) Hosts(ctx context.Context) ([]record.Host, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	hosts := s.hosts()
	for i := range hosts {
		hosts[i].SeenAt = hosts[i].SeenAt.Truncate(10 * time.Second)
		hosts[i].StartedAt = hosts[i].StartedAt.Truncate(time.Hour)
	}
	return hosts, nil
}

func (s *Store) makeDiff(n int) {
	rng := rand.New(rand.NewPCG(11, 5))
	for i := range n {
		after := 900 + rng.Int64N(9_000)
		if rng.IntN(12) == 0 {
			after *= 11
		}
		row := record.DiffRow{
			OrderID: s.text(fmt.Sprintf("P-%d", 1042+i)), After: after,
			AfterVersion: num(1 + rng.Int64N(3)),
		}
		switch rng.IntN(40) {
		case 0: // new
		case 1:
			row.Before, row.BeforeVersion = num(after), row.AfterVersion
		case 2, 3:
			row.Before, row.BeforeVersion = num(after+rng.Int64N(30_000)), num(*row.AfterVersion)
		default:
			row.Before, row.BeforeVersion = num(after/10), num(max(*row.AfterVersion-rng.Int64N(2), 1))
		}
		s.diff = append(s.diff, row)
	}
}

func (s *Store) makeFailures() {
	reasons := []message.Message{
		message.NotWhole("valorCentavos", "100.5"), message.Absent("percentual"),
		message.NotNumber("valorCentavos", `"8750"`),
	}
	for i := range 23 {
		n := int64(1_300 + i*17)
		s.failures = append(s.failures, record.Failure{
			Execution: "aplicar-2026-10-14-v1", Position: 1_204_000 + n, EventID: s.text(fmt.Sprintf("ev-%d", n)),
			OrderID: s.text(fmt.Sprintf("P-%d", n)),
			Reason:  s.said(message.BadPayload("pedido.pago", reasons[i%3])), At: s.now().Add(-20 * time.Hour),
		})
	}
}

func (s *Store) Failures(ctx context.Context, _ string, after *record.Failure, limit int) ([]record.Failure,
	error,
) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	var out []record.Failure
	for _, f := range s.failures {
		if (after == nil || f.Position > after.Position) && len(out) < limit {
			out = append(out, f)
		}
	}
	return out, nil
}

func (s *Store) makeFirings() {
	now := s.now()
	for i := range 300 {
		slot := now.Add(-time.Duration(i) * 5 * time.Minute).Truncate(5 * time.Minute)
		f := record.Firing{
			Task: s.text("varredura"), Slot: slot, State: schedule.Done,
			Host: s.text([]string{"bastion-1", "bastion-2"}[i%2]), ClaimedAt: slot.Add(300 * time.Millisecond),
			FinishedAt: at(slot.Add(time.Duration(2+i%5) * time.Second)),
			Detail:     s.said(message.Sweep{}.Message()),
		}
		if n := i % 4; n > 0 {
			f.Detail = s.said(message.Sweep{Moved: int64(n), Settled: int64(n) * 1_204}.Message())
		}
		switch {
		case i == 0:
			f.State, f.FinishedAt, f.Detail = schedule.Running, nil, message.Message{}
		case i == 9:
			f.State, f.Detail = schedule.Failed,
				s.said(message.Text("panic: runtime error: index out of range [3] with length 3; stack in the log, run 9f3c"))
		case i == 21:
			f.State, f.FinishedAt, f.Detail, f.ClaimedAt = schedule.Missed, nil, s.said(message.Missed()),
				slot.Add(22*time.Minute)
		}
		s.firings = append(s.firings, f)
		if i%144 == 30 {
			s.firings = append(s.firings,
				record.Firing{
					Task: s.text("reprocessar-ontem"), Slot: slot.Add(-time.Minute), State: schedule.Done,
					Host: s.text("bastion-1"), ClaimedAt: slot.Add(3 * time.Minute), FinishedAt: at(slot.Add(31 * time.Minute)),
					Detail: s.said(message.Late(message.Queued("simular-2026-10-14"), 4*time.Minute)),
				})
		}
	}
}

func (s *Store) Firings(ctx context.Context, limit int, after *record.Firing) ([]record.Firing, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	start := 0
	if after != nil {
		for i, f := range s.firings {
			if f.Task == after.Task && f.Slot.Equal(after.Slot) {
				start = i + 1
			}
		}
	}
	return append([]record.Firing(nil), s.firings[start:min(len(s.firings), start+limit)]...), nil
}

func (s *Store) NextFirings() []record.NextFiring {
	now := s.now()
	tomorrow := time.Date(now.Year(), now.Month(), now.Day()+1, 2, 0, 0, 0, Zone)
	return []record.NextFiring{
		{
			Task: s.text("varredura"), Spec: s.text("*/5 * * * *"),
			Next: now.Truncate(5 * time.Minute).Add(5 * time.Minute), Sweeps: true,
		},
		{Task: s.text("reprocessar-ontem"), Spec: s.text("CRON_TZ=America/Sao_Paulo 0 2 * * *"), Next: tomorrow},
	}
}
