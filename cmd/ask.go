package cmd

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/charmbracelet/x/term"

	"reprise.dev/reprise/tui/text"
)

// attended reports whether a person at a terminal can answer questions.
func (a *app) attended() bool {
	return !a.json && term.IsTerminal(os.Stdin.Fd()) && term.IsTerminal(os.Stdout.Fd())
}

// ask returns a line from the terminal, or the proposal for an empty one.
func (s sheet) ask(ctx context.Context, question text.Text, proposal string) (string, error) {
	prompt := s.S(question)
	if proposal != "" {
		prompt += " [" + printable(proposal) + "]"
	}
	// A terminal gives one line a read, so the buffer swallows no later answer.
	line, err := s.answer(ctx, prompt, func() ([]byte, error) { return bufio.NewReader(os.Stdin).ReadBytes('\n') })
	return cmp.Or(strings.TrimSpace(line), proposal), err
}

// agrees reports whether the answer is yes, in either language. An empty one is no.
func (s sheet) agrees(ctx context.Context, question text.Text) (bool, error) {
	answer, err := s.ask(ctx, question, "n")
	return err == nil && slices.Contains([]string{"y", "yes", "s", "sim"}, strings.ToLower(answer)), err
}

// askHidden returns a line that the terminal does not show.
func (s sheet) askHidden(ctx context.Context, question text.Text) (string, error) {
	state, err := term.GetState(os.Stdin.Fd())
	if err != nil {
		return "", err
	}
	defer func() {
		_ = term.Restore(os.Stdin.Fd(), state) // after Ctrl-C the read never returns to do it
		fmt.Fprintln(s.w)
	}()
	return s.answer(ctx, s.S(question), func() ([]byte, error) { return term.ReadPassword(os.Stdin.Fd()) })
}

// answer takes Ctrl-C and the end of the input for an interruption.
func (s sheet) answer(ctx context.Context, prompt string, read func() ([]byte, error)) (string, error) {
	stderr().Flush(lastWords) // notes come before the question
	fmt.Fprint(s.w, prompt+": ")
	lines := make(chan string, 1)
	go func() {
		defer close(lines)
		if line, err := read(); err == nil {
			lines <- string(line)
		}
	}()
	select {
	case line, ok := <-lines:
		if ok {
			return line, nil
		}
	case <-ctx.Done():
	}
	fmt.Fprintln(s.w)
	return "", silent(exitInterrupted)
}
