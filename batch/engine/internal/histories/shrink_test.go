package histories_test

import "slices"

// mostTries bounds shrinking to a minute or two.
const mostTries = 200

// shrink returns a simpler history that fails in the same way. It works on whole steps and switches: a try costs a
// history, and rapid's search through the drawn bits would need thousands.
func shrink(h history, fails func(history) bool) history {
	tries, better := 0, true
	try := func(change func(*history)) bool {
		simpler := history{h.config, slices.Clone(h.steps)}
		change(&simpler)
		if simpler.config == h.config && slices.Equal(simpler.steps, h.steps) || tries == mostTries {
			return false
		}
		tries++
		if !fails(simpler) {
			return false
		}
		h, better = simpler, true
		return true
	}
	for better {
		better = false
		for n := len(h.steps) / 2; n > 0; n /= 2 {
			for end := len(h.steps); end >= n; end -= n {
				try(func(h *history) { h.steps = slices.Delete(h.steps, end-n, end) })
			}
		}
		for name := range sorted(h.config.switches()) {
			try(func(h *history) { *h.config.switches()[name] = false })
		}
		try(func(h *history) { h.config.policy = 0 })
		try(func(h *history) { h.config.partitions = 0 })
		try(func(h *history) { h.config.program = 0 })
		for i := range h.steps {
			if !try(func(h *history) { h.steps[i] = step{action: h.steps[i].action} }) {
				try(func(h *history) { h.steps[i].weather = 0 })
				try(func(h *history) { h.steps[i].a = 0 })
				try(func(h *history) { h.steps[i].b = 0 })
			}
		}
	}
	return h
}
