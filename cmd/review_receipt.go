package cmd

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// checkReceipt refuses a receipt that no request would get.
func (a *app) checkReceipt(ctx context.Context, l *ledger.Ledger, d ledger.Decision) error {
	if d.Verdict != ledger.Confirm {
		return usageError{bilingual.New("--receipt goes with confirm alone", "--receipt só vale com confirm")}
	}
	given, err := ledger.ParseReceipt(d.Receipt)
	if err != nil {
		return usageError{fmt.Errorf("--receipt: %w", err)}
	}
	known, err := l.Exchanges(ctx, []string{d.Key})
	if err != nil || !known[d.Key].Sent {
		return err
	}
	stored := known[d.Key].Answer
	if gjson.GetBytes(stored, "recibo_informado").Exists() { // a person's, which the new one replaces
		stored = json.RawMessage(gjson.GetBytes(stored, "resposta").Raw)
	}
	if answer, own := a.contractOf(d.Key).ReadStored(stored); own != nil && (answer != nil || given[0] != '{') {
		return bilingual.Errorf("%s has the provider's own receipt, %s: %w",
			"%s tem o recibo do próprio provedor, %s: %w", d.Key, string(own), replay.ErrNotAllowed)
	}
	return nil
}

func (s sheet) exchange(x ledger.Exchange) {
	if x.Context != nil {
		s.fact(text.LabelSentWith, asIs, string(x.Context))
	}
	if x.Answer != nil {
		s.fact(text.LabelAnswer, asIs, s.providerAnswer(x.Answer))
	}
}

// providerAnswer writes an answer as it is stored, except for the count of rows that Reprise stores for a statement.
func (s sheet) providerAnswer(stored []byte) string {
	members := gjson.ParseBytes(stored).Map()
	if rows := members["linhas"]; len(members) == 1 && rows.Type == gjson.Number {
		return s.say(text.Text{"%s {row|rows}", "%s {linha|linhas}"}, rows.Int())
	}
	return printable(string(stored))
}
