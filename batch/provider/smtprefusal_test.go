package provider

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// hostedMail is a mail server that refuses every mail until it is mended, and counts the mails that it accepts.
type hostedMail struct {
	Config
	mended   atomic.Bool
	accepted atomic.Int32
}

// The steps of the dialogue at which [hostedMail] refuses.
const (
	atRecipient = "RCPT"
	atData      = "DATA"
	atDot       = "."
)

// serveHostedMail starts the server. RECIPIENT in the refusal stands for the mail's recipient.
func serveHostedMail(t *testing.T, step, refusal string) *hostedMail {
	t.Helper()
	h := new(hostedMail)
	url := listen(t, func(c net.Conn) {
		text, recipient := textproto.NewConn(c), ""
		answer := func(at, usual string) (passed bool) {
			if at == step && !h.mended.Load() {
				_ = text.PrintfLine("%s", strings.ReplaceAll(refusal, "RECIPIENT", recipient))
				return false
			}
			if at == atDot {
				h.accepted.Add(1)
			}
			return text.PrintfLine("%s", usual) == nil
		}
		answer("", "220 ready")
		for line, err := text.ReadLine(); err == nil; line, err = text.ReadLine() {
			switch verb, rest, _ := strings.Cut(line, " "); verb {
			case atData:
				if answer(atData, "354 go on") {
					_, _ = io.Copy(io.Discard, text.DotReader())
					answer(atDot, "250 queued")
				}
			case atRecipient:
				recipient = strings.Trim(strings.TrimPrefix(rest, "TO:"), "<>")
				answer(verb, "250 ok")
			default:
				answer(verb, "250 ok")
			}
		}
	})
	h.Config = Config{
		URL: strings.Replace(url, "http", "smtp", 1), TLS: "none", From: "Shop <shop@example.com>",
		Request: `.content + {to: "\(.key)@example.org"}`, BreakerWait: time.Hour,
	}
	return h
}

// mailTo sends a mail to each of the customers at once, and returns the customers by outcome.
func mailTo(ctx context.Context, p *Provider, customers ...string) map[string][]string {
	var mu sync.Mutex
	var calls sync.WaitGroup
	byOutcome := map[string][]string{}
	for _, customer := range customers {
		calls.Go(func() {
			a := mailAttempt("take")
			a.Key = customer
			_, err := p.Call(ctx, "mail", a)
			outcome, _ := outcomeOf(err)
			mu.Lock()
			defer mu.Unlock()
			byOutcome[outcome] = append(byOutcome[outcome], customer)
		})
	}
	calls.Wait()
	return byOutcome
}

func TestP8_SMTP_RefusedSender(t *testing.T) {
	t.Parallel()
	const mails = 8
	var customers []string
	for i := range mails {
		customers = append(customers, fmt.Sprint("customer", i))
	}
	for _, tc := range []struct {
		step, reply string
		refused     int
	}{
		{atDot, "550 The from address does not match a verified Sender Identity. Mail cannot be sent", 0},
		{atDot, "554 Message rejected: Sending paused for this account. For more information, please check", 0},
		{atDot, "554 Message rejected: Email address is not verified. The following identities failed: shop@example.com.", 0},
		{atDot, "550-From header sender domain not verified\r\n550 verify it to be allowed to send", 0},
		{atDot, "550 5.2.251 Sender throttled due to continuous mailbox full errors.", 0},
		{atDot, "550 5.2.252 Sender throttled due to continuous send as denied errors.", 0},
		{atData, "550 5.2.253 Sender throttled due to continuous invalid license errors.", 0},
		{atRecipient, "550 5.2.254 Sender throttled due to continuous too many recipients errors.", 0},
		{atRecipient, "550 5.2.255 Sender throttled due to continuous invalid recipients errors.", 0},
		{atDot, "550 5.7.60 SMTP; Client does not have permissions to send as this sender", 0},
		{atDot, "554 5.2.0 STOREDRV.Submission.Exception:SendAsDeniedException.MapiExceptionSendAsDenied", 0},
		{atDot, "554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException", 0},
		{atDot, "550 5.7.26 Unauthenticated email is not accepted", 0},
		{atRecipient, "525 5.7.13 User account disabled", 0},

		// No list has these words.
		{atDot, "554 Your plan has ended", 1},
		{atData, "550 5.7.1 Not today", 1},
		{atDot, "554 eshop@example.com and shop@example.com.br are not the sender", 1},
		{atRecipient, "554 5.7.1 <RECIPIENT>: Relay access denied", 1},

		// These are about each mail.
		{atRecipient, "550 No such user", mails},
		{atRecipient, "550 SendAsDeniedException@example.org is unknown", mails},
		{atRecipient, "550 This mailbox blocks shop@example.com", mails},
		{atRecipient, "554 5.7.1 <RECIPIENT>: Recipient address rejected: Access denied", mails},
		{atDot, "554 Message rejected: Email address is not verified. The following identities failed: RECIPIENT", mails},
		{atDot, "554 The mail from shop@example.com to RECIPIENT has a virus", mails},
		{atDot, "552 5.3.4 The mail from shop@example.com is too big", mails},
	} {
		t.Run(tc.reply, func(t *testing.T) {
			server := serveHostedMail(t, tc.step, tc.reply)
			p := open(t, server.Config)
			got := mailTo(t.Context(), p, customers...)
			waiting := got["not sent"]
			if len(got["refused"]) != tc.refused || len(waiting) != mails-tc.refused {
				t.Fatalf("got %v, want %d refused and the others not sent", got, tc.refused)
			}
			if tc.refused == 0 {
				wantClosedFor(t, p, "takes nothing from this sender")
			}
			again := WithTry(t.Context(), Try{Again: true})
			if lost := mailTo(again, open(t, server.Config), waiting...)["refused"]; len(lost) > 0 {
				t.Errorf("the next process gave up the mails to %v", lost)
			}
			server.mended.Store(true)
			mailTo(again, open(t, server.Config), waiting...)
			if n := int(server.accepted.Load()); n != mails-tc.refused {
				t.Errorf("the mended server got %d mails, want %d", n, mails-tc.refused)
			}
		})
	}
}

// An accepted mail shows that the sender is in order, so a mail that is refused after it does not wait for ever.
func TestP8_SMTP_RefusedBetweenAcceptedMails(t *testing.T) {
	t.Parallel()
	server := serveHostedMail(t, atDot, "554 5.7.1 Spam")
	p := open(t, server.Config)
	want := func(ctx context.Context, customer, outcome string) {
		t.Helper()
		server.mended.Store(outcome == "done")
		if got := mailTo(ctx, p, customer); len(got[outcome]) != 1 {
			t.Fatalf("got %v, want %s", got, outcome)
		}
	}
	want(t.Context(), "ana", "refused")
	want(t.Context(), "bia", "not sent")
	want(t.Context(), "caio", "done")
	want(WithTry(t.Context(), Try{Again: true}), "bia", "refused")
}
