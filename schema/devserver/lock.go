package devserver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// lockFile takes an exclusive lock, which ends with the process at the latest. A process holds it while it starts or
// stops a server.
func lockFile(ctx context.Context, path string) (unlock func(), err error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open lock: %w", err)
	}
	for {
		err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil {
			return func() { _ = file.Close() }, nil // closing unlocks
		}
		if !errors.Is(err, syscall.EWOULDBLOCK) && !errors.Is(err, syscall.EINTR) {
			_ = file.Close()
			return nil, fmt.Errorf("lock %s: %w", path, err)
		}
		select {
		case <-ctx.Done():
			_ = file.Close()
			return nil, bilingual.Errorf(
				"wait for %s, locked by another process: %w",
				"esperar por %s, que está com outro processo: %w",
				path, ctx.Err(),
			)
		case <-time.After(20 * time.Millisecond):
		}
	}
}
