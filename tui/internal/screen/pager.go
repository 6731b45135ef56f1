package screen

import (
	"os"
	"os/exec"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
)

// Exec runs a program on the terminal; the dashboard returns when it ends.
type Exec struct {
	Command *exec.Cmd
	// Prompt is printed afterwards, and the dashboard waits for Enter, so that the program's output can be read. Without
	// one it returns at once.
	Prompt string
}

// Pager shows a whole value, without control characters, in the user's pager.
func (e *Env) Pager(raw []byte) tea.Cmd {
	ctx := e.Ctx
	return func() tea.Msg {
		lines, _ := text.JSON(raw, len(raw))
		program := os.Getenv("PAGER")
		if program == "" {
			program = "less -S"
		}
		cmd := exec.CommandContext(ctx, "sh", "-c", program)
		cmd.Stdin = strings.NewReader(strings.Join(lines, "\n") + "\n")
		return Exec{Command: cmd}
	}
}
