package exit

import (
	"context"
	"fmt"
	"net"
	"testing"

	"reprise.dev/reprise/batch/record"
)

// TestInterruption checks the exit code and message of a command that a signal interrupts, also if its error only says
// that a connection is closed.
func TestInterruption(t *testing.T) {
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	closed := fmt.Errorf("sort events: %w", net.ErrClosed)
	for _, c := range []struct {
		ctx  context.Context
		err  error
		code int
		says string
	}{
		{t.Context(), closed, Error, closed.Error()},
		{interrupted, closed, Interrupted, "interrupted: " + closed.Error()},
		{interrupted, fmt.Errorf("day, line 4100: %w", context.Canceled), Interrupted, "interrupted"},
		{interrupted, Silent(Partial), Partial, ""},
		{interrupted, record.ErrHeld, Refused, record.ErrHeld.Error()},
	} {
		err := Interruption(c.ctx, c.err)
		if code := CodeOf(err); code != c.code || err.Error() != c.says {
			t.Errorf("%v: exit %d, %q; want %d, %q", c.err, code, err, c.code, c.says)
		}
	}
}
