package report

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"reprise.dev/reprise/batch/base/secret"
)

// Health configures a dead man's switch: a service that is pinged at each slot, and alerts when a ping is missing.
type Health struct {
	Ping    secret.Ref `toml:"ping"`    // on success; {schedule} is replaced by the schedule's name
	Start   secret.Ref `toml:"start"`   // "": ping with /start
	Failure secret.Ref `toml:"failure"` // "": ping with /fail
}

// Signal is the kind of a ping.
type Signal int

// The signals.
const (
	PingStarted Signal = iota
	PingSucceeded
	PingFailed
)

// address returns the URL of a signal.
func (h Health) address(schedule string, s Signal) (string, error) {
	ref, suffix := h.Ping, ""
	switch {
	case s == PingStarted && h.Start != "":
		ref = h.Start
	case s == PingStarted:
		suffix = "/start"
	case s == PingFailed && h.Failure != "":
		ref = h.Failure
	case s == PingFailed:
		suffix = "/fail"
	}
	text, err := ref.Read()
	if err != nil {
		return "", err
	}
	text = strings.ReplaceAll(text, "{schedule}", url.PathEscape(schedule))
	path, query, found := strings.Cut(text, "?")
	path += suffix
	if found {
		path += "?" + query
	}
	return path, nil
}

// Pings calls the service in the background. A lost ping causes a false alarm, never a missed one.
type Pings struct {
	health Health
	log    *slog.Logger
	pauses []time.Duration // before each attempt
	calls  sync.WaitGroup
	newest sync.Map // schedule name to a channel that is closed when its newest signal has been dealt with
}

// NewPings returns the client of the service; nil if none is configured.
func NewPings(h Health, log *slog.Logger) *Pings {
	if h.Ping == "" {
		return nil
	}
	return &Pings{health: h, log: log, pauses: []time.Duration{0, time.Second, 5 * time.Second, 25 * time.Second}}
}

// Ping sends a signal for a schedule. The service hears of one schedule in order: a start that came after its end would
// look like a task that hangs. What a newer signal outdates is not tried again, a failure always is.
func (p *Pings) Ping(schedule string, s Signal) { p.send(schedule, s, "") }

// Fail is [Pings.Ping] for a failure, with a reason in the request's body.
func (p *Pings) Fail(schedule, reason string) { p.send(schedule, PingFailed, reason) }

func (p *Pings) send(schedule string, s Signal, reason string) {
	if p == nil {
		return
	}
	mine := make(chan struct{})
	before, waits := p.newest.Swap(schedule, mine)
	p.calls.Go(func() {
		defer close(mine)
		if waits {
			<-before.(chan struct{})
		}
		var err error
		for _, pause := range p.pauses {
			time.Sleep(pause)
			err = p.call(schedule, s, reason)
			if err != nil && reason != "" { // some services only take GET
				err = p.call(schedule, s, "")
			}
			if err == nil {
				return
			}
			if newest, _ := p.newest.Load(schedule); newest != mine && s != PingFailed {
				return
			}
		}
		p.log.Error("the health service was not reached", "schedule", schedule, "error", err)
	})
}

func (p *Pings) call(schedule string, s Signal, body string) error {
	address, err := p.health.address(schedule, s)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(body))
	if err != nil {
		return quiet(err)
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return quiet(err)
	}
	defer answer.Body.Close()
	if answer.StatusCode/100 != 2 {
		return fmt.Errorf("it answered %d", answer.StatusCode)
	}
	return nil
}

// Wait waits a short time for running pings.
func (p *Pings) Wait() {
	if p == nil {
		return
	}
	done := make(chan struct{})
	go func() { p.calls.Wait(); close(done) }()
	select {
	case <-done:
	case <-time.After(3 * time.Second):
	}
}
