package months_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
)

// provider notes each message that it accepts. It does not deduplicate.
type provider struct {
	url string

	lock       sync.Mutex
	overloaded bool // it answers 429, and accepts nothing
	deliveries []delivery
}

// delivery is a message that has reached a customer.
type delivery struct {
	effectKey string
	body      []byte
}

func newProvider(t *testing.T) *provider {
	p := &provider{}
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	p.url = server.URL
	return p
}

func (p *provider) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	body, err := io.ReadAll(request.Body)
	p.lock.Lock()
	defer p.lock.Unlock()
	if err != nil || p.overloaded {
		response.WriteHeader(http.StatusTooManyRequests)
		return
	}
	p.deliveries = append(p.deliveries, delivery{request.Header.Get("Idempotency-Key"), body})
	_, _ = response.Write([]byte("{}"))
}

func (p *provider) setOverloaded(overloaded bool) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.overloaded = overloaded
}

// takeDeliveries returns the deliveries since the last call.
func (p *provider) takeDeliveries() []delivery {
	p.lock.Lock()
	defer p.lock.Unlock()
	taken := p.deliveries
	p.deliveries = nil
	return taken
}
