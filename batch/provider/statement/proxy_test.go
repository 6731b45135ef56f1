package statement

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger"
)

// withoutCancelRequests is a connection through a proxy that swallows the protocol's requests to cancel.
type withoutCancelRequests struct{ net.Conn }

func (c withoutCancelRequests) Write(data []byte) (int, error) {
	const cancelCode = "\x04\xd2\x16\x2e"
	if len(data) >= 16 && string(data[4:8]) == cancelCode {
		return len(data), nil
	}
	return c.Conn.Write(data)
}

// TestP24_Run_GivesWayWithoutCancelRequests: the statement lets go of its first row while the application still holds
// the second one.
func TestP24_Run_GivesWayWithoutCancelRequests(t *testing.T) {
	t.Parallel()
	b := newBooks(t)
	application, err := b.pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = application.Rollback(t.Context()) }()
	if _, err := application.Exec(t.Context(), `select from accounts where id = 2 for update`); err != nil {
		t.Fatal(err)
	}
	config := b.pool.Config()
	dial := config.ConnConfig.DialFunc
	config.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		return withoutCancelRequests{conn}, err
	}
	b.pool, err = pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer b.pool.Close()
	b.ledger = ledger.New(b.pool, ledger.Options{})
	defer b.ledger.Close()
	const timeLimit = 30 * time.Second
	ended := make(chan ledger.Outcome, 1)
	go func() { ended <- b.run(`update accounts set balance = balance + 1`, `{}`, 2*timeLimit) }()
	select {
	case out := <-ended:
		if out.Did != ledger.DidWait || !errors.Is(out.Err, ErrOfEffect) {
			t.Errorf("the statement has not given way: %+v", out)
		}
	case <-time.After(timeLimit):
		t.Error("the statement still waits")
		_ = application.Rollback(t.Context())
		<-ended
	}
}
