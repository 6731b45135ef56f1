package devserver

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"

	"reprise.dev/reprise/schema/bilingual"
)

// The system gives ports from 32768 upwards to outgoing connections, and to listeners that ask for any port. While a
// server on such a port restarts, one of those may therefore take it. These ports are below that range.
const (
	firstQuietPort = 20000
	quietPortCount = 12000
)

// portAttempts ends the search on a machine that lets this process listen nowhere.
const portAttempts = 100

// FreePort returns a free port of the loopback interface. The system does not hand it out by itself, but another
// process that asks for this very port may take it before it is used.
func FreePort(ctx context.Context) (int, error) {
	var config net.ListenConfig
	var refusal error
	for range portAttempts {
		port := firstQuietPort + rand.IntN(quietPortCount)
		listener, err := config.Listen(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err == nil {
			return port, listener.Close()
		}
		refusal = err
	}
	return 0, bilingual.Errorf("find a free port: %w", "achar uma porta livre: %w", refusal)
}
