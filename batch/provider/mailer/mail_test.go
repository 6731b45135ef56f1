package mailer

import (
	"net/mail"
	"strings"
	"testing"
)

func TestMail_HeadersBeginOnTheirLine(t *testing.T) {
	m := Mail{
		Key: "k", From: &mail.Address{Address: "shop@example.com"}, To: []*mail.Address{{Address: "ana@example.com"}},
		Subject: strings.Repeat("é", 450), Text: "x",
	}
	var text strings.Builder
	if err := m.write(&text); err != nil {
		t.Fatal(err)
	}
	head, _, _ := strings.Cut(text.String(), "\r\n\r\n")
	if strings.Contains(head, ":\r\n") || strings.Count(head, "Message-ID") != 1 || !strings.Contains(head, "Message-ID: "+m.ID()) {
		t.Error(head)
	}
	for line := range strings.SplitSeq(head, "\r\n") {
		if len(line) > 76 && strings.Contains(line, "=?") { // RFC 2047, section 2
			t.Errorf("%d bytes: %s", len(line), line)
		}
	}
}

func TestHelo_HasADomain(t *testing.T) {
	for _, c := range [][3]string{
		{"", "3f2a9c1d", "example.com"},
		{"", "bastion.internal", "bastion.internal"},
		{"", "a_b.local", "example.com"},
		{"relay", "bastion.internal", "relay"},
	} {
		if got := heloOf(c[0], c[1], "example.com"); got != c[2] {
			t.Errorf("%q: %s", c, got)
		}
	}
}
