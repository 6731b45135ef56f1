// Package child runs a team's code, a handler or a transport, as a process that exchanges batches of lines. The process
// gets only the named variables, and its whole group ends with this program, even if that is killed.
package child

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// supervise starts the command ("$2"…) with at most $1 kB of memory. It ends all processes of its group when the
// command ends, or when this program ends, which closes standard input. Lines come on descriptor 3.
const supervise = `
ulimit -c 0
ulimit -d "$1" 2>/dev/null
shift
{ "$@" <&3 3<&-; echo "exit status $?" >&2; kill -9 0; } &
exec 3<&- >&-
read -r _
kill -9 0`

const (
	startTime   = 30 * time.Second // for the answer to an empty batch, on a busy machine
	maxAnswer   = 16 << 20         // bytes of one line
	maxAnswers  = 64 << 20         // bytes of a batch
	drainedTime = 2 * time.Second  // for processes outside the group that keep standard error open
)

// Options describe a process.
type Options struct {
	Command []string
	Folder  string
	Env     []string // from [Variables]
	Memory  int      // in MB
	// Greets reports whether a line may come in answer to an empty batch; nil: none may.
	Greets func(line []byte) bool
}

// Process is one process, for one caller at a time.
type Process struct {
	cmd     *exec.Cmd
	life    *os.File // the process ends when this closes
	lines   *os.File
	out     *os.File
	answers *bufio.Scanner
	said    *tail
	greets  func(line []byte) bool
}

// Start starts a process, and waits for its answer to an empty batch.
func Start(ctx context.Context, o Options) (*Process, error) {
	if err := keepPrivate(); err != nil {
		return nil, fmt.Errorf("hide the environment: %w", err)
	}
	alive, life, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer alive.Close()
	in, lines, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, life.Close())
	}
	defer in.Close()
	out, answers, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, life.Close(), lines.Close())
	}
	defer answers.Close()
	p := &Process{life: life, lines: lines, out: out, answers: bufio.NewScanner(out), said: &tail{}, greets: o.Greets}
	p.answers.Buffer(nil, maxAnswer)
	p.cmd = exec.Command("/bin/sh", append([]string{"-c", supervise, "sh", strconv.Itoa(o.Memory << 10)},
		o.Command...)...)
	p.cmd.Dir, p.cmd.Env = o.Folder, slices.Concat([]string{"PATH=" + os.Getenv("PATH")}, always, o.Env)
	p.cmd.Stdin, p.cmd.Stdout, p.cmd.Stderr, p.cmd.ExtraFiles = alive, answers, p.said, []*os.File{in}
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	p.cmd.WaitDelay = drainedTime
	if err := p.cmd.Start(); err != nil {
		return nil, errors.Join(bilingual.Errorf("start %s: %w", "iniciar %s: %w", o.Command[0], err), life.Close(), lines.Close(),
			out.Close())
	}
	answers.Close() // otherwise its end would not be noticed
	if err := p.Ping(ctx); err != nil {
		wrong := []error{bilingual.Errorf(
			"%s does not answer an empty batch, which is an empty line, by an empty line at once: %w",
			"%s não responde a um lote vazio, que é uma linha vazia, com uma linha vazia imediata: %w",
			strings.Join(o.Command, " "), err,
		)}
		for said := range strings.Lines(p.End()) {
			wrong = append(wrong, errors.New(strings.TrimSuffix(said, "\n")))
		}
		return nil, errors.Join(wrong...)
	}
	return p, nil
}

// Ping exchanges an empty batch.
func (p *Process) Ping(ctx context.Context) error {
	return p.Exchange(ctx, nil, startTime, func(line []byte) error {
		if p.greets != nil && p.greets(line) {
			return nil
		}
		return message.NewError(message.NoAnswer(message.Excerpt(string(line))))
	})
}

// End ends the process with its group, and returns the end of its standard error.
func (p *Process) End() string {
	p.kill()
	p.life.Close()
	p.lines.Close()
	p.out.Close()
	_ = p.cmd.Wait() // standard error shows how it ended
	return p.said.String()
}

// kill ends the group, and stops waiting for an answer, which a process outside the group could keep open. The group's
// number stays reserved until [Process.End] has waited for its leader.
func (p *Process) kill() {
	_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL)
	_ = p.out.SetReadDeadline(time.Now())
}

// Exchange writes lines and an empty one, and passes each line of the answer to see, until an empty one. After an
// error the process must be ended.
func (p *Process) Exchange(ctx context.Context, lines []byte, timeout time.Duration, see func([]byte) error) error {
	if len(lines) > 0 {
		p.said.reset()
	}
	timed, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer context.AfterFunc(timed, p.kill)()
	go func() { _, _ = p.lines.Write(append(lines, '\n')) }() // a failed write leads to missing answers
	for size := 0; p.answers.Scan(); {
		line := p.answers.Bytes()
		if len(line) == 0 {
			return nil
		}
		if size += len(line); size > maxAnswers {
			return message.NewError(message.LongAnswer(maxAnswers >> 20))
		}
		if err := see(line); err != nil {
			return err
		}
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case timed.Err() != nil:
		return message.NewError(message.SlowAnswer(timeout))
	case errors.Is(p.answers.Err(), bufio.ErrTooLong):
		return message.NewError(message.LongAnswer(maxAnswer >> 20))
	}
	return message.NewError(message.ProcessEnded())
}

// always are the variables that every process receives. Apart from PATH they are the same on every host.
var always = []string{
	"HOME=/nonexistent", "LANG=C.UTF-8", "TZ=UTC", "PYTHONDONTWRITEBYTECODE=1", "PYTHONHASHSEED=0", "PYTHONUTF8=1",
}

// Variables returns the configured variables with their values.
func Variables(names []string) ([]string, error) {
	var all []string
	for _, name := range names {
		value, ok := os.LookupEnv(name)
		if !ok {
			return nil, bilingual.Errorf(
				"environment variable %s, which the command is to get, is not set",
				"a variável de ambiente %s, que o comando deve receber, não está definida",
				name,
			)
		}
		all = append(all, name+"="+value)
	}
	return all, nil
}
