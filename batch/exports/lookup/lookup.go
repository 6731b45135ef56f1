// Package lookup asks a provider about an uncertain effect by that effect's values, and has package matcher judge the
// answer. It confirms what has arrived. What is absent after the quarantine gets that reason, and is left to a person.
//
// # An example
//
// A text to Ann got a 504 at 14:02. The table look_up asks for Ann's texts, and "found" keeps those with that wording.
// One is of last week, and shows nothing. One is of 14:02, and no other effect has its receipt, so it confirms the
// text.
package lookup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/exports/internal/entries"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// Asker makes the look-ups by values.
type Asker struct {
	Pool   *pgxpool.Pool
	Ledger *ledger.Ledger
}

// Uncertain returns the keys of a kind's effects about which a look-up may tell more.
func (a Asker) Uncertain(ctx context.Context, kind string) (keys []string, err error) {
	err = entries.Reader{Querier: a.Pool, Kinds: []string{kind}}.Open(ctx, func(row *entries.Row) error {
		if mayBeAsked(row) {
			keys = append(keys, row.Key)
		}
		return nil
	})
	return keys, err
}

func mayBeAsked(row *entries.Row) bool {
	hasContent := row.Content != nil && !canonical.IsPurged(row.Content)
	isDoubtOfAnswer := row.WasTried() && !row.HasFailedLater && !slices.Contains(send.AnsweredReasons, row.Reason)
	return row.Standing == matcher.Uncertain && isDoubtOfAnswer && hasContent
}

// plainReasons say only that an answer is missing. Any other tells a reviewer more than a look-up does, as that the row
// has changed since, and so it stays.
var plainReasons = []string{
	provider.ReasonNoAnswer, provider.ReasonInterrupted, provider.ReasonDropped, provider.ReasonNoReceipt,
	ledger.ReasonUnknown, ledger.ReasonPanic, ledger.ReasonAbandoned, ledger.ReasonWindow, ledger.ReasonAttempts,
	ledger.ReasonNotFound, ledger.ReasonUnclear,
}

// Ask is a [send.Search]. It records nothing while the provider is down.
func (a Asker) Ask(ctx context.Context, p *provider.Provider, rule record.Rule, key string) (
	verdict ledger.LookUpVerdict, trouble, err error,
) {
	var row *entries.Row
	err = entries.Reader{Querier: a.Pool}.ByKeys(ctx, []string{key}, func(read *entries.Row) error {
		row = read
		return nil
	})
	if err != nil || row == nil || !mayBeAsked(row) {
		return ledger.Unreachable, nil, err
	}
	answer, trouble := inquiry{a, p, rule}.answerFor(ctx, row)
	if trouble != nil {
		answer = ledger.LookUpAnswer{Verdict: ledger.Unreachable, Detail: trouble.Error()}
	}
	// A new version would void the request of the first of two reviewers.
	isKnown := (answer.Verdict == ledger.NotFound && row.Reason == ledger.ReasonNotFound) ||
		(answer.Verdict == ledger.Unclear && row.Reason == ledger.ReasonUnclear)
	if isKnown || errors.Is(trouble, provider.ErrDown) || ctx.Err() != nil {
		return answer.Verdict, trouble, ctx.Err()
	}
	if err := a.Ledger.RecordLookUp(ctx, key, row.Version, answer); err != nil {
		return ledger.Unreachable, trouble, err
	}
	return answer.Verdict, trouble, nil
}

// inquiry is the look-up of one effect.
type inquiry struct {
	Asker
	provider *provider.Provider
	rule     record.Rule
}

func (q inquiry) answerFor(ctx context.Context, row *entries.Row) (answer ledger.LookUpAnswer, trouble error) {
	found, err := q.fetch(ctx, row)
	if err != nil {
		return answer, err
	}
	judged, err := q.judge(ctx, row, found)
	if err != nil {
		return answer, err
	}
	answer.Detail = string(cmp.Or(judged.Cause, matcher.Cause(judged.Verdict)))
	switch {
	case judged.Verdict == matcher.Sent:
		answer.Verdict = ledger.Found
		// The ledger has it as it has a receipt from a list, because the answer to the request itself stays lost.
		answer.Answer, err = json.Marshal(map[string]json.RawMessage{"recibo_informado": found.receipts[judged.Message.Line().Place()]})
	case row.QuarantineLeft > 0, !slices.Contains(plainReasons, row.Reason) && !strings.HasPrefix(row.Reason, "resposta-"):
		answer.Verdict = ledger.Unreachable
	case judged.Verdict == matcher.Absent:
		answer.Verdict = ledger.NotFound
		if len(found.Lines) == 0 {
			err = q.checkByDone(ctx, row)
		}
	case judged.Cause == matcher.LacksPage:
		err = bilingual.New("the answer has only a part of its list, which proves no absence; ask for more in one page",
			"a resposta tem só uma parte da lista, o que não prova ausência; peça mais em uma página")
	default:
		answer.Verdict = ledger.Unclear
	}
	return answer, err
}

// checkByDone keeps a look-up that never finds anything, as after a slip in "found", from calling effects absent.
func (q inquiry) checkByDone(ctx context.Context, absent *entries.Row) error {
	var done *entries.Row
	reader := entries.Reader{Querier: q.Pool, Kinds: []string{absent.Kind}}
	err := reader.OneDone(ctx, absent.FirstAttempt.Add(-24*time.Hour), func(row *entries.Row) error {
		done = row
		return nil
	})
	switch {
	case err != nil:
		return err
	case done == nil:
		return bilingual.New("no step of this kind is done, so nothing shows that the look-up would find one; check one at the provider",
			"nenhum passo deste tipo está concluído, então nada mostra que a consulta acharia um; confira um no provedor")
	}
	found, err := q.fetch(ctx, done)
	isOfItsTime := func(line *matcher.Line) bool { return done.Attempts().Has(line.At) }
	if err != nil || slices.ContainsFunc(found.Lines, isOfItsTime) {
		return err
	}
	return bilingual.Errorf("it does not find %s either, which is done; check its request and found",
		"ela também não encontra %s, que está concluído; confira request e found", done.Key)
}
