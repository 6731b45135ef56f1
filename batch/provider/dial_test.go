package provider

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"testing"

	"reprise.dev/reprise/batch/base/secret"
)

// The dialer's guard is asked directly: without it, a call would connect to these addresses.
func TestDialer_RefusesLinkLocal(t *testing.T) {
	guard := Config{}.newDialer().ControlContext
	if guard == nil {
		t.Fatal("the dialer has no guard")
	}
	for address, refused := range map[string]bool{
		"169.254.169.254:443": true, "[fe80::1]:443": true, "[::ffff:169.254.169.254]:443": true,
		"224.0.0.1:80": true, "0.0.0.0:80": true, "[::]:80": true, "[::ffff:0.0.0.0]:80": true,
		"127.0.0.1:80": false, "[::1]:80": false, "192.0.2.1:443": false,
	} {
		if err := guard(t.Context(), "tcp", address, nil); (err != nil) != refused {
			t.Errorf("%s: got %v, want refused %v", address, err, refused)
		}
	}
}

// Every way to connect passes the guard with the resolved address, and its refusal counts as not sent.
func TestDialer_GuardsEveryConnection(t *testing.T) {
	url := listen(t, func(net.Conn) { t.Error("a connection passed the guard") })
	for name, c := range map[string]Config{
		"plain":   {URL: url},
		"by name": {URL: strings.Replace(url, "127.0.0.1", "localhost", 1)},
		"TLS":     {URL: strings.Replace(url, "http:", "https:", 1)},
		"proxy":   {URL: nobody, Proxy: secret.Ref(url)},
	} {
		t.Run(name, func(t *testing.T) {
			p, d := open(t, c), c.newDialer()
			d.ControlContext = func(_ context.Context, _, address string, _ syscall.RawConn) error {
				_, err := netip.ParseAddrPort(address)
				return cmp.Or(err, errors.New("stopped by the guard"))
			}
			p.transport.(*web).client = newTransport(1, d)
			_, err := p.Call(t.Context(), "k", attempt)
			wantNotSent(t, err)
			if !strings.Contains(err.Error(), "stopped by the guard") {
				t.Error(err)
			}
		})
	}
}
