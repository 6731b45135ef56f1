package screen

import (
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/layout"
)

// HostName returns the name of a process in lists.
func HostName(h record.Host) string {
	// The role of a pass is stored as "once", which means nothing beside the name of a machine.
	return text.Clean(h.Machine) + " " + text.Clean(strings.Replace(h.Role, "once", "run --once", 1))
}

// HostLine returns a line about a process, with its full identity if there is room.
func (e *Env) HostLine(line string, h record.Host, w int) string {
	which := text.Truncate("pid "+strconv.Itoa(h.PID)+" "+text.Clean(h.Version), max(w-text.Width(line)-1, 0))
	return text.Spread(line, e.Theme.Muted.Render(which), w)
}

// HostDiffers warns of a process with another configuration, listing its keys; empty without a difference.
func (e *Env) HostDiffers(moved []record.Difference, w int) layout.Block {
	if len(moved) == 0 {
		return nil
	}
	keys := make([]string, len(moved))
	for i, d := range moved {
		keys[i] = text.Clean(d.Key)
	}
	return e.Indented(e.Theme.Warning+" "+e.S(text.HostDiffers, strings.Join(keys, ", ")), e.Theme.Warn, w)
}

// HostNames returns the width of the processes' names, up to most.
func HostNames(hosts []record.Host, most int) int {
	names := 0
	for _, h := range hosts {
		names = max(names, min(text.Width(HostName(h)), most))
	}
	return names
}
