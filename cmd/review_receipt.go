package cmd

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// checkReceipt refuses a receipt that no request would get.
func checkReceipt(ctx context.Context, a *app.App, l *ledger.Ledger, d ledger.Decision) error {
	if d.Verdict != ledger.Confirm {
		return exit.AsUsage(bilingual.New("--receipt goes with confirm alone", "--receipt só vale com confirm"))
	}
	given, err := ledger.ParseReceipt(d.Receipt)
	if err != nil {
		return exit.AsUsage(fmt.Errorf("--receipt: %w", err))
	}
	known, err := l.Exchanges(ctx, []string{d.Key})
	if err != nil || !known[d.Key].Sent {
		return err
	}
	stored := known[d.Key].Answer
	if gjson.GetBytes(stored, "recibo_informado").Exists() { // a person's, which the new one replaces
		stored = json.RawMessage(gjson.GetBytes(stored, "resposta").Raw)
	}
	// A person may complete an answer of which the ledger has kept only some members.
	contract := a.ContractOf(d.Key)
	contract.QuotedPaths = []string{""}
	if answer, own := contract.ReadStored(stored); own != nil && (answer != nil || given[0] != '{') {
		return bilingual.Errorf("%s has the provider's own receipt, %s: %w",
			"%s tem o recibo do próprio provedor, %s: %w", d.Key, string(own), record.ErrNotAllowed)
	}
	return nil
}

// warnOfReceipt follows a confirmation without a receipt. Scripts have always been able to give it later, so this only
// warns.
func warnOfReceipt(ctx context.Context, data service.Service, key string) error {
	needsReceipt, err := data.ReceiptNeeds(ctx)
	if _, kind, _ := ledger.SplitKey(key); err == nil && needsReceipt(kind) {
		data.App.Sheet().Line(bilingual.Text{
			"warning: a later step waits for its receipt; give it with: reprise review decide %s confirm --receipt ID --note TEXT",
			"atenção: um passo seguinte espera o recibo; informe-o com: reprise review decide %s confirm --receipt ID --note TEXTO",
		}, console.ShellWord(key))
	}
	return err
}
