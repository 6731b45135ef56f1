package console

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

// output returns the output of a running process so far.
type output struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *output) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *output) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}

// TestLog_LostLinesCounted: when standard error works again, the log reports the number of lost lines.
func TestLog_LostLinesCounted(t *testing.T) {
	t.Parallel()
	var out output
	gate := make(chan struct{})
	w := newLossyWriter(gated{&out, gate})
	for i := range keptLines + 50 {
		fmt.Fprintf(w, "line %d\n", i)
	}
	close(gate)
	w.Flush(10 * time.Second)
	fmt.Fprintln(w, "last")
	w.Flush(10 * time.Second)
	text := out.String()
	if !strings.Contains(text, "lines of the log are missing here") || !strings.HasSuffix(text, "last\n") {
		t.Errorf("wrote %d bytes, in the end %q", len(text), text[max(0, len(text)-200):])
	}
}

type gated struct {
	out  *output
	gate chan struct{}
}

func (g gated) Write(b []byte) (int, error) {
	<-g.gate
	return g.out.Write(b)
}
