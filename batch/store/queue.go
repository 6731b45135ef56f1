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
// different request or configuration with an existing id fails with [replay.ErrExists].
func (s *Store) Queue(ctx context.Context, q replay.Request) (replay.Replay, error) {
	return s.Try(ctx, q, nil)
}

// Try queues a simulation with this store's configuration for runners that have another one. experiment is that
// configuration; nil is [Store.Queue].
func (s *Store) Try(ctx context.Context, request replay.Request, experiment json.RawMessage) (replay.Replay, error) {
	request, err := s.completeRequest(request)
	if err != nil {
		return replay.Replay{}, err
	}
	if _, err := s.Table(ctx, s.handlers[request.Handler]); err != nil {
		return replay.Replay{}, err
	}
	// No host would ever have the settings of a handler whose version is not known.
	if h, ok := s.handlers[request.Handler].(interface{ CheckIdentity() error }); ok {
		if err := h.CheckIdentity(); err != nil {
			return replay.Replay{}, message.Wrap(message.Queueing(request.ID), err)
		}
	}
	meaning := s.meanings[request.Handler]
	run, err := s.insertReplay(ctx, s.pool, request,
		replay.Replay{Rules: s.rules, Meaning: meaning, Experiment: experiment})
	// Only a replay that was there already can have another meaning.
	if moved := run.Meaning.Differences(meaning); err == nil && len(moved) > 0 {
		return replay.Replay{}, message.Wrap(message.Queueing(request.ID),
			message.Refuse(message.QueuedOtherwise(query.OtherValues(moved)), replay.ErrExists))
	}
	return run, err
}

// completeRequest fills in the defaults of a request and refuses invalid ones. It leaves an open number of partitions
// open, because the plan may then choose one.
func (s *Store) completeRequest(request replay.Request) (replay.Request, error) {
	if request.Mode == "" {
		request.Mode = replay.Simulate
	}
	if request.Priority == 0 {
		request.Priority = 2
	}
	if request.Handler == "" {
		name, err := s.handlers.For(request.Scope.Types)
		if err != nil {
			return request, message.Refuse(message.RequestWrong([]message.Message{message.Of(err)}), replay.ErrUsage)
		}
		request.Handler = name
	}
	handler, err := s.handlers.Get(request.Handler)
	if err != nil {
		return request, message.Refuse(message.RequestWrong([]message.Message{message.Of(err)}), replay.ErrUsage)
	}
	// The request uses a later name of a renamed handler, and the replay is stored under the first.
	if s.handlers[request.Handler] == nil {
		request.Handler = handler.Name()
	}
	if request.ID == "" {
		request.ID = defaultID(request)
	}
	if last := int64(replay.MaxPosition); request.Scope.LastPos != nil && *request.Scope.LastPos > last {
		request.Scope.LastPos = &last
	}
	if wrong := requestFaults(request); len(wrong) > 0 {
		return request, message.Refuse(message.RequestWrong(wrong), replay.ErrUsage)
	}
	return request, nil
}

// requestFaults lists the errors of a request.
func requestFaults(request replay.Request) (wrong []message.Message) {
	say := func(bad bool, m message.Message) {
		if bad {
			wrong = append(wrong, m)
		}
	}
	scope := request.Scope
	say(!idPattern.MatchString(request.ID), message.BadID(request.ID))
	say(request.ID == ledger.Live, message.LiveID(request.ID))
	say(request.Mode != replay.Simulate && request.Mode != replay.Apply, message.BadMode(string(request.Mode)))
	say(request.Partitions < 0 || request.Partitions > 4096, message.BadPartitions(request.Partitions))
	say(request.Priority < 1 || request.Priority > 4, message.BadPriority(request.Priority))
	say(request.Limits.Effects < 0, message.BadLimit(request.Limits.Effects))
	hasRange := scope.From != nil || scope.To != nil || scope.FirstPos != nil || scope.LastPos != nil
	say(!hasRange && len(scope.Orders) == 0, message.NoScope())
	say((scope.From == nil) != (scope.To == nil), message.HalfWindow())
	say((scope.FirstPos == nil) != (scope.LastPos == nil), message.HalfPositions())
	if scope.From != nil && scope.To != nil {
		say(!scope.From.Before(*scope.To), message.EmptyWindow(*scope.From, *scope.To))
	}
	if scope.FirstPos != nil && scope.LastPos != nil {
		say(*scope.FirstPos > *scope.LastPos, message.NoPositions(*scope.FirstPos, *scope.LastPos))
	}
	return wrong
}

// defaultID generates an id from mode and scope, e.g. "simular-2026-10-14-153012".
func defaultID(request replay.Request) string {
	what := string(request.Mode)
	switch {
	case request.Scope.From != nil:
		loc := time.UTC
		if l, err := time.LoadLocation(request.Scope.Zone); err == nil {
			loc = l
		}
		what += "-" + request.Scope.From.In(loc).Format("2006-01-02")
	case request.Scope.FirstPos != nil:
		what += fmt.Sprintf("-%d-%d", *request.Scope.FirstPos, *cmp.Or(request.Scope.LastPos, new(int64)))
	case len(request.Scope.Orders) > 0:
		// A key may be personal data, or have characters that an id may not.
		what += fmt.Sprintf("-%08x", crc32.ChecksumIEEE(fmt.Append(nil, request.Scope.Orders)))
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

// insertReplay stores a replay. If an identical request was stored before, it returns that replay, so that a command
// can safely be repeated.
func (s *Store) insertReplay(ctx context.Context, on db.Beginner, request replay.Request, settings replay.Replay) (
	replay.Replay, error,
) {
	out, err := s.insertNew(ctx, on, request, settings)
	if errors.Is(err, replay.ErrExists) {
		return s.sameReplay(ctx, request, settings)
	}
	return out, err
}

// insertNew stores a replay, or fails with [replay.ErrExists] if its id is taken.
func (s *Store) insertNew(ctx context.Context, on db.Beginner, request replay.Request,
	settings replay.Replay) (replay.Replay,
	error,
) {
	if settings.Rules == nil {
		settings.Rules = map[string]replay.Rule{}
	}
	var meaning, experiment any
	if settings.Meaning != nil {
		meaning = db.JSON(settings.Meaning)
	}
	if settings.Experiment != nil {
		experiment = db.JSON(settings.Experiment)
	}
	var throttle replay.Throttle
	if request.Mode == replay.Apply {
		throttle = cmp.Or(settings.Throttle, s.throttle)
	}
	scope := request.Scope
	var queued replay.Replay
	err := pgx.BeginFunc(ctx, on, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, nameOriginSQL, s.origin); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, insertReplaySQL, pgx.NamedArgs{
			"id": request.ID, "handler": request.Handler, "mode": request.Mode, "from": scope.From, "to": scope.To,
			"zone":  scope.Zone,
			"first": scope.FirstPos, "last": scope.LastPos,
			"types": append([]string{}, scope.Types...), "orders": append([]string{}, scope.Orders...),
			"rules":      db.JSON(settings.Rules),
			"partitions": cmp.Or(request.Partitions, replay.DefaultPartitions), "adjustable": request.Partitions == 0,
			"limits":   db.JSON(request.Limits),
			"priority": request.Priority, "simulation": settings.Simulation, "requested_by": settings.RequestedBy,
			"approved_by": settings.ApprovedBy, "version": s.version,
			"meaning": meaning, "experiment": experiment, "rewrite": request.Rewrite,
			"rows_per_second": throttle.RowsPerSecond, "max_lag": lagInMicroseconds(throttle.MaxReplicaLag),
			"suppressed": suppressedKinds(settings.Rules), "left_out": settings.LeftOut,
		})
		if err != nil {
			return err
		}
		// The database approves just what was simulated. Other limits are recorded as a second decision.
		if settings.Simulation != "" {
			if _, err := tx.Exec(ctx, setLimitsSQL, request.ID, db.JSON(request.Limits)); err != nil {
				return err
			}
		}
		queued, err = query.ReadReplay(ctx, tx, request.ID)
		if err != nil {
			return err
		}
		return s.EnqueueJobs(ctx, tx, queued)
	})
	var refusal *pgconn.PgError
	if errors.As(err, &refusal) && refusal.Code == pgerrcode.UniqueViolation {
		return replay.Replay{}, replay.ErrExists
	}
	err = s.recordIfUnapproved(ctx, request.ID, string(request.Mode), err)
	if err != nil {
		return replay.Replay{}, message.Wrap(message.Queueing(request.ID), err)
	}
	return queued, nil
}

// sameReplay handles a request whose id is taken: for an identical request it returns the existing replay.
func (s *Store) sameReplay(ctx context.Context, request replay.Request, settings replay.Replay) (replay.Replay, error) {
	old, err := s.Replay(ctx, request.ID)
	if err != nil {
		return replay.Replay{}, err
	}
	// An approved apply takes this value from its simulation, and not from its request.
	var rewrites bool
	err = s.pool.QueryRow(ctx, `select reescreve and simulacao_id is null from reprocessamento where id = $1`,
		request.ID).
		Scan(&rewrites)
	if err != nil {
		return replay.Replay{}, err
	}
	request.Scope = query.InUTC(request.Scope)
	request.Partitions = cmp.Or(request.Partitions, replay.DefaultPartitions)
	stored, _ := json.Marshal(replay.Request{
		ID: old.ID, Handler: old.Handler, Mode: old.Mode, Scope: query.InUTC(old.Scope), Partitions: old.Partitions,
		Limits: old.Limits, Priority: old.Priority, Rewrite: rewrites,
	})
	requested, _ := json.Marshal(request)
	leavesOutOthers := settings.Simulation != "" &&
		(!slices.Equal(old.LeftOut, settings.LeftOut) ||
			!slices.Equal(suppressedKinds(old.Rules), suppressedKinds(settings.Rules)))
	if string(stored) != string(requested) || leavesOutOthers {
		return replay.Replay{}, message.Wrap(message.Queueing(request.ID),
			message.Refuse(message.IDTaken(message.Word(old.State)), replay.ErrExists))
	}
	return old, nil
}
