package faultprovider

import (
	"maps"
	"slices"
)

// Totals sum up requests and deliveries.
type Totals struct {
	Requests   int64           `json:"requests"`
	Deliveries int64           `json:"deliveries"`
	Keys       int64           `json:"keys"`
	Twice      int64           `json:"twice"` // keys with more than one delivery
	Faults     map[Fault]int64 `json:"faults"`
}

// Count has the requests and deliveries of one key.
type Count struct {
	Key       string `json:"chave"`
	Requests  int    `json:"requests"`
	Delivered int    `json:"delivered"`      // deliveries after the provider's own deduplication
	Bodies    int    `json:"bodies"`         // 1: every request carried the same body; more: it changed
	Body      string `json:"body,omitempty"` // the last, if bodies are kept
}

// Count returns the counts of a key; zero if it never arrived.
func (p *Provider) Count(key string) Count {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := Count{Key: key}
	if r, ok := p.keys[key]; ok {
		c.Requests, c.Delivered, c.Bodies = int(r.requests), int(r.delivered), int(r.bodies)
		if r.extra != nil && len(r.extra.bodies) > 0 {
			c.Body = string(r.extra.bodies[len(r.extra.bodies)-1])
		}
	}
	return c
}

// Delivered returns how often the provider acted on a key.
func (p *Provider) Delivered(key string) int { return p.Count(key).Delivered }

// Requests returns how often a key arrived.
func (p *Provider) Requests(key string) int { return p.Count(key).Requests }

// Bodies returns the request bodies of a key in order, if they are kept.
func (p *Provider) Bodies(key string) [][]byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r, ok := p.keys[key]; ok && r.extra != nil {
		return slices.Clone(r.extra.bodies)
	}
	return nil
}

// Keys returns all keys that arrived, sorted.
func (p *Provider) Keys() []string {
	p.mu.Lock()
	keys := make([]string, 0, len(p.keys))
	for key, r := range p.keys {
		if r.requests > 0 { // otherwise only scripted
			keys = append(keys, key)
		}
	}
	p.mu.Unlock()
	slices.Sort(keys)
	return keys
}

// Totals returns the sums over all keys.
func (p *Provider) Totals() Totals {
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.totals
	t.Faults = maps.Clone(t.Faults)
	return t
}

// Rules returns the current rules.
func (p *Provider) Rules() []Rule {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]Rule{}, p.rules...)
}
