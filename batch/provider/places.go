package provider

import (
	"context"
	"slices"
	"sync"
	"time"
)

// places are the concurrent calls that a provider allows. Holders, such as the active partitions, share them. Holders
// below their share come first. A holder may exceed its share by one place for each of its calls that recently ended,
// and each hanging call halves that number. So hanging calls block only their holders' shares. No place stays free
// while a holder whose calls end wants it.
type places struct {
	all      int
	sharers  int           // minimum divisor of the shares
	patience time.Duration // a call that lasts longer counts as hanging

	mu      sync.Mutex
	taken   int
	holders map[string]*holder
	queue   []*applicant
}

// TenantsHolder is the holder of the calls that have a tenant. It has no share, because each tenant has its own.
const TenantsHolder = "tenants"

type holder struct {
	hasShare   bool
	has, wants int
	ended      int       // ended calls, halved by each hanging one
	last       time.Time // when one ended
}

// provenFor is how long an ended call counts: as long as a partition may need to read on.
const provenFor = time.Second

// may returns how many places the holder may have beyond its share.
func (h *holder) may(now time.Time) int {
	if now.Sub(h.last) > provenFor {
		return 0
	}
	return h.ended
}

type applicant struct {
	*holder
	granted chan struct{} // closed when the place is granted
}

func newPlaces(all, sharers int, patience time.Duration) *places {
	return &places{all: max(all, 1), sharers: max(sharers, 1), patience: patience, holders: map[string]*holder{}}
}

// resize takes effect when the next place is asked for or given back.
func (p *places) resize(all int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all = all
}

// take waits for a place.
func (p *places) take(ctx context.Context, name string) (giveBack func(), err error) {
	p.mu.Lock()
	h := p.holders[name]
	if h == nil {
		h = &holder{hasShare: name != TenantsHolder}
		p.holders[name] = h
	}
	a := &applicant{h, make(chan struct{})}
	h.wants++
	p.queue = append(p.queue, a)
	p.grant()
	p.mu.Unlock()

	select {
	case <-a.granted:
		since := time.Now()
		return func() { p.giveBack(h, time.Since(since) >= p.patience) }, nil
	case <-ctx.Done():
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.Index(p.queue, a); i >= 0 {
		p.queue = slices.Delete(p.queue, i, i+1)
		h.wants--
	} else { // granted meanwhile
		h.has--
		p.taken--
	}
	p.grant()
	return nil, ctx.Err()
}

func (p *places) giveBack(h *holder, hung bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	h.has--
	p.taken--
	if hung {
		h.ended /= 2
	} else {
		h.ended, h.last = min(h.ended+1, p.all), time.Now()
	}
	p.grant()
}

// grant gives free places to waiting holders in order, first to those below their share.
func (p *places) grant() {
	if len(p.queue) == 0 {
		return
	}
	now, active := time.Now(), 0
	for name, h := range p.holders {
		if h.has+h.wants > 0 {
			active++
		} else if h.may(now) == 0 {
			delete(p.holders, name)
		}
	}
	share := max(1, p.all/max(active, p.sharers))
	p.give(func(*holder) int { return share })
	p.give(func(h *holder) int { return share + h.may(now) })
}

// give grants free places, up to a maximum for each holder.
func (p *places) give(most func(*holder) int) {
	p.queue = slices.DeleteFunc(p.queue, func(a *applicant) bool {
		if p.taken >= p.all || (a.hasShare && a.has >= most(a.holder)) {
			return false
		}
		a.has++
		a.wants--
		p.taken++
		close(a.granted)
		return true
	})
}
