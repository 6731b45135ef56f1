package send

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/ledger"
)

// A provider that remembers a key answers a resend with what it has stored, and does nothing. If an export has shown
// that the first message failed, that answer looks like a success. Only its receipt gives it away.

// reasonFailedReceipt leaves an effect to a reviewer. The ledger neither retries it nor looks it up.
const reasonFailedReceipt = "recibo-falhou"

const failedAnswersSQL = `
	select (resposta -> 'resposta')::text from efeito_ocorrencia
	where chave = $1 and tipo = 'falhou-depois' and resposta ? 'resposta'`

// callUnlessRepeated makes one request, and takes no success whose receipt has failed.
func (s *Sender) callUnlessRepeated(ctx context.Context, call *effectCall, attempt ledger.Attempt,
) (json.RawMessage, error) {
	provider, hasReceipts := s.Providers[call.task.rule.Provider].(referringProvider)
	if !attempt.RefusedBefore || !hasReceipts {
		return call.tryOnce(ctx, attempt)
	}
	failures, err := db.Collect(ctx, s.Pool, pgx.RowTo[[]byte], failedAnswersSQL, attempt.Key)
	if err != nil {
		return nil, &ledger.NotSentError{Err: fmt.Errorf("read the failed receipts: %w", err), Wait: true}
	}
	answer, err := call.tryOnce(ctx, attempt)
	if err != nil {
		return answer, err
	}
	_, receipt := provider.ReadStored(answer)
	// Some files name a word as the receipt, such as "queued". Every new message has that too.
	isOfOneMessage := bytes.ContainsAny(receipt, "0123456789_-")
	for _, failure := range failures {
		if _, failedReceipt := provider.ReadStored(failure); isOfOneMessage && bytes.Equal(receipt, failedReceipt) {
			return nil, &ledger.AmbiguousError{Reason: reasonFailedReceipt, Answer: answer}
		}
	}
	return answer, nil
}
