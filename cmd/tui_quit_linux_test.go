package cmd

import (
	"fmt"
	"io"
	"net"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/ledger"
)

// dyingLink leads to a site's database. Once it is dead it loses all bytes and closes nothing, as a lost VPN does.
type dyingLink struct {
	url       string
	isDead    atomic.Bool
	lostBytes atomic.Int64
}

func (s *site) newDyingLink() *dyingLink {
	database, err := pgconn.ParseConfig(s.url)
	s.must(err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	s.must(err)
	s.t.Cleanup(func() { listener.Close() })
	link := &dyingLink{url: fmt.Sprintf("postgres://%s@%s/%s?sslmode=disable",
		url.UserPassword(database.User, database.Password), listener.Addr(), database.Database)}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial(pgconn.NetworkAddress(database.Host, database.Port))
			if err != nil {
				client.Close()
				continue
			}
			go link.carry(client, server)
			go link.carry(server, client)
		}
	}()
	return link
}

func (l *dyingLink) carry(from io.Reader, to io.WriteCloser) {
	defer to.Close()
	buffer := make([]byte, 32<<10)
	for {
		length, err := from.Read(buffer)
		switch {
		case err != nil:
			return
		case l.isDead.Load():
			l.lostBytes.Add(int64(length))
		default:
			_, _ = to.Write(buffer[:length]) // The opposite direction notices a closed connection.
		}
	}
}

func TestDashboard_QuitsOverADeadLink(t *testing.T) {
	t.Parallel()
	// The driver waits 15 seconds for a connection that is silent. This leaves a busy machine a third of that.
	const longest = 5 * time.Second
	s := newSite(t, ledger.Keep, "")
	for name, key := range map[string]string{"q": "q", "ctrl+c": "\x03"} {
		link := s.newDyingLink()
		r := s.openDashboard("--database", link.url)
		link.isDead.Store(true)
		r.presses("4")
		r.waitUntil("a read of the dashboard is lost", func() bool { return link.lostBytes.Load() > 0 })
		pressedAt := time.Now()
		r.presses(key)
		<-r.ended
		took := time.Since(pressedAt)
		t.Logf("%s ends the dashboard after %v", name, took)
		if took > longest || r.exitCode != exitDone {
			t.Errorf("%s: got exit code %d after %v, want %d within %v", name, r.exitCode, took, exitDone, longest)
		}
	}
}
