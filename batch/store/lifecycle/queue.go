package lifecycle

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/replayid"
	"reprise.dev/reprise/batch/store/internal/base"
)

// Try stores a replay and its first job in one transaction. Queueing the same request twice gives one replay. A
// different request or configuration with an existing id fails with [record.ErrExists].
//
// experiment is usually nil. Otherwise it is this store's configuration, for runners that have another one.
func (s Keeper) Try(ctx context.Context, request record.Request, experiment json.RawMessage) (record.Replay, error) {
	request, err := s.CompleteRequest(request)
	if err != nil {
		return record.Replay{}, err
	}
	if _, err := s.Table(ctx, s.Handlers[request.Handler]); err != nil {
		return record.Replay{}, err
	}
	// No host would ever have the settings of a handler whose version is not known.
	if h, ok := s.Handlers[request.Handler].(interface{ CheckIdentity() error }); ok {
		if err := h.CheckIdentity(); err != nil {
			return record.Replay{}, message.Wrap(message.Queueing(request.ID), err)
		}
	}
	meaning := s.Meanings[request.Handler]
	run, err := s.InsertReplay(ctx, s.Pool, request,
		record.Replay{Rules: s.Rules, Meaning: meaning, Experiment: experiment})
	// Only a replay that was there already can have another meaning.
	if moved := run.Meaning.Differences(meaning); err == nil && len(moved) > 0 {
		return record.Replay{}, message.Wrap(message.Queueing(request.ID),
			message.Refuse(message.QueuedOtherwise(query.OtherValues(moved)), record.ErrExists))
	}
	return run, err
}

// insertReplaySQL gives an apply the policy of its simulation as it is stored. Encoded again by a program whose rules
// have other fields, it would have another digest, and the database would refuse the approval.
const insertReplaySQL = `
	insert into reprocessamento (id, manipulador, modo, janela_de, janela_ate, fuso, posicao_de, posicao_ate, tipos,
		pedidos, particoes, politica, limites, prioridade, simulacao_id, pedido_por, aprovado_por, aprovado_em,
		versao_codigo, significado, experimento, reescreve, linhas_por_segundo, atraso_maximo, pedidos_excluidos,
		particoes_ajustaveis)
	values (@id, @handler, @mode, @from, @to, nullif(@zone, ''), @first, @last, @types, @orders,
		@partitions, coalesce((select reprocessamento_suprime(politica, @suppressed) from reprocessamento
			where id = @simulation), @rules::jsonb),
		coalesce((select limites from reprocessamento where id = @simulation), @limits::jsonb),
		@priority, nullif(@simulation, ''), coalesce(nullif(@requested_by, ''), session_user),
		nullif(@approved_by, ''), case when @approved_by <> '' then clock_timestamp() end, @version, @meaning::jsonb, @experiment::jsonb,
		@rewrite, @rows_per_second, @max_lag::bigint * interval '1 microsecond', nullif(@left_out::text[], '{}'),
		coalesce((select particoes_ajustaveis from reprocessamento where id = @simulation), @adjustable))`

// InsertReplay stores a replay. If an identical request was stored before, it returns that replay, so that a command
// can safely be repeated.
func (s Keeper) InsertReplay(ctx context.Context, on db.Beginner, request record.Request, settings record.Replay) (
	record.Replay, error,
) {
	out, err := s.InsertNew(ctx, on, request, settings)
	if errors.Is(err, record.ErrExists) {
		return s.sameReplay(ctx, request, settings)
	}
	return out, err
}

// InsertNew stores a replay, or fails with [record.ErrExists] if its id is taken. settings has what a request does not
// say, such as the rules and the approval.
func (s Keeper) InsertNew(ctx context.Context, on db.Beginner, request record.Request,
	settings record.Replay,
) (record.Replay, error) {
	if settings.Rules == nil {
		settings.Rules = map[string]record.Rule{}
	}
	var meaning, experiment any
	if settings.Meaning != nil {
		meaning = db.JSON(settings.Meaning)
	}
	if settings.Experiment != nil {
		experiment = db.JSON(settings.Experiment)
	}
	var throttle record.Throttle
	if request.Mode == record.Apply {
		throttle = cmp.Or(settings.Throttle, s.DefaultThrottle)
	}
	scope := request.Scope
	var queued record.Replay
	err := pgx.BeginFunc(ctx, on, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, base.NameOriginSQL, s.Origin); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, insertReplaySQL, pgx.StrictNamedArgs{
			"id": request.ID, "handler": request.Handler, "mode": request.Mode, "from": scope.From, "to": scope.To,
			"zone":  scope.Zone,
			"first": scope.FirstPos, "last": scope.LastPos,
			"types": append([]string{}, scope.Types...), "orders": append([]string{}, scope.Orders...),
			"rules":      db.JSON(settings.Rules),
			"partitions": cmp.Or(request.Partitions, record.DefaultPartitions), "adjustable": request.Partitions == 0,
			"limits":   db.JSON(request.Limits),
			"priority": request.Priority, "simulation": settings.Simulation, "requested_by": settings.RequestedBy,
			"approved_by": settings.ApprovedBy, "version": s.CodeVersion,
			"meaning": meaning, "experiment": experiment, "rewrite": request.Rewrite,
			"rows_per_second": throttle.RowsPerSecond, "max_lag": lagInMicroseconds(throttle.MaxReplicaLag),
			"suppressed": base.SuppressedKinds(settings.Rules), "left_out": settings.LeftOut,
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
		return record.Replay{}, record.ErrExists
	}
	err = s.RecordIfUnapproved(ctx, request.ID, string(request.Mode), err)
	if err != nil {
		return record.Replay{}, message.Wrap(message.Queueing(request.ID), err)
	}
	return queued, nil
}

// sameReplay handles a request whose id is taken: for an identical request it returns the existing replay.
func (s Keeper) sameReplay(ctx context.Context, request record.Request, settings record.Replay) (
	record.Replay, error,
) {
	old, err := s.Replay(ctx, request.ID)
	if err != nil {
		return record.Replay{}, err
	}
	// An approved apply takes this value from its simulation, and not from its request.
	var rewrites bool
	err = s.Pool.QueryRow(ctx, `select reescreve and simulacao_id is null from reprocessamento where id = $1`,
		request.ID).
		Scan(&rewrites)
	if err != nil {
		return record.Replay{}, err
	}
	request.Scope = query.InUTC(request.Scope)
	request.Partitions = cmp.Or(request.Partitions, record.DefaultPartitions)
	stored, _ := json.Marshal(record.Request{
		ID: old.ID, Handler: old.Handler, Mode: old.Mode, Scope: query.InUTC(old.Scope), Partitions: old.Partitions,
		Limits: old.Limits, Priority: old.Priority, Rewrite: rewrites,
	})
	requested, _ := json.Marshal(request)
	leavesOutOthers := settings.Simulation != "" &&
		(!slices.Equal(old.LeftOut, settings.LeftOut) ||
			!slices.Equal(base.SuppressedKinds(old.Rules), base.SuppressedKinds(settings.Rules)))
	if string(stored) != string(requested) || leavesOutOthers {
		return record.Replay{}, message.Wrap(message.Queueing(request.ID),
			message.Refuse(message.IDTaken(message.Word(old.State)), record.ErrExists))
	}
	return old, nil
}

// QueueIn queues a simulation in the caller's transaction, under an id that is free.
func (s Keeper) QueueIn(ctx context.Context, tx pgx.Tx, request record.Request) (_ record.Replay, err error) {
	request.ID, err = replayid.Free(ctx, tx, request.ID)
	if err != nil {
		return record.Replay{}, err
	}
	request, err = s.CompleteRequest(request)
	if err != nil {
		return record.Replay{}, err
	}
	return s.InsertNew(ctx, tx, request, record.Replay{Rules: s.Rules, Meaning: s.Meanings[request.Handler]})
}

// Queue stores a replay and its first job in one transaction. Queueing the same request twice gives one replay; a
// different request or configuration with an existing id fails with [record.ErrExists].
func (s Keeper) Queue(ctx context.Context, q record.Request) (record.Replay, error) {
	return s.Try(ctx, q, nil)
}
