package record

import (
	"maps"

	"reprise.dev/reprise/batch/message"
)

// Plus returns the sum of both.
func (c Counters) Plus(o Counters) Counters {
	c.Effects, c.InHand = maps.Clone(c.Effects), nil
	c.Orphans = maps.Clone(c.Orphans)
	c.Add(o)
	return c
}

// Add adds o to c.
func (c *Counters) Add(o Counters) {
	c.Read += o.Read
	c.Passed += o.Passed
	c.Written += o.Written
	c.Unchanged += o.Unchanged
	c.Newer += o.Newer
	c.Waiting += o.Waiting
	c.Poison += o.Poison
	c.OtherMode += o.OtherMode
	c.AddEffects(o.Effects)
	for kind, n := range o.Orphans {
		if c.Orphans == nil {
			c.Orphans = map[string]int64{}
		}
		c.Orphans[kind] += n
	}
}

func (c *Counters) AddEffects(kinds map[string]EffectCounters) {
	if c.Effects == nil {
		c.Effects = make(map[string]EffectCounters, len(kinds))
	}
	for kind, e := range kinds {
		c.Effects[kind] = c.Effects[kind].Plus(e)
	}
}

// Plus returns the sum of both.
func (e EffectCounters) Plus(o EffectCounters) EffectCounters {
	return EffectCounters{
		Applied: e.Applied + o.Applied, Registered: e.Registered + o.Registered, Refused: e.Refused + o.Refused,
		RefusedBefore: e.RefusedBefore + o.RefusedBefore, TooOld: e.TooOld + o.TooOld,
		Uncertain: e.Uncertain + o.Uncertain, Suppressed: e.Suppressed + o.Suppressed,
		Superseded: e.Superseded + o.Superseded, Pending: e.Pending + o.Pending, Differs: e.Differs + o.Differs,
		Held: e.Held + o.Held, Repeats: e.Repeats + o.Repeats, Unknown: e.Unknown + o.Unknown,
		Unsure: e.Unsure + o.Unsure, Barred: e.Barred + o.Barred, Waiting: e.Waiting + o.Waiting,
		Blocked: e.Blocked + o.Blocked, EarlierMissing: e.EarlierMissing + o.EarlierMissing,
		LaterSent: e.LaterSent + o.LaterSent, Overtaken: e.Overtaken + o.Overtaken,
	}
}

// Balanced reports whether every event read is in exactly one of the other counters.
func (c Counters) Balanced() bool {
	return c.Read == c.Passed+c.Written+c.Unchanged+c.Newer+c.Poison
}

// Total adds up the counters of all partitions.
func Total(parts []Partition) Counters {
	var sum Counters
	for _, p := range parts {
		sum.Add(p.Counters)
	}
	return sum
}

// AllEffects adds up the effects of all kinds.
func (c Counters) AllEffects() (sum EffectCounters) {
	for _, e := range c.Effects {
		sum = sum.Plus(e)
	}
	return sum
}

// OrderWarnings lists what a simulation found about the order of effects.
func (c Counters) OrderWarnings() []message.Message {
	e := c.AllEffects()
	return message.OrderWarnings(e.Blocked, e.EarlierMissing, e.LaterSent)
}
