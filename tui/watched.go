package tui

import (
	"os"
	"time"

	tea "charm.land/bubbletea/v2"
)

// watched is the terminal's input. It detects a closed terminal, which reads as empty for ever, so that bubbletea would
// wait for ever. It also announces the arrival of keys.
type watched struct {
	*os.File
	gone        func()
	send        func(tea.Msg)
	arrived     time.Time // when the keys that wait to be read were noticed; zero: none wait
	burstGoesOn bool      // the last read filled the buffer, so the next one returns keys that were already waiting
}

// Read is called when input waits. It first returns nothing, because bubbletea reads ahead: it takes the empty result
// only after it has delivered all earlier keys, which the announcement must not overtake.
func (w *watched) Read(p []byte) (int, error) {
	if !w.burstGoesOn && w.arrived.IsZero() {
		w.arrived = time.Now()
		return 0, nil
	}
	n, err := w.File.Read(p)
	if n > 0 && !w.burstGoesOn {
		w.announce(keysArrived(w.arrived))
	}
	w.arrived = time.Time{}
	w.burstGoesOn = n == len(p)
	if err != nil && n == 0 {
		w.gone()
	}
	return n, err
}

// announce queues the arrival ahead of its keys. It waits only briefly for the event loop, because that itself waits
// for the reader before it hands the terminal to another program.
func (w *watched) announce(arrival keysArrived) {
	const longestWait = 100 * time.Millisecond
	taken := make(chan struct{})
	go func() {
		defer close(taken)
		w.send(arrival)
	}()
	select {
	case <-taken:
	case <-time.After(longestWait):
	}
}
