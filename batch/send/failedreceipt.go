package send

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/ledger"
)

// A provider that remembers a key answers a resend with what it has stored, and does nothing. If an export has shown
// that the first message failed, that answer looks like a success. Only its receipt gives it away.

// reasonFailedReceipt leaves an effect to a reviewer. The ledger neither retries it nor looks it up.
const reasonFailedReceipt = "recibo-falhou"

// failedReceiptsSQL returns each failure with the answer that the effect had then, and the receipt of the failed line.
const failedReceiptsSQL = `
	select (resposta -> 'resposta')::text, coalesce(resposta ->> 'recibo', '') from efeito_ocorrencia
	where chave = $1 and tipo in ('falhou-depois', 'falha-listada')`

type knownFailure struct {
	Answer        []byte
	ListedReceipt string
}

// callUnlessRepeated makes one request, and takes no success whose receipt has failed.
func (s *Sender) callUnlessRepeated(ctx context.Context, call *effectCall, attempt ledger.Attempt,
) (json.RawMessage, error) {
	provider, hasReceipts := s.Providers[call.task.rule.Provider].(referringProvider)
	if isFirstRequest := !attempt.RefusedBefore && attempt.Number <= 1; isFirstRequest || !hasReceipts {
		return call.tryOnce(ctx, attempt)
	}
	failures, err := db.Collect(ctx, s.Pool, pgx.RowToStructByPos[knownFailure], failedReceiptsSQL, attempt.Key)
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
	asListed := strings.Trim(gjson.ParseBytes(receipt).String(), "<>")
	for _, failure := range failures {
		_, failedReceipt := provider.ReadStored(failure.Answer)
		hasFailed := bytes.Equal(receipt, failedReceipt) || asListed == failure.ListedReceipt
		if isOfOneMessage && hasFailed {
			return nil, &ledger.AmbiguousError{Reason: reasonFailedReceipt, Answer: answer}
		}
	}
	return answer, nil
}
