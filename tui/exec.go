package tui

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
)

// execute gives the terminal to another program.
func (a *app) execute(asked screen.Exec) tea.Cmd {
	ended := func(err error) tea.Msg {
		if err == nil {
			return redraw{}
		}
		return screen.Toast{Kind: toast.Bad, Text: text.CleanLine(err.Error())}
	}
	if asked.Prompt == "" {
		return tea.ExecProcess(asked.Command, ended)
	}
	return tea.Exec(&promptedCommand{Exec: asked, ctx: a.env.Ctx, in: a.opts.In, out: a.opts.Out}, ended)
}

// promptedCommand is a program that talks to the person. It gets the terminal itself, and not the dashboard's wrapper of
// it, because it would not ask its questions through a pipe.
type promptedCommand struct {
	screen.Exec
	ctx context.Context
	in  io.Reader
	out io.Writer
}

func (*promptedCommand) SetStdin(io.Reader)  {}
func (*promptedCommand) SetStdout(io.Writer) {}
func (*promptedCommand) SetStderr(io.Writer) {}

// Run returns no error for an exit code, because the program has explained that itself.
func (c *promptedCommand) Run() error {
	c.Command.Stdin = c.in
	c.Command.Stdout = c.out
	c.Command.Stderr = c.out
	err := c.Command.Run()
	if hasRun := err == nil || errors.As(err, new(*exec.ExitError)); !hasRun {
		return err
	}
	if isEnding := c.ctx.Err() != nil; isEnding { // Ctrl-C has reached the dashboard too.
		return nil //nolint:nilerr // The dashboard ends by itself, and the command has not failed.
	}
	fmt.Fprintln(c.out, "\n"+c.Prompt)
	entered := make(chan struct{})
	go func() {
		defer close(entered)
		_, _ = bufio.NewReader(c.in).ReadString('\n') // A closed terminal ends the wait as well.
	}()
	select {
	case <-entered:
	case <-c.ctx.Done():
	}
	return nil
}
