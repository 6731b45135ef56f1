package cmd

import (
	"bufio"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/creack/pty"

	"reprise.dev/reprise/batch/text"
)

const (
	controlC = "\x03"
	// askedAboutGroup ends the question about a group of leftovers.
	askedAboutGroup = "or Enter to leave it:"
)

var questionEnd = regexp.MustCompile(
	`(\(y/n\)( \[n\])?|or Enter to leave it|Note for the record( \[[^]]*\])?|for a later step):$`)

// dialogue is a command in a pty.
type dialogue struct {
	*site
	process  *exec.Cmd
	terminal *os.File
	screen   *bufio.Reader
	shown    strings.Builder
	width    int
}

// atTerminal starts a command. With a width of 0 it breaks no line.
func (s *site) atTerminal(width uint16, args ...string) *dialogue {
	s.t.Helper()
	d := &dialogue{site: s, process: s.command(args...), width: int(width)}
	d.process.Env = append(d.process.Environ(), "TERM=dumb")
	var err error
	d.terminal, err = pty.StartWithSize(d.process, &pty.Winsize{Cols: width})
	s.must(err)
	d.screen = bufio.NewReader(d.terminal)
	deadline := endBy(d.process, 3*time.Minute)
	s.t.Cleanup(func() {
		deadline.Stop()
		_ = d.process.Process.Kill() // It has ended unless the test has failed.
		d.terminal.Close()
	})
	return d
}

// nextQuestion returns the words up to the end of a question, or "" once the command has ended.
func (d *dialogue) nextQuestion() string {
	for from := d.shown.Len(); ; {
		part, err := d.screen.ReadString(':')
		d.shown.WriteString(part)
		if err != nil { // A terminal ends with an error.
			return ""
		}
		if words := strings.Join(strings.Fields(d.shown.String()[from:]), " "); questionEnd.MatchString(words) {
			return words
		}
	}
}

func (d *dialogue) types(answer string) {
	d.t.Helper()
	if answer != controlC {
		answer += "\n"
	}
	_, err := d.terminal.WriteString(answer)
	d.must(err)
}

// asks waits for the next question, which must come with some words.
func (d *dialogue) asks(words string) {
	d.t.Helper()
	if question := d.nextQuestion(); question == "" || !strings.Contains(question, words) {
		d.t.Fatalf("the next question lacks %q:\n%s", words, &d.shown)
	}
}

// answers takes pairs of some words of a question, and what a person types.
func (d *dialogue) answers(pairs ...string) *dialogue {
	d.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		d.asks(pairs[i])
		d.types(pairs[i+1])
	}
	return d
}

// ends allows no further question, and returns all that the terminal has shown.
func (d *dialogue) ends(code int) string {
	d.t.Helper()
	if d.nextQuestion() != "" {
		d.t.Fatalf("a further question:\n%s", &d.shown)
	}
	return d.hasEnded(code)
}

func (d *dialogue) hasEnded(code int) string {
	d.t.Helper()
	_ = d.process.Wait() // ProcessState has the exit code.
	shown := d.shown.String()
	if exit := d.process.ProcessState.ExitCode(); exit != code {
		d.t.Fatalf("exit %d, want %d\n%s", exit, code, shown)
	}
	for line := range strings.Lines(shown) {
		// A terminal itself breaks what is typed, and the log.
		isOwn := !strings.HasPrefix(line, "time=") && !strings.Contains(line, askedAboutGroup) && !strings.Contains(line, "]: ")
		hasLongPath := strings.Contains(line, os.TempDir())
		if d.width > 0 && text.Width(strings.TrimRight(line, "\r\n")) > d.width && isOwn && !hasLongPath {
			d.t.Errorf("wider than the terminal: %s", line)
		}
	}
	return shown
}

// repairsAtTerminal answers the questions for a yes or a no, leaves each group of leftovers as it is, and returns all
// that the terminal showed.
func (s *site) repairsAtTerminal(code int, answers string, args ...string) string {
	s.t.Helper()
	d := s.atTerminal(0, args...)
	for question := d.nextQuestion(); question != ""; question = d.nextQuestion() {
		if strings.HasSuffix(question, askedAboutGroup) {
			d.types("")
			continue
		}
		if answers == "" {
			s.t.Fatalf("a further question:\n%s", &d.shown)
		}
		if s.beforeAnswer != nil {
			s.beforeAnswer()
		}
		d.types(answers[:1])
		answers = answers[1:]
	}
	if answers != "" {
		s.t.Fatalf("no question for %q:\n%s", answers, &d.shown)
	}
	return d.hasEnded(code)
}
