package main

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// farRoundTrip is that to a database in a neighbouring region.
const farRoundTrip = 10 * time.Millisecond

// fromAfar returns the sides that run a command with the database far away, after a pass has left nothing to do.
func (b *bench) fromAfar(config string, args ...string) []side {
	return b.builds(side{
		before: func(ctx context.Context, t *trial) error { return passWith(ctx, t, config) },
		run: func(ctx context.Context, t *trial) error {
			// The server trusts whoever reaches its socket, so the link is a socket in a private folder too.
			folder, err := os.MkdirTemp("", "far")
			if err != nil {
				return err
			}
			defer os.RemoveAll(folder)
			server := t.Pool.Config().ConnConfig
			link, err := net.Listen(pgconn.NetworkAddress(folder, server.Port))
			if err != nil {
				return err
			}
			defer link.Close()
			go relay(link, &server.Config)
			far := fmt.Sprintf("postgres://%s@/%s?host=%s&port=%d",
				server.User, server.Database, url.QueryEscape(folder), server.Port)
			return command(append([]string{asText, "--database", far}, args...)...)(ctx, t)
		},
	})
}

// relay connects each client to the server with a delay, until the listener is closed.
func relay(link net.Listener, to *pgconn.Config) {
	for {
		client, err := link.Accept()
		if err != nil {
			return
		}
		network, address := pgconn.NetworkAddress(to.Host, to.Port)
		server, err := net.Dial(network, address)
		if err != nil {
			_ = client.Close() // The command then fails, and says so.
			continue
		}
		go copyLate(server, client)
		go copyLate(client, server)
	}
}

// copyLate delays each packet by half a round trip. It keeps reading meanwhile, or the delays would add up.
func copyLate(to, from net.Conn) {
	type packet struct {
		data []byte
		due  time.Time
	}
	underWay := make(chan packet, 1024)
	go func() {
		defer close(underWay)
		buffer := make([]byte, 64<<10)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			underWay <- packet{bytes.Clone(buffer[:n]), time.Now().Add(farRoundTrip / 2)}
		}
	}()
	defer to.Close()
	for p := range underWay {
		time.Sleep(time.Until(p.due))
		_, _ = to.Write(p.data) // If that side has gone, the other direction closes this one.
	}
}
