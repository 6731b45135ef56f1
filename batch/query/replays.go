package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

const endedSinceSQL = SelectReplaysSQL + `
	where terminado_em >= $1 or estado in ('enfileirado', 'executando') order by criado_em, id`

// EndedSince lists the replays that ended since an instant, and the unfinished ones.
func EndedSince(ctx context.Context, q db.Querier, since time.Time) ([]record.Replay, error) {
	return SelectReplays(ctx, q, endedSinceSQL, since)
}

const finishedAppliesSQL = `
	select ` + replayColumns + ` from reprocessamento
	where modo = 'aplicar' and estado in ('concluido', 'parcial') order by criado_em`

// FinishedApplies lists the finished applies, oldest first.
func (s *Reader) FinishedApplies(ctx context.Context) ([]record.Replay, error) {
	list, err := db.Collect(ctx, s.pool, scanReplay, finishedAppliesSQL)
	if err != nil {
		return nil, fmt.Errorf("finished applies: %w", err)
	}
	return list, nil
}

// replayColumns are the columns of a [replayRow].
const replayColumns = laterColumns + storedColumns

// laterColumns are missing from [SelectReplaysSQL], because its text is released. They matter only for an apply.
const laterColumns = repairedColumn + `
	linhas_por_segundo as rows_per_second, atraso_maximo as max_replica_lag, revertendo as reverting,
	pedidos_excluidos as left_out, chamadas_por_segundo as calls_per_second,`

const storedColumns = `
	id, manipulador as handler, modo as mode, estado as state, janela_de as window_from, janela_ate as window_to,
	coalesce(fuso, '') as zone, posicao_de as first_pos, posicao_ate as last_pos, tipos as types, pedidos as orders,
	eventos as events, particoes as partitions, coalesce(em_etapas, modo = 'aplicar') as staged,
		politica as rules, limites as limits, prioridade as priority,
	coalesce(simulacao_id, '') as simulation, pedido_por as requested_by, coalesce(aprovado_por, '') as approved_by,
	case when condutor_ate > clock_timestamp() then coalesce(condutor, '') else '' end as holder,
		condutor_desde as holder_since,
	coalesce(espera, '') as waits, espera_msg as waits_code, coalesce(erro, '') as failed, erro_msg as failed_code,
	resumo as summary, resumo_msg as missing_code, coalesce(versao_codigo, '') as code_version, geracao as generation,
	criado_em as created_at, planejado_em as planned_at, iniciado_em as started_at, terminado_em as finished_at,
	atualizado_em as updated_at, revertido_em as reverted_at, coalesce(revertido_por, '') as reverted_by,
	coalesce(revertidos, 0) as reverted, significado as meaning, experimento as experiment,` + verdictColumn

// SelectReplaysSQL is the start of a statement for [SelectReplays].
const SelectReplaysSQL = `select ` + storedColumns + ` from reprocessamento`

// SelectReplays reads the replays that a statement selects.
func SelectReplays(ctx context.Context, q db.Querier, sql string, args ...any) ([]record.Replay, error) {
	list, err := db.Collect(ctx, q, scanReplay, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("replays: %w", err)
	}
	var applies []string
	verdicts := make([]*record.Verdict, len(list))
	for i := range list {
		verdicts[i] = list[i].Verdict
		if list[i].Mode == record.Apply {
			applies = append(applies, list[i].ID)
		}
	}
	if err := completeVerdicts(ctx, q, verdicts); err != nil || len(applies) == 0 {
		return list, err
	}
	rows, err := db.Collect(ctx, q, pgx.RowToStructByNameLax[replayRow], laterColumnsSQL, applies)
	if err != nil {
		return nil, fmt.Errorf("replays: %w", err)
	}
	later := make(map[string]record.Replay, len(rows))
	for _, row := range rows {
		later[row.ID] = row.replay()
	}
	for i := range list {
		r := later[list[i].ID]
		list[i].Repaired, list[i].Throttle, list[i].Reverting = r.Repaired, r.Throttle, r.Reverting
		list[i].LeftOut = r.LeftOut
	}
	return list, nil
}

const laterColumnsSQL = `select ` + laterColumns + ` id from reprocessamento where id = any($1)`

// replayRow is a row of reprocessamento.
type replayRow struct {
	ID                      string
	Handler                 string
	Mode                    record.Mode
	State                   record.State
	WindowFrom, WindowTo    *time.Time
	Zone                    string
	FirstPos, LastPos       *int64
	Types, Orders, LeftOut  []string
	Events                  *int64
	Partitions              int
	Staged                  bool
	Rules                   map[string]record.Rule
	Limits                  record.Limits
	Priority                int
	Simulation              string
	RequestedBy, ApprovedBy string
	Holder                  string
	HolderSince             *time.Time
	Waits, Failed           string // the English text beside each code
	WaitsCode, FailedCode   []byte
	Summary                 *record.Summary
	MissingCode             []byte // of the summary's missing reasons
	CodeVersion             string
	Generation              int
	CreatedAt               time.Time
	PlannedAt, StartedAt    *time.Time
	FinishedAt, UpdatedAt   *time.Time
	RevertedAt              *time.Time
	RevertedBy              string
	Reverted                int64
	Reverting, Repaired     bool
	RowsPerSecond           int64
	CallsPerSecond          int64
	MaxReplicaLag           time.Duration
	Meaning                 record.Meaning
	Experiment              []byte
	Verdict                 *record.Verdict
}

func (w replayRow) replay() record.Replay {
	if w.Summary != nil {
		w.Summary.Missing = readMissing(w.Summary.Missing, w.MissingCode)
	}
	return record.Replay{
		ID: w.ID, Handler: w.Handler, Mode: w.Mode, State: w.State,
		Scope: record.Scope{
			From: w.WindowFrom, To: w.WindowTo, Zone: w.Zone, FirstPos: w.FirstPos, LastPos: w.LastPos, Types: w.Types,
			Orders: w.Orders,
		},
		Rules: w.Rules, Limits: w.Limits, Partitions: w.Partitions, Staged: w.Staged, Priority: w.Priority,
		Events: w.Events, Simulation: w.Simulation, LeftOut: w.LeftOut,
		RequestedBy: w.RequestedBy, ApprovedBy: w.ApprovedBy, Holder: w.Holder, HolderSince: w.HolderSince,
		Waiting: message.Read(w.Waits, w.WaitsCode), Error: message.Read(w.Failed, w.FailedCode), Summary: w.Summary,
		CodeVersion: w.CodeVersion, Generation: w.Generation, CreatedAt: w.CreatedAt, PlannedAt: w.PlannedAt,
		StartedAt:  w.StartedAt,
		RevertedAt: w.RevertedAt, RevertedBy: w.RevertedBy, Reverted: w.Reverted,
		FinishedAt: w.FinishedAt, UpdatedAt: w.UpdatedAt, Meaning: w.Meaning, Experiment: w.Experiment,
		Verdict: w.Verdict, Repaired: w.Repaired, Reverting: w.Reverting,
		Throttle: record.Throttle{
			RowsPerSecond: w.RowsPerSecond, MaxReplicaLag: w.MaxReplicaLag, CallsPerSecond: w.CallsPerSecond,
		},
	}
}

func scanReplay(row pgx.CollectableRow) (record.Replay, error) {
	w, err := pgx.RowToStructByNameLax[replayRow](row)
	return w.replay(), err
}

// Replay reads one replay.
func (s *Reader) Replay(ctx context.Context, id string) (record.Replay, error) {
	return ReadReplay(ctx, s.pool, id)
}

// ReadReplay reads one replay, or returns [record.ErrNotFound].
func ReadReplay(ctx context.Context, q db.Querier, id string) (record.Replay, error) {
	rows, err := q.Query(ctx, `select `+replayColumns+` from reprocessamento where id = $1`, id)
	if err != nil {
		return record.Replay{}, fmt.Errorf("replay %s: %w", id, err)
	}
	r, err := pgx.CollectExactlyOneRow(rows, scanReplay)
	if errors.Is(err, pgx.ErrNoRows) {
		return r, fmt.Errorf("replay %s: %w", id, record.ErrNotFound)
	}
	if err != nil {
		return r, fmt.Errorf("replay %s: %w", id, err)
	}
	return r, completeVerdicts(ctx, q, []*record.Verdict{r.Verdict})
}

// Replays is a filter for replays; the zero value selects the newest.
type Replays struct {
	// Text is part of the id, the handler, the state, the mode, or the name of the requester or approver, ignoring
	// case. "" matches all; a "!" before it selects what does not match.
	Text string
	// States and Modes match in addition, e.g. because their translated names contain Text.
	States []record.State
	Modes  []record.Mode

	Before time.Time // zero: start with the newest
	Limit  int       // 0: 50
	// FoldsRepairs leaves only the newest of the inner replays of each repair file.
	FoldsRepairs bool
	// FoldsSeries leaves only the newest replay of each night and deploy, with the others in [record.Replay.Series].
	// What is folded has the text if one of its replays has.
	FoldsSeries bool
}

func (q Replays) matchingArgs(examined int) pgx.StrictNamedArgs {
	states, modes := make([]string, len(q.States)), make([]string, len(q.Modes))
	for i, s := range q.States {
		states[i] = string(s)
	}
	for i, m := range q.Modes {
		modes[i] = string(m)
	}
	if q.Before.IsZero() {
		q.Before = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	return pgx.StrictNamedArgs{
		"text": strings.ToLower(q.Text), "states": states, "modes": modes, "before": q.Before, "examined": examined,
	}
}

const (
	replayHasTextSQL = `(
		position(ltrim(@text, '!') in lower(concat_ws(E'\n', id, manipulador, estado, modo, pedido_por, aprovado_por))) > 0
		or estado = any(@states::text[]) or modo = any(@modes::text[]))`
	replayMatchesSQL = `(@text in ('', '!') or ` + replayHasTextSQL + ` <> starts_with(@text, '!'))`
	// examinedReplaysSQL bounds the search for rare matches.
	examinedReplaysSQL = `(
		select * from reprocessamento where criado_em < @before order by criado_em desc, id limit @examined) examined`
	replaysSQL = `select ` + replayColumns + ` from ` + examinedReplaysSQL + `
		where ` + replayMatchesSQL + ` order by criado_em desc, id limit @most`
)

// Replays lists replays, newest first. It examines at most CountLimit replays.
func (s *Reader) Replays(ctx context.Context, q Replays) ([]record.Replay, error) {
	q.Limit = cmp.Or(q.Limit, 50)
	if q.folds() {
		return s.foldedReplays(ctx, q)
	}
	args := q.matchingArgs(CountLimit)
	args["most"] = q.Limit
	list, err := db.Collect(ctx, s.pool, scanReplay, replaysSQL, args)
	if err != nil {
		return nil, fmt.Errorf("list replays: %w", err)
	}
	return list, completeConclusions(ctx, s.pool, list)
}
