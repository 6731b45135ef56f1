package provider

import (
	"context"
	"sync"

	"reprise.dev/reprise/batch/provider/mailer"
)

// mailRefusals tells the refusal of one mail from the refusal of its sender. No list knows the words of every service.
// But a server that refuses the sender refuses every mail, so a second refusal without a cause, for other recipients
// and with no accepted mail between the two, is not believed.
type mailRefusals struct {
	mu          sync.Mutex
	acceptedAny bool
	believedFor string // the recipients of the first such refusal since the last accepted mail
}

func (m *mailRefusals) noteAccepted() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.acceptedAny, m.believedFor = true, ""
}

// isFinal reports whether a 5xx reply gives the mail up. Otherwise the mail waits.
func (m *mailRefusals) isFinal(ctx context.Context, end mailer.Result, mail *mailer.Mail) bool {
	if end.AboutSender() {
		return false
	}
	if !end.MayBeAboutSender() {
		return true
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	// A new process does not know why a mail waits. Without this, each pass under cron would give one of them up.
	mayWaitForSender := tryOf(ctx).Again && !m.acceptedAny
	if m.believedFor == "" && !mayWaitForSender {
		m.believedFor = mail.Envelope()
	}
	return m.believedFor == mail.Envelope()
}
