package sheet

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/charmbracelet/x/term"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// Ask returns a line from the terminal, or the proposal for an empty one.
func (s Sheet) Ask(ctx context.Context, question bilingual.Text, proposal string) (string, error) {
	prompt := s.S(question)
	if proposal != "" {
		prompt += " [" + text.CleanLine(proposal) + "]"
	}
	// A terminal gives one line a read, so the buffer swallows no later answer.
	line, err := s.answer(ctx, prompt, func() ([]byte, error) { return bufio.NewReader(os.Stdin).ReadBytes('\n') })
	return cmp.Or(strings.TrimSpace(line), proposal), err
}

// Agrees reports whether the answer is yes, in either language. An empty one is no.
func (s Sheet) Agrees(ctx context.Context, question bilingual.Text) (bool, error) {
	answer, err := s.Ask(ctx, question, "n")
	return err == nil && IsYes(answer), err
}

// IsYes reports whether an answer says yes, in either language.
func IsYes(answer string) bool {
	return slices.Contains([]string{"y", "yes", "s", "sim"}, strings.ToLower(answer))
}

// AskHidden returns a line that the terminal does not show.
func (s Sheet) AskHidden(ctx context.Context, question bilingual.Text) (string, error) {
	state, err := term.GetState(os.Stdin.Fd())
	if err != nil {
		return "", err
	}
	defer func() {
		_ = term.Restore(os.Stdin.Fd(), state) // after Ctrl-C the read never returns to do it
		fmt.Fprintln(s.Writer)
	}()
	return s.answer(ctx, s.S(question), func() ([]byte, error) { return term.ReadPassword(os.Stdin.Fd()) })
}

// answer takes Ctrl-C and the end of the input for an interruption.
func (s Sheet) answer(ctx context.Context, prompt string, read func() ([]byte, error)) (string, error) {
	console.Stderr().Flush(console.LastWords) // notes come before the question
	fmt.Fprint(s.Writer, s.fitted(prompt+":")+" ")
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
	fmt.Fprintln(s.Writer)
	return "", exit.Silent(exit.Interrupted)
}
