package provider

import (
	"crypto/sha256"
	"fmt"
	"testing"
)

// A replay stores these keys, so another value would keep a repair that an earlier release has begun from going on.
func TestP13_Like_KeepsTheReleasedKeys(t *testing.T) {
	for _, released := range []struct{ like, path, digest string }{
		{"adyen", "/v71/payments/p/refunds", "dad639fb"},
		{"hubspot", "/crm/v3/objects/contacts", "2f29fba1"},
		{"hubspot", "/crm/v3/objects/contacts/batch/upsert", "57331753"},
		{"hubspot", "/crm/v3/objects/contacts/search", "39a8b1db"},
		{"mailgun", "/v3/example.com/messages", "a1d97c01"},
		{"paypal", "/v2/payments/captures/c/refund", "4df04c8a"},
		{"postmark", "/email", "e2ada94a"},
		{"postmark", "/email/batch", "961e2324"},
		{"sendgrid", "/v3/mail/send", "8cb6c26a"},
		{"slack", "/api/chat.postMessage", "02efbd2e"},
		{"stripe", "/v1/refunds", "85892daa"},
		{"twilio", "/2010-04-01/Accounts/a/Messages.json", "e4e11a30"},
	} {
		var keys []byte
		for _, isRead := range []bool{false, true} {
			c := Config{Like: released.like, URL: "http://localhost" + released.path, IsRead: isRead}.WithContract()
			keys = fmt.Appendln(keys, c.NotSentStatuses, c.RefusedStatuses, c.NotSentAnswers, c.RefusedAnswers,
				c.UncertainAnswers, c.Receipt, c.Answer, c.KeyHeader, c.KeyMaxLength, c.Deduplicates, c.DedupWindow,
				c.Contract().StoresRefusals)
		}
		if digest := fmt.Sprintf("%.4x", sha256.Sum256(keys)); digest != released.digest {
			t.Errorf("%s has the digest %s, so write its new facts with fallback = true:\n%s",
				released.path, digest, keys)
		}
	}
}
