package receipt_test

import (
	"testing"

	"reprise.dev/reprise/batch/exports/internal/receipt"
)

func TestAsAnswered(t *testing.T) {
	for _, c := range []struct{ column, id, want string }{
		{"msg_id", "W86EgYT6SQKk0lRflfLRsA.filterdrecv-5645d9c87f-6r2ch-1-5F.0", "W86EgYT6SQKk0lRflfLRsA"},
		{"sg_message_id", "m1.recvd-6b4689cd6f-2.0", "m1"},
		{"Message ID", "W86EgYT6SQKk0lRflfLRsA.1.0", "W86EgYT6SQKk0lRflfLRsA"},
		{"msg_id", "1700000000.123456", "1700000000.123456"},
		{"message-id", "20261014.filter1@mg.example.com", "20261014.filter1@mg.example.com"},
		{"file", "report.filtered", "report.filtered"},
	} {
		if got := receipt.AsAnswered(c.column, c.id); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
