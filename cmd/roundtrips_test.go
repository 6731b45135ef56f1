package cmd

import (
	byteorder "encoding/binary"
	"fmt"
	"io"
	"net"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/ledger"
)

// countReplies passes a server's messages on, and counts those that say that it is ready for the next query.
func countReplies(client, server net.Conn, replies *atomic.Int64) {
	defer client.Close()
	head := make([]byte, 5)
	for {
		if _, err := io.ReadFull(server, head); err != nil {
			return
		}
		if head[0] == 'Z' {
			replies.Add(1)
		}
		_, _ = client.Write(head) // A client that has gone ends the connection to the server too.
		_, _ = io.CopyN(client, server, int64(byteorder.BigEndian.Uint32(head[1:]))-4)
	}
}

// countingAddress returns a URL of the site's database that counts round trips.
func (s *site) countingAddress(replies *atomic.Int64) string {
	to, err := pgconn.ParseConfig(s.url)
	s.must(err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	s.must(err)
	s.t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			network, address := pgconn.NetworkAddress(to.Host, to.Port)
			server, err := net.Dial(network, address)
			if err != nil {
				client.Close()
				continue
			}
			go countReplies(client, server, replies)
			go func() {
				defer server.Close()
				_, _ = io.Copy(server, client)
			}()
		}
	}()
	return fmt.Sprintf("postgres://%s@%s/%s?sslmode=disable", url.UserPassword(to.User, to.Password), listener.Addr(), to.Database)
}

// TestCost_RoundTripsOfShortCommands pins what they cost with the database in another region.
func TestCost_RoundTripsOfShortCommands(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	var replies atomic.Int64
	address := s.countingAddress(&replies)
	for command, most := range map[string]int64{"status": 13, "run --once": 38} {
		// On a busy machine a heartbeat or a further connection adds to a count, and nothing takes from it.
		var counts []int64
		for len(counts) < 10 && (counts == nil || replies.Load() > most) {
			replies.Store(0)
			s.want(exitDone, append(strings.Fields(command), "--database", address)...)
			counts = append(counts, replies.Load())
		}
		if replies.Load() > most || replies.Load() == 0 {
			t.Errorf("%s takes %v round trips, want at most %d", command, counts, most)
		}
	}
}
