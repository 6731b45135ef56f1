package seed

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/record"
)

// withRecipient returns a content for matching. A team may keep addresses out of its contents, so a matched member that
// the content lacks is taken from the recipient's row, as "email" or as "recipient.email". sentTo is the row to which
// the effect has left, or nil for today's.
func (m *logSeed) withRecipient(ctx context.Context, event string, content, sentTo []byte) ([]byte, error) {
	rule, _ := record.RuleOf(m.Rules, m.stored)
	if rule.Recipient == "" {
		return content, nil
	}
	isLacking := func(member string) bool { return !cell.Member(content, member).Exists() }
	if !slices.ContainsFunc(m.matched, isLacking) {
		return content, nil
	}
	// The ledger has only the digest of a value that went into a header or the URL, so today's row has to give that.
	if isDigested := bytes.Contains(sentTo, []byte(`"sha256:`)); sentTo == nil || isDigested {
		query, err := recipient.Parse(rule.Recipient)
		if err != nil {
			return nil, err
		}
		query.IsOfStep = rule.IsStep
		// An effect without a recipient cannot be sent, and matches no line.
		sentTo, _, err = query.Row(ctx, m.pool, event, content)
		if err != nil {
			return nil, fmt.Errorf("recipient of %s: %w", event, err)
		}
	}
	var members, own map[string]json.RawMessage
	if json.Unmarshal(sentTo, &members) != nil || members == nil || json.Unmarshal(content, &own) != nil {
		return content, nil //nolint:nilerr // There is no row, or the content is no object that could take it.
	}
	members["recipient"] = sentTo
	maps.Copy(members, own)
	return json.Marshal(members)
}
