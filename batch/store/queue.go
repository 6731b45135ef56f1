package store

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

var idPattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._:-]{0,99}$`)

// Queue stores a replay and its first job in one transaction. Queueing the same request twice gives one replay; a
// different request or configuration with an existing id fails with [ErrExists].
func (s *Store) Queue(ctx context.Context, q replay.Request) (replay.Replay, error) {
	return s.Try(ctx, q, nil)
}

// Try queues a simulation with this store's configuration for runners that have another one. experiment is that
// configuration; nil is [Store.Queue].
func (s *Store) Try(ctx context.Context, q replay.Request, experiment json.RawMessage) (replay.Replay, error) {
	q, err := s.complete(q)
	if err != nil {
		return replay.Replay{}, err
	}
	if _, err := s.Table(ctx, s.handlers[q.Handler]); err != nil {
		return replay.Replay{}, err
	}
	// No host would ever have the settings of a handler whose version is not known.
	if h, ok := s.handlers[q.Handler].(interface{ CheckIdentity() error }); ok {
		if err := h.CheckIdentity(); err != nil {
			return replay.Replay{}, message.Wrap(message.Queueing(q.ID), err)
		}
	}
	meaning := s.meanings[q.Handler]
	r, err := s.insert(ctx, s.pool, q, replay.Replay{Rules: s.rules, Meaning: meaning, Experiment: experiment})
	if moved := r.Meaning.Differences(meaning); err == nil && len(moved) > 0 { // it was there already
		return replay.Replay{}, message.Wrap(message.Queueing(q.ID),
			message.Refuse(message.QueuedOtherwise(query.OtherValues(moved)), replay.ErrExists))
	}
	return r, err
}

// complete fills in the defaults of a request and refuses invalid ones. It leaves an open number of partitions open,
// because the plan may then choose one.
func (s *Store) complete(q replay.Request) (replay.Request, error) {
	if q.Mode == "" {
		q.Mode = replay.Simulate
	}
	if q.Priority == 0 {
		q.Priority = 2
	}
	if q.Handler == "" {
		name, err := s.handlers.For(q.Scope.Types)
		if err != nil {
			return q, message.Refuse(message.RequestWrong([]message.Message{message.Of(err)}), replay.ErrUsage)
		}
		q.Handler = name
	}
	h, err := s.handlers.Get(q.Handler)
	if err != nil {
		return q, message.Refuse(message.RequestWrong([]message.Message{message.Of(err)}), replay.ErrUsage)
	}
	if s.handlers[q.Handler] == nil { // a later name
		q.Handler = h.Name()
	}
	if q.ID == "" {
		q.ID = defaultID(q)
	}
	if last := int64(replay.MaxPosition); q.Scope.LastPos != nil && *q.Scope.LastPos > last {
		q.Scope.LastPos = &last
	}
	if wrong := faults(q); len(wrong) > 0 {
		return q, message.Refuse(message.RequestWrong(wrong), replay.ErrUsage)
	}
	return q, nil
}

// faults lists the errors of a request.
func faults(q replay.Request) (wrong []message.Message) {
	say := func(bad bool, m message.Message) {
		if bad {
			wrong = append(wrong, m)
		}
	}
	sc := q.Scope
	say(!idPattern.MatchString(q.ID), message.BadID(q.ID))
	say(q.ID == ledger.Live, message.LiveID(q.ID))
	say(q.Mode != replay.Simulate && q.Mode != replay.Apply, message.BadMode(string(q.Mode)))
	say(q.Partitions < 0 || q.Partitions > 4096, message.BadPartitions(q.Partitions))
	say(q.Priority < 1 || q.Priority > 4, message.BadPriority(q.Priority))
	say(q.Limits.Effects < 0, message.BadLimit(q.Limits.Effects))
	hasRange := sc.From != nil || sc.To != nil || sc.FirstPos != nil || sc.LastPos != nil
	say(!hasRange && len(sc.Orders) == 0, message.NoScope())
	say((sc.From == nil) != (sc.To == nil), message.HalfWindow())
	say((sc.FirstPos == nil) != (sc.LastPos == nil), message.HalfPositions())
	if sc.From != nil && sc.To != nil {
		say(!sc.From.Before(*sc.To), message.EmptyWindow(*sc.From, *sc.To))
	}
	if sc.FirstPos != nil && sc.LastPos != nil {
		say(*sc.FirstPos > *sc.LastPos, message.NoPositions(*sc.FirstPos, *sc.LastPos))
	}
	return wrong
}

// defaultID generates an id from mode and scope, e.g. "simular-2026-10-14-153012".
func defaultID(q replay.Request) string {
	what := string(q.Mode)
	switch {
	case q.Scope.From != nil:
		loc := time.UTC
		if l, err := time.LoadLocation(q.Scope.Zone); err == nil {
			loc = l
		}
		what += "-" + q.Scope.From.In(loc).Format("2006-01-02")
	case q.Scope.FirstPos != nil:
		what += fmt.Sprintf("-%d-%d", *q.Scope.FirstPos, *cmp.Or(q.Scope.LastPos, new(int64)))
	case len(q.Scope.Orders) > 0:
		// A key may be personal data, or have characters that an id may not.
		what += fmt.Sprintf("-%08x", crc32.ChecksumIEEE(fmt.Append(nil, q.Scope.Orders)))
	}
	return what + "-" + time.Now().UTC().Format("150405")
}

// insertReplaySQL gives an apply the policy of its simulation as it is stored. Encoded again by a program whose rules
// have other fields, it would have another digest, and the database would refuse the approval.
const insertReplaySQL = `
	insert into reprocessamento (id, manipulador, modo, janela_de, janela_ate, fuso, posicao_de, posicao_ate, tipos,
		pedidos,
		particoes, politica, limites, prioridade, simulacao_id, pedido_por, aprovado_por, aprovado_em, versao_codigo,
			significado, experimento, reescreve, linhas_por_segundo, atraso_maximo, pedidos_excluidos,
			particoes_ajustaveis)
	values (@id, @handler, @mode, @from, @to, nullif(@zone, ''), @first, @last, @types, @orders,
		@partitions, coalesce((select reprocessamento_suprime(politica, @suppressed) from reprocessamento
			where id = @simulation), @rules::jsonb),
		coalesce((select limites from reprocessamento where id = @simulation), @limits::jsonb),
		@priority, nullif(@simulation, ''), coalesce(nullif(@requested_by, ''), session_user),
		nullif(@approved_by, ''), case when @approved_by <> '' then clock_timestamp() end, @version, @meaning::jsonb, @experiment::jsonb,
		@rewrite, @rows_per_second, @max_lag::bigint * interval '1 microsecond', nullif(@left_out::text[], '{}'),
		coalesce((select particoes_ajustaveis from reprocessamento where id = @simulation), @adjustable))`

// insert stores a replay; an identical request returns the existing one.
func (s *Store) insert(ctx context.Context, on db.Beginner, q replay.Request, r replay.Replay) (replay.Replay, error) {
	out, err := s.insertNew(ctx, on, q, r)
	if errors.Is(err, replay.ErrExists) {
		return s.sameReplay(ctx, q, r)
	}
	return out, err
}

// insertNew stores a replay, or fails with [replay.ErrExists] if its id is taken.
func (s *Store) insertNew(ctx context.Context, on db.Beginner, q replay.Request, r replay.Replay) (replay.Replay,
	error,
) {
	if r.Rules == nil {
		r.Rules = map[string]replay.Rule{}
	}
	var meaning, experiment any
	if r.Meaning != nil {
		meaning = db.JSON(r.Meaning)
	}
	if r.Experiment != nil {
		experiment = db.JSON(r.Experiment)
	}
	var throttle replay.Throttle
	if q.Mode == replay.Apply {
		throttle = cmp.Or(r.Throttle, s.throttle)
	}
	sc := q.Scope
	var out replay.Replay
	err := pgx.BeginFunc(ctx, on, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, nameOriginSQL, s.origin); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, insertReplaySQL, pgx.NamedArgs{
			"id": q.ID, "handler": q.Handler, "mode": q.Mode, "from": sc.From, "to": sc.To, "zone": sc.Zone,
			"first": sc.FirstPos, "last": sc.LastPos,
			"types": append([]string{}, sc.Types...), "orders": append([]string{}, sc.Orders...), "rules": db.JSON(r.Rules),
			"partitions": cmp.Or(q.Partitions, replay.DefaultPartitions), "adjustable": q.Partitions == 0,
			"limits":   db.JSON(q.Limits),
			"priority": q.Priority, "simulation": r.Simulation, "requested_by": r.RequestedBy,
			"approved_by": r.ApprovedBy, "version": s.version,
			"meaning": meaning, "experiment": experiment, "rewrite": q.Rewrite,
			"rows_per_second": throttle.RowsPerSecond, "max_lag": microseconds(throttle.MaxReplicaLag),
			"suppressed": suppressedKinds(r.Rules), "left_out": r.LeftOut,
		})
		if err != nil {
			return err
		}
		if r.Simulation != "" { // the database approves just what was simulated; other limits are a second decision
			if _, err := tx.Exec(ctx, setLimitsSQL, q.ID, db.JSON(q.Limits)); err != nil {
				return err
			}
		}
		if out, err = query.ReadReplay(ctx, tx, q.ID); err != nil {
			return err
		}
		return s.EnqueueJobs(ctx, tx, out)
	})
	var pg *pgconn.PgError
	if errors.As(err, &pg) && pg.Code == pgerrcode.UniqueViolation {
		return replay.Replay{}, replay.ErrExists
	}
	err = s.unapproved(ctx, q.ID, string(q.Mode), err)
	if err != nil {
		return replay.Replay{}, message.Wrap(message.Queueing(q.ID), err)
	}
	return out, nil
}

// sameReplay handles a request whose id is taken: for an identical request it returns the existing replay.
func (s *Store) sameReplay(ctx context.Context, q replay.Request, r replay.Replay) (replay.Replay, error) {
	old, err := s.Replay(ctx, q.ID)
	if err != nil {
		return replay.Replay{}, err
	}
	var rewrites bool // an apply has the value of its simulation
	err = s.pool.QueryRow(ctx, `select reescreve and simulacao_id is null from reprocessamento where id = $1`, q.ID).
		Scan(&rewrites)
	if err != nil {
		return replay.Replay{}, err
	}
	q.Scope = query.InUTC(q.Scope)
	q.Partitions = cmp.Or(q.Partitions, replay.DefaultPartitions)
	a, _ := json.Marshal(replay.Request{
		ID: old.ID, Handler: old.Handler, Mode: old.Mode, Scope: query.InUTC(old.Scope), Partitions: old.Partitions,
		Limits: old.Limits, Priority: old.Priority, Rewrite: rewrites,
	})
	b, _ := json.Marshal(q)
	leavesOutOthers := r.Simulation != "" &&
		(!slices.Equal(old.LeftOut, r.LeftOut) || !slices.Equal(suppressedKinds(old.Rules), suppressedKinds(r.Rules)))
	if string(a) != string(b) || leavesOutOthers {
		return replay.Replay{}, message.Wrap(message.Queueing(q.ID),
			message.Refuse(message.IDTaken(message.Word(old.State)), replay.ErrExists))
	}
	return old, nil
}
