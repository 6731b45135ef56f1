package provider

import (
	"context"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger/canonical"
)

// Try is what the sender knows about a call.
type Try struct {
	Again bool // the effect's last try was not sent; its queue remembers that across processes
	Last  bool // if this one is not sent either, no other follows under the same reservation
	// Tenant is empty if the effect has none.
	Tenant string
}

type tryKey struct{}

// WithTry returns the context of a call.
func WithTry(ctx context.Context, t Try) context.Context { return context.WithValue(ctx, tryKey{}, t) }

// tryOf returns what [WithTry] has said, or the zero value.
func tryOf(ctx context.Context) Try {
	t, _ := ctx.Value(tryKey{}).(Try)
	return t
}

// LongestWords is the number of bytes that are quoted from an answer.
const LongestWords = 240

var mailbox = lazy.Regexp(`("[^"]*"|[^\s<>"]+)@`)

// ShortWords shortens what a provider said, for logs and for the reason why a run waits. No erasure reaches those, so
// the names of mailboxes are left out; the effect's own log has the whole text.
func ShortWords(said message.Message) message.Message {
	text := said.String()
	short := mailbox().ReplaceAllLiteralString(strings.Join(strings.Fields(text), " "), "…@")
	short = canonical.Shorten(short, LongestWords)
	if short == text {
		return said // it keeps its translation
	}
	return message.Text(short)
}
