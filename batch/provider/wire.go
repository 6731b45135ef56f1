package provider

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"sync"
	"syscall"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// idleTimeout is how long a connection is kept for the next call. It is short, because a request that leaves just as
// the server closes an idle connection becomes ambiguous.
const idleTimeout = time.Second

// mostIdle keeps thousands of looked-up hosts from using up the process's files.
const mostIdle = 256

// newTransport returns a transport whose connections record whether anything was written. It uses HTTP/1.1, where a
// request does not share its connection, and only the configured proxy.
func newTransport(concurrency int, d *dialer) *http.Transport {
	plain := func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := d.connect(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &conn{Conn: c}, nil
	}
	encrypted := func(ctx context.Context, network, address string) (net.Conn, error) {
		host, _, err := net.SplitHostPort(address)
		if err != nil {
			return nil, err
		}
		config, err := d.tls(host)
		if err != nil {
			return nil, err
		}
		raw, err := d.connect(ctx, network, address)
		if err != nil {
			return nil, err
		}
		c := tls.Client(raw, config)
		if err := c.HandshakeContext(ctx); err != nil {
			_ = raw.Close()
			return nil, fmt.Errorf("TLS: %w", err)
		}
		return &conn{Conn: c}, nil
	}
	var protocols http.Protocols
	protocols.SetHTTP1(true)
	return &http.Transport{
		DialContext: plain, DialTLSContext: encrypted, Protocols: &protocols,
		MaxIdleConns: max(concurrency, mostIdle), MaxIdleConnsPerHost: concurrency, IdleConnTimeout: idleTimeout,
		DisableCompression: true, MaxResponseHeaderBytes: 64 << 10,
	}
}

// allowed refuses link-local addresses, where cloud metadata services are. It checks the dialled address, so a host
// name cannot bypass it.
func allowed(_ context.Context, _, address string, _ syscall.RawConn) error {
	ip, err := netip.ParseAddrPort(address)
	if err != nil {
		return err
	}
	if a := ip.Addr().Unmap(); a.IsLinkLocalUnicast() || a.IsMulticast() || a.IsUnspecified() {
		return bilingual.Errorf(
			"%s is a link-local, multicast or unspecified address: no provider is called there",
			"%s é um endereço link-local, multicast ou indefinido: nenhum provedor é chamado ali",
			a,
		)
	}
	return nil
}

// errSealed is the error of a write after its call was reported as not sent, or after its deadline.
var errSealed = message.NewError(message.CallAbandoned())

// conn records whether anything was written. With TLS it watches the plain text: a partly sent record cannot be read.
type conn struct {
	net.Conn
	mu      sync.Mutex
	written bool // since the current request began
	read    bool
	sealed  bool
	until   time.Time // nothing is written after it; zero: no limit
}

// writeUntil sets the deadline of the current request. The context's timer is not enough: in a process that wakes from
// a freeze it races with the write.
func (c *conn) writeUntil(deadline time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.until = deadline
}

// anyTime is for requests that deliver nothing. It lifts the deadline that a call left on their connection.
func anyTime(ctx context.Context) context.Context {
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
		info.Conn.(*conn).writeUntil(time.Time{})
	}})
}

// passed reports whether a deadline is over by either clock: the monotonic one stops while a host sleeps.
func passed(deadline time.Time) bool {
	now := time.Now()
	return !deadline.IsZero() && (now.After(deadline) || now.After(deadline.Round(0)))
}

// begin marks the start of a new request.
func (c *conn) begin() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.written, c.read = false, false
}

// refuse blocks all writes.
func (c *conn) refuse() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sealed = true
}

// seal reports whether anything was written, and if not, blocks all later writes: the transport writes in its own
// goroutine, which may be about to start.
func (c *conn) seal() (written bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.written {
		c.sealed = true
	}
	return c.written
}

// answered reports whether anything was read.
func (c *conn) answered() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.read
}

func (c *conn) Write(b []byte) (int, error) {
	c.mu.Lock()
	if c.sealed || passed(c.until) {
		c.mu.Unlock()
		return 0, errSealed
	}
	before := c.written
	c.written = true // the request may be on its way from here on
	c.mu.Unlock()
	n, err := c.Conn.Write(b)
	if n == 0 && err != nil && !before {
		c.mu.Lock()
		c.written = false
		c.mu.Unlock()
	}
	return n, err
}

func (c *conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 {
		c.mu.Lock()
		c.read = true
		c.mu.Unlock()
	}
	return n, err
}
