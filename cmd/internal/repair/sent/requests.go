// Package sent computes what the steps of a repair file send, or have sent, from what the database has. It needs no
// file, because each apply stores the texts under which it works, and the ledger has the values of each effect.
//
// The sums and the list for finance go by that, and so does the search for the same work in other repairs.
package sent

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// Requests computes the requests of one repair. It is not safe for concurrent use.
type Requests struct {
	history     *edits.History
	calculators map[calculatorKey]calculator
}

type calculatorKey struct{ kind, url, program string }

type calculator func(ctx context.Context, row string, content, stored json.RawMessage) json.RawMessage

// NewRequests takes the versions of the repair's file.
func NewRequests(history *edits.History) *Requests {
	return &Requests{history: history, calculators: map[calculatorKey]calculator{}}
}

func (r *Requests) compute(ctx context.Context, of calculatorKey, row string, content, stored json.RawMessage,
) json.RawMessage {
	calculate, isKnown := r.calculators[of]
	if !isKnown {
		// If the program no longer compiles, the calculator is nil, and the step's requests stay unknown.
		calculate, _ = provider.NewRequestCalculator(of.kind, of.url, of.program)
		r.calculators[of] = calculate
	}
	if calculate == nil || content == nil || canonical.IsPurged(content) {
		return nil
	}
	return calculate(ctx, row, content, stored)
}

// ToSend returns the request that a step of today's file would make of a content, or nil.
func (r *Requests) ToSend(ctx context.Context, step *file.Step, row string, content json.RawMessage) json.RawMessage {
	if step.IsStatement() {
		return nil
	}
	return r.compute(ctx, calculatorKey{step.Kind, step.Provider.URL, step.Provider.Request}, row, content, nil)
}

// Sent returns the request of an effect under the file that has sent it, or nil. If the entry was read without its
// content, it uses the planned one. isComputed is false if the step has no program, so that its content has left as it
// is.
func (r *Requests) Sent(ctx context.Context, key string, found rowstore.Entry, planned json.RawMessage) (
	request json.RawMessage, isComputed bool,
) {
	step, isKnown := r.history.StepOf(key, found.Execution)
	if !isKnown || step.Statement != "" {
		return nil, false
	}
	if found.Content != nil {
		planned = found.Content
	}
	_, kind, _ := ledger.SplitKey(key)
	return r.compute(ctx, calculatorKey{kind, step.Host, step.Request}, key, planned, found.Context), step.Request != ""
}

const effectOfRepairSQL = `
	select execucao_id, conteudo::text, (contexto - 'recipient')::text from efeito_aplicado
	where chave = @key and not starts_with(execucao_id, 'semeadura/') and exists (select from reparo where nome = @repair)`

// ForReviewer returns the request of a step, or nil for any other effect. Headers and the result of a "recipient" query
// may be secrets, so it hides the values of the headers, and computes the request without that result.
func ForReviewer(ctx context.Context, pool *pgxpool.Pool, key string) (json.RawMessage, error) {
	_, kind, _ := ledger.SplitKey(key)
	repair, _, _ := strings.Cut(kind, ".")
	var found rowstore.Entry
	err := pool.QueryRow(ctx, effectOfRepairSQL, pgx.StrictNamedArgs{"key": key, "repair": repair}).
		Scan(&found.Execution, (*[]byte)(&found.Content), (*[]byte)(&found.Context))
	if db.IsNoRows(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	history, err := edits.ReadPast(ctx, pool, repair)
	if err != nil {
		return nil, err
	}
	request, _ := NewRequests(history).Sent(ctx, key, found, nil)
	headers := gjson.GetBytes(request, "headers")
	if !headers.IsObject() {
		return request, nil
	}
	hidden := rowstore.Answers{}
	for name := range headers.Map() {
		hidden[name] = json.RawMessage(`"…"`)
	}
	return rowstore.WithValues(request, rowstore.Answers{"headers": rowstore.WithValues([]byte(headers.Raw), hidden)}), nil
}
