package faultprovider

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Server is a provider that listens on the loopback interface.
type Server struct {
	*Provider
	URL    string
	server *http.Server
	done   chan error
}

// Start starts a provider on a free port.
func Start(o Options) (*Server, error) { return Listen("127.0.0.1:0", o) }

// Listen starts a provider on an address, which must be a loopback one.
func Listen(address string, o Options) (*Server, error) { return listenWith(net.Listen, address, o) }

// listenWith lets a test see which addresses would be bound, without binding them.
func listenWith(listen func(network, address string) (net.Listener, error), address string, o Options,
) (*Server, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, bilingual.Errorf("listen on %q: %w", "escutar em %q: %w", address, err)
	}
	if ip := net.ParseIP(host); host != "localhost" && (ip == nil || !ip.IsLoopback()) {
		return nil, bilingual.Errorf(
			"listen on %q: only a loopback address; this provider is for demonstrations and tests",
			"escutar em %q: só um endereço local (loopback); este provedor é para demonstrações e testes",
			address,
		)
	}
	for _, r := range o.Rules {
		if err := r.check(); err != nil {
			return nil, err
		}
	}
	listener, err := listen("tcp", address)
	if err != nil {
		return nil, err
	}
	p := New(o)
	s := &Server{
		Provider: p, URL: "http://" + listener.Addr().String(), done: make(chan error, 1),
		server: &http.Server{Handler: p, ReadHeaderTimeout: 10 * time.Second},
	}
	go func() { s.done <- s.server.Serve(listener) }()
	return s, nil
}

// Wait returns when the server has ended; it closes the server when ctx ends.
func (s *Server) Wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
		s.Close()
		return nil
	case err := <-s.done:
		if errors.Is(err, http.ErrServerClosed) {
			return nil
		}
		return err
	}
}

// Close ends the server at once, with its open calls.
func (s *Server) Close() { _ = s.server.Close() }
