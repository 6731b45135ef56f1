package provider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
)

// database is the transport of a statement. It sends nothing by itself, because the statement must share the ledger's
// transaction: see [Provider.Commit].
type database struct {
	transactors sync.Map // by [transactorKey]
	// rows has the number of rows that the statement has touched for each effect, until its commit has ended.
	rows  sync.Map
	width statementWidth
}

type transactorKey struct {
	ledger  *ledger.Ledger
	options ledger.TransactorOptions
}

func (*database) close() {}

func (*database) send(context.Context, ledger.Attempt, request) (json.RawMessage, error) {
	return nil, &ledger.NotSentError{Err: errors.New("a statement needs Commit, not Call"), Wait: true}
}

// lacks returns why the statement has no value for an effect; nil if it has all.
func (s *shaper) lacks(a ledger.Attempt) error {
	err := s.statement.Lacks(a)
	if absent, ok := errors.AsType[*jq.AbsentError](err); ok {
		var given map[string]any
		_ = json.Unmarshal(a.Context, &given) // without a context nothing is given
		return message.Refuse(s.whyAbsent(absent.Name, given), err)
	}
	return err
}

// Commits reports whether the provider is a statement, whose effects take [Provider.Commit] in place of a call.
func (p *Provider) Commits() bool { return p.shaper.way == byStatement }

// StatementText returns the provider's statement, or "" if it has none.
func (p *Provider) StatementText() string { return p.Statement }

// Commit runs the statement for an effect in the transaction that records it. The pool is that of the ledger. body
// replaces the effect's content as the source of the parameters, unless it is nil. The results are those of
// [ledger.Ledger.Do].
func (p *Provider) Commit(ctx context.Context, l *ledger.Ledger, pool *pgxpool.Pool, e ledger.Effect,
	body json.RawMessage,
) (ledger.Outcome, error) {
	own, ok := p.transport.(*database)
	if !ok {
		return ledger.Outcome{}, fmt.Errorf("provider %s has no statement: %w", p.Name, errors.ErrUnsupported)
	}
	options, err := p.shaper.statement.Transactions(ctx, pool)
	if err != nil {
		return ledger.Outcome{}, err
	}
	done, err := p.limits.breaker.allow(e.Key(), tryOf(ctx).Again)
	if err != nil {
		return withoutTurn(err), nil
	}
	key := transactorKey{l, options}
	shared, known := own.transactors.Load(key)
	if !known {
		shared, _ = own.transactors.LoadOrStore(key, l.TransactorWith(p.write(pool, own), options))
	}
	ctx, ended := p.observe(ctx, e.Kind, ledger.Attempt{Key: e.Key(), Number: 1})
	transact := func(ctx context.Context) (ledger.Outcome, error) {
		return shared.(*ledger.Transactor).Do(ctx, e, body)
	}
	if !p.hasSetConcurrency() {
		transact = own.width.around(transact, p.limits, options.LargeGroups)
	}
	defer p.shaper.statement.WatchRow(ctx, e.Key())()
	out, err := transact(ctx)
	if rows, hasRun := own.rows.LoadAndDelete(e.Key()); hasRun && out.Did == ledger.DidApply {
		statement.AddRows(ctx, rows.(int64))
	}
	failure := out.Err
	// The breaker learns nothing from a statement that has not run.
	if out.Attempt == 0 || errors.Is(failure, statement.ErrRowLeft) {
		failure = &ledger.NotSentError{Err: err, Wait: true}
	}
	done(failure)
	ended(failure)
	if rolledBack, stopsRun := errors.AsType[slips.RolledBackError](out.Err); stopsRun {
		return out, rolledBack
	}
	return out, err
}

// withoutTurn is the outcome of an effect that is to be tried later.
func withoutTurn(why error) ledger.Outcome {
	notSent := ledger.Status{Standing: ledger.Absent, Reason: ledger.ReasonNotSent}
	return ledger.Outcome{Status: notSent, Did: ledger.DidWait, Err: why}
}

// write runs the statement for a group of effects, and returns their answers as the ledger stores them.
func (p *Provider) write(pool *pgxpool.Pool, own *database) ledger.Write {
	return func(ctx context.Context, tx pgx.Tx, attempts []ledger.Attempt) ([]json.RawMessage, error) {
		results, err := p.shaper.statement.Run(ctx, pool, tx, attempts, p.Timeout)
		switch {
		case errors.Is(err, statement.ErrOfEffect):
			return nil, blamedError{error: err, blame: ofEffect}
		case errors.Is(err, statement.ErrFaulty):
			return nil, blamedError{error: err, blame: ofProvider}
		case err != nil:
			return nil, blamedError{error: err, blame: ofEither}
		}
		answers := make([]json.RawMessage, len(results))
		for i, r := range results {
			own.rows.Store(attempts[i].Key, r.Rows)
			if answers[i] = fmt.Appendf(nil, `{"linhas":%d}`, r.Rows); r.Row != nil {
				answers[i] = beside("recibo", evidence(r.Receipt, secret.Mask{}), p.quotedEvidence(r.Row, secret.Mask{}))
			}
		}
		return answers, nil
	}
}
