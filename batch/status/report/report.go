// Package report describes a replay, or a night, for people who did not watch it: as text, as JSON, and as one
// self-contained HTML file. All three have the same content.
//
// A [Courier] delivers reports to a folder, by mail, to a chat or to another webhook.
package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/store"
)

// Report describes one replay or a night.
type Report struct {
	At       time.Time        // the database's clock
	Replay   *Replay          `json:",omitempty"`
	Night    *Night           `json:",omitempty"`
	Language message.Language `json:"-"`
	Zone     *time.Location   `json:"-"` // in which times are written
	Handlers *record.Handlers `json:"-"` // They give the word for a key; without them it is "order".
}

// Replay is a replay with the first rows of each of its lists.
type Replay struct {
	record.Replay
	Completion record.Completion
	Account    record.Counters
	Progress   []record.Sample
	Verdicts   []record.Verdict `json:",omitempty"` // the last 30 of its schedule
	Diff       record.DiffTotals
	Changes    []record.DiffRow    // the largest changes
	Mismatched []record.Divergence // effects that were sent with another value
	Failures   []record.Failure
	Decisions  []Decision // about its effects, newest first
	Undecided  query.Undecided
	Timeline   change.Timeline `json:",omitzero"`  // of a simulation
	Change     *change.Change  `json:",omitempty"` // whose open finding it would repair
}

// Decision is a person's decision about an effect.
type Decision struct {
	At             time.Time
	Effect         string
	Verdict        message.Word
	Reviewer, Note string
}

// Night lists what ended in a period, and what is open now.
type Night struct {
	Until    time.Time
	Status   status.Status
	Replays  []record.Replay  // ended in the period, by start
	Verdicts []record.Verdict `json:",omitempty"` // the last 30 of each schedule
}

// rows is the length of each list, short enough for a telephone.
const rows = 10

// OfReplay reports on one replay, running or ended.
func OfReplay(ctx context.Context, pool *pgxpool.Pool, st *store.Store, id string) (Report, error) {
	p, err := st.Progress(ctx, id)
	if err != nil {
		return Report{}, err
	}
	r := &Replay{Replay: p.Replay, Completion: record.CompletionOf(p.Replay, &p), Account: p.Total}
	if r.Summary != nil {
		r.Account = r.Summary.Counters
	}
	if r.Progress, err = query.Samples(ctx, pool, id, 0); err != nil {
		return Report{}, err
	}
	if r.Diff, err = st.DiffTotals(ctx, id); err != nil {
		return Report{}, err
	}
	if r.Changes, err = largest(ctx, st, id); err != nil {
		return Report{}, err
	}
	if r.Mismatched, err = st.Divergences(ctx, id, "", rows); err != nil {
		return Report{}, err
	}
	if r.Failures, err = st.Failures(ctx, id, nil, rows); err != nil {
		return Report{}, err
	}
	if r.Undecided, err = st.Undecided(ctx, id); err != nil {
		return Report{}, err
	}
	r.Timeline, err = st.Timeline(ctx, r.Replay)
	if err != nil {
		return Report{}, err
	}
	if c, err := st.Change(ctx, r.Handler); err == nil && c.Simulation == id && c.NeedsPerson() {
		r.Change = &c
	} else if err != nil && !errors.Is(err, record.ErrNotFound) {
		return Report{}, err
	}
	if r.Decisions, err = decisions(ctx, pool, r.Replay); err != nil || r.Verdict == nil {
		return Report{At: p.At, Replay: r}, err
	}
	verdicts, err := query.ReadVerdicts(ctx, pool, query.Nights, &r.Verdict.JudgedAt)
	r.Verdicts = slices.DeleteFunc(verdicts, func(v record.Verdict) bool { return v.Schedule != r.Verdict.Schedule })
	return Report{At: p.At, Replay: r}, err
}

// largest returns the changed and new orders with the largest absolute change.
func largest(ctx context.Context, st *store.Store, id string) ([]record.DiffRow, error) {
	query := record.DiffQuery{Execution: id, Sort: record.ByChange, Descending: true, Limit: rows}
	query.ChangedOnly = true
	all, err := st.Diff(ctx, query)
	if err != nil {
		return nil, err
	}
	query.ChangedOnly, query.NewOnly = false, true
	fresh, err := st.Diff(ctx, query)
	if err != nil {
		return nil, err
	}
	all = append(all, fresh...)
	size := func(r record.DiffRow) *big.Int {
		n, _ := new(big.Int).SetString(r.Delta(), 10)
		return n.Abs(n)
	}
	slices.SortFunc(
		all,
		func(a, b record.DiffRow) int { return cmp.Or(size(b).Cmp(size(a)), cmp.Compare(a.OrderID, b.OrderID)) },
	)
	return all[:min(len(all), rows)], nil
}

// Searches the end of the chain, over a limited number of records.
const decisionsSQL = `
	select r.criado_em as at, r.chave as effect, r.decisao as verdict, r.revisor as reviewer, r.nota as note
	from (select * from efeito_revisao order by id desc limit 10000) r
	where r.criado_em >= $2 and r.decisao in ('confirmar', 'reenviar', 'descartar', 'desfazer')
	  and exists (select from efeito_aplicado e where e.chave = r.chave and e.execucao_id = $1)
	order by r.id desc limit $3`

func decisions(ctx context.Context, pool *pgxpool.Pool, r record.Replay) ([]Decision, error) {
	list, err := db.Collect(ctx, pool, pgx.RowToStructByName[Decision], decisionsSQL, r.ID, r.CreatedAt, rows)
	if err != nil {
		return nil, fmt.Errorf("decisions about effects of %s: %w", r.ID, err)
	}
	return list, nil
}

const endedSQL = query.SelectReplaysSQL +
	` where terminado_em >= $1 and terminado_em < $2 order by terminado_em desc limit 1000`

// OfStatus reports on a period, and on open tasks for a person. Without q.Since, the period is the last 24 hours.
func OfStatus(ctx context.Context, pool *pgxpool.Pool, q status.Query, until time.Time) (Report, error) {
	s, err := status.Read(ctx, pool, q)
	if err != nil {
		return Report{}, err
	}
	if until.IsZero() || until.After(s.At) {
		until = s.At
	}
	n := &Night{Until: until, Status: s}
	if n.Replays, err = query.SelectReplays(ctx, pool, endedSQL, s.Since, until); err != nil {
		return Report{}, err
	}
	slices.SortFunc(n.Replays, func(a, b record.Replay) int { return began(a).Compare(began(b)) })
	n.Verdicts, err = query.ReadVerdicts(ctx, pool, query.Nights, &until)
	return Report{At: s.At, Night: n}, err
}

// began returns the start of a replay, or the time of its request if it never started.
func began(r record.Replay) time.Time {
	if r.StartedAt != nil {
		return *r.StartedAt
	}
	return r.CreatedAt
}

// Name returns the base name of the report's files.
func (r Report) Name() string {
	if r.Replay != nil {
		return r.Replay.ID
	}
	return "night-" + r.Night.Until.In(r.zone()).Format("2006-01-02")
}

func (r Report) zone() *time.Location {
	if r.Zone == nil {
		return time.UTC
	}
	return r.Zone
}

// Well reports whether nothing needs a person.
func (r Report) Well() bool {
	if r.Replay != nil {
		return r.Replay.FinishedAt != nil && len(r.Replay.needs()) == 0
	}
	return r.Night.Status.Well()
}

// needs returns what the status says about the replay now.
func (r *Replay) needs() []status.Finding {
	if r.Change != nil {
		return []status.Finding{status.OfChange(*r.Change)}
	}
	return status.OfReplay(r.Replay, r.Undecided)
}
