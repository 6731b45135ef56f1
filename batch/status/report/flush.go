package report

import "context"

// Flush waits until all pings were delivered or given up, or ctx ends.
func (p *Pings) Flush(ctx context.Context) {
	if p == nil {
		return
	}
	done := make(chan struct{})
	go func() { p.calls.Wait(); close(done) }()
	select {
	case <-done:
	case <-ctx.Done():
	}
}
