package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"
)

// notes are the facts that a reviewer knew at the decision.
type notes struct {
	mu        sync.Mutex
	delivered map[string]int // by key: deliveries at the latest decision
}

// The program's exit codes for a completed command.
const (
	exitDone    = 0
	exitPartial = 3
	exitRefused = 4
)

const openReplaysSQL = `select count(*) filter (where estado in ('enfileirado', 'executando', 'pausado')), count(*) from reprocessamento`

// queueReplay queues a replay of some archived events, unless enough replays are open. Scopes overlap. Sometimes a
// process in the foreground works it, and may be killed.
func (s *site) queueReplay(ctx context.Context, random *rand.Rand) error {
	var open, made int
	if !s.ask(ctx, openReplaysSQL, nil, &open, &made) || open >= 4 {
		return nil
	}
	top := s.archive.reached()
	first := 1 + random.Int64N(top)
	last := min(top, first+random.Int64N(top/2+1))
	id, mode, what := fmt.Sprintf("r-%d", made+1), "--apply", applies
	if random.IntN(3) == 0 {
		mode, what = "--simulate", simulated
	}
	code, _ := s.reprise(ctx, "replay", "queue", "--id", id, "--positions", fmt.Sprintf("%d:%d", first, last), mode,
		"--partitions", fmt.Sprint(1+random.IntN(12)))
	if code != exitDone {
		s.tally.add(abandoned, 1)
		return nil
	}
	s.tally.add(what, 1)
	if random.IntN(4) == 0 {
		s.foreground(ctx, id, random)
	}
	return nil
}

const unapprovedSQL = `
	select id from reprocessamento simulation where modo = 'simular' and estado in ('concluido', 'parcial')
		and not exists (select from reprocessamento where simulacao_id = simulation.id)
	order by criado_em limit 1`

// approveSimulation approves a simulation that has ended. Its apply owes what that has listed, although the live
// consumer and other applies send the same effects meanwhile.
func (s *site) approveSimulation(ctx context.Context, _ *rand.Rand) error {
	var id string
	if !s.ask(ctx, unapprovedSQL, nil, &id) {
		return nil
	}
	if code, _ := s.reprise(ctx, "replay", "approve", id, "--id", "fix-"+id); code != exitDone {
		s.tally.add(abandoned, 1)
		return nil
	}
	s.tally.add(approved, 1)
	return nil
}

// foreground works a replay in its own process, and kills it after a while.
func (s *site) foreground(ctx context.Context, id string, random *rand.Rand) {
	limited, cancel := context.WithTimeout(ctx, time.Duration(random.Int64N(int64(10*time.Second))))
	defer cancel()
	s.reprise(limited, "replay", "run", id)
	if limited.Err() != nil {
		s.tally.add(killed, 1)
	}
}

// commandReplay pauses and resumes an open replay, or cancels it.
func (s *site) commandReplay(ctx context.Context, random *rand.Rand) error {
	var id string
	if !s.ask(ctx, `select id from reprocessamento where estado in ('enfileirado', 'executando') order by random() limit 1`, nil, &id) {
		return nil
	}
	verb := "pause"
	if random.IntN(5) == 0 {
		verb = "cancel"
	}
	if code, _ := s.reprise(ctx, "replay", verb, id); code != exitDone {
		s.tally.add(abandoned, 1)
		return nil
	}
	s.tally.add(commanded, 1)
	if verb == "pause" {
		wait(ctx, time.Duration(random.Int64N(int64(3*time.Second))))
		s.reprise(ctx, "replay", "resume", id)
	}
	return nil
}

// stopSending makes an emergency stop, and lifts it. If the database is away by then, a later turn or the end does.
func (s *site) stopSending(ctx context.Context, random *rand.Rand) error {
	var changed bool
	if s.ask(ctx, `select efeito_para(null, 'chaos', '')`, nil, &changed) {
		s.tally.add(stops, 1)
		wait(ctx, time.Duration(random.Int64N(int64(time.Second))))
	}
	s.ask(ctx, liftSQL, nil, &changed)
	return nil
}

const liftSQL = `select efeito_libera('', 'chaos', '')`

// holdRowsSQL keeps its locks while it sleeps. It skips those of others, so that it can be no part of a deadlock.
const holdRowsSQL = `
	select rows, pg_sleep($1) is null
	from (select count(*) as rows from (select from comissao order by random() limit 20 for no key update skip locked) c) held`

// holdRows locks some rows of the state for a while, as a transaction of the team's application does.
func (s *site) holdRows(ctx context.Context, random *rand.Rand) error {
	var rows int64
	if s.ask(ctx, holdRowsSQL, []any{2 * random.Float64()}, &rows, new(bool)) {
		s.tally.add(heldRows, rows)
	}
	return nil
}

// ask reads one row; it returns false if there is none, or if the database is unreachable: then the monkey skips its
// turn.
func (s *site) ask(ctx context.Context, sql string, args []any, into ...any) bool {
	return s.pool.QueryRow(ctx, sql, args...).Scan(into...) == nil
}

const decidableSQL = `
	select chave from efeito_aplicado
	where estado = 'incerto' and coalesce(quarentena_ate, atualizado_em + $1) < clock_timestamp() order by random() limit 1`

// review decides about one effect by the provider's own records; sometimes the seller wants a second delivery anyway.
func (s *site) review(ctx context.Context, random *rand.Rand) error {
	var key string
	if !s.ask(ctx, decidableSQL, []any{sweepAge}, &key) {
		return nil
	}
	delivered := s.provider.Delivered(key)
	verdict := "confirm"
	if delivered == 0 {
		verdict = []string{"resend", "discard"}[random.IntN(2)]
	} else if random.IntN(5) == 0 {
		verdict = "resend"
	}
	s.noted.mu.Lock()
	s.noted.delivered[key] = delivered
	s.noted.mu.Unlock()
	code, _ := s.reprise(ctx, "review", "decide", key, verdict, "--note",
		fmt.Sprintf("the provider counts %d", delivered))
	if code != exitDone {
		s.tally.add(abandoned, 1)
	}
	return nil
}
