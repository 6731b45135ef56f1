package provider

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/teamcode/child"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// command is the transport through the team's processes. Each has one request at a time, so that ending one leaves a
// single effect in doubt.
type command struct {
	limits  *limits
	options child.Options
	mask    secret.Mask // of its variables

	mu   sync.Mutex
	idle []*child.Process
}

const commandMemory = 4096 // MB

func newCommand(l *limits) (*command, []error) {
	env, err := child.Variables(l.Env)
	if err != nil {
		return nil, []error{fmt.Errorf("env: %w", err)}
	}
	values := make([]string, len(env))
	for i, variable := range env {
		_, values[i], _ = strings.Cut(variable, "=")
	}
	return &command{
		limits: l, mask: secret.NewMask(values...),
		options: child.Options{Command: l.Command, Folder: l.Folder, Env: env, Memory: commandMemory},
	}, nil
}

// take returns a process that has just answered: one that died while idle must not make an effect uncertain.
func (c *command) take(ctx context.Context) (*child.Process, error) {
	if process := c.takeIdle(); process != nil {
		if process.Ping(ctx) == nil {
			return process, nil
		}
		process.End()
	}
	process, err := child.Start(ctx, c.options)
	if errors.Is(err, context.DeadlineExceeded) {
		err = errors.Join(err, bilingual.New(
			"its start counts towards the timeout: if it is only slow, raise timeout, or start fewer processes with concurrency = 2",
			"o início dele conta no timeout: se ele só é lento, aumente timeout, ou inicie menos processos com concurrency = 2"))
	}
	return process, c.masked(err)
}

// masked drops the causes of an error that names a secret, because messages are built from those.
func (c *command) masked(err error) error {
	if hidden := c.mask.Error(err); err != nil && hidden.Error() != err.Error() {
		return errors.New(hidden.Error())
	}
	return err
}

func (c *command) takeIdle() (process *child.Process) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n := len(c.idle); n > 0 {
		process, c.idle = c.idle[n-1], c.idle[:n-1]
	}
	return process
}

func (c *command) giveBack(process *child.Process) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, process)
}

func (c *command) close() {
	for process := c.takeIdle(); process != nil; process = c.takeIdle() {
		process.End()
	}
}

func (c *command) send(ctx context.Context, a ledger.Attempt, r request) (json.RawMessage, error) {
	deadline, _ := ctx.Deadline()
	line, err := json.Marshal(map[string]any{
		"id": a.Key, "kind": r.kind, "attempt": a.Number, "content": json.RawMessage(r.body),
		"deadline": deadline.UTC().Format("2006-01-02T15:04:05.000Z"),
	})
	if err != nil {
		return nil, ledger.NotSent(err)
	}
	process, err := c.take(ctx)
	if err != nil {
		return nil, ledger.NotSent(err)
	}
	if err := tooLate(ctx); err != nil {
		c.giveBack(process)
		return nil, ledger.NotSent(err)
	}
	var answers [][]byte
	err = process.Exchange(ctx, append(line, '\n'), c.limits.Timeout, func(line []byte) error {
		if answers = append(answers, bytes.Clone(line)); len(answers) > 1 {
			return message.NewError(message.AnsweredTwice())
		}
		return nil
	})
	said, reason := commandReading(a.Key, answers)
	if reason == "" && said.is != readUncertain && err == nil {
		c.giveBack(process)
	} else if words := process.End(); words != "" { // its SDK may still hold the request, and send it later
		err = errors.Join(err, errors.New(words))
	}
	switch {
	case reason != "":
		return nil, &ledger.AmbiguousError{
			Reason: silence(ctx, reason), Err: c.masked(err),
			Answer: evidence(storable(bytes.Join(answers, []byte("\n"))), c.mask),
		}
	case said.is == readNotSent:
		return nil, c.limits.turnedAway(ctx, c.masked(fmt.Errorf("%v", said.value)), ofEither, false)
	case said.is == readReceipt:
		return said.outcome(reply{}) // unmasked: an id may contain a variable's value, such as a region
	}
	return said.outcome(reply{mask: c.mask})
}

// commandReading reads the lines of an answer; or it returns the reason why they prove nothing.
func commandReading(key string, lines [][]byte) (said reading, reason string) {
	if len(lines) == 0 {
		return said, ledger.ReasonPanic
	}
	answer, _ := jq.Decode(lines[0]) // nil has no members
	members, _ := answer.(map[string]any)
	said, ok := readingOf(members["result"])
	switch {
	case len(lines) > 1 || members["id"] != key || len(members) != 2:
		return said, ReasonGarbled
	case members["error"] != nil:
		return said, ledger.ReasonUnknown
	case !ok || said.value == false || said.value == "":
		return said, ReasonGarbled
	}
	return said, ""
}
