package process

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/teamcode/child"
	"reprise.dev/reprise/schema/bilingual"
)

// Options describe the process.
type Options struct {
	Command []string      // program and arguments
	Folder  string        // working directory; its files determine the results. "": its stated version does
	Files   []string      // patterns of the files and folders in it that do; nil: all
	Env     []string      // names of the variables that it receives
	Timeout time.Duration // of an answer; 0: 3 s
	Memory  int           // limit in MB, where the system supports one; 0: 1024
}

// Program interprets events with processes, one for each concurrent caller.
type Program struct {
	o      Options
	env    []string // values of the named variables
	files  digests
	mu     sync.Mutex
	idle   []*worker
	closed bool
	failed map[string]replay.Result // by event: those on which a fresh process failed

	hasStarted   bool
	version      string // as its first process has stated it
	identifying  sync.Once
	unidentified error
}

// Open reads the files of the process, but does not start it. See [Program.Check].
func Open(o Options) (*Program, error) {
	if o.Timeout == 0 {
		o.Timeout = 3 * time.Second
	}
	if o.Memory == 0 {
		o.Memory = 1024
	}
	if len(o.Command) == 0 {
		return nil, bilingual.Errorf("no command", "nenhum comando")
	}
	env, err := child.Variables(o.Env)
	if err != nil {
		return nil, err
	}
	p := &Program{o: o, env: env, failed: map[string]replay.Result{}}
	if p.isElsewhere() {
		return p, nil
	}
	if p.files, err = digest(o.Folder, o.Files); err != nil {
		return nil, err
	}
	return p, nil
}

// Meaning returns the settings that determine the results: the command, a digest of its folder, and its variables.
// Without a folder they are the command and its version, for which the first call starts a process. The variables then
// serve to reach the code, and may differ between hosts.
func (p *Program) Meaning() map[string]string {
	if p.isElsewhere() {
		version := cmp.Or(p.StatedVersion(), unknownVersion)
		return map[string]string{"command": strings.Join(p.o.Command, " "), "version": version}
	}
	m := map[string]string{
		"command": strings.Join(p.o.Command, " "), "files": p.files.files, "env": hashOf(strings.Join(p.env, "\n")),
	}
	if then := p.files.asWritten; then != "" && then != p.files.files {
		m["files"+record.AsWritten] = then
	}
	return m
}

// Check starts a process, unless one is idle, and returns the error of a failing one.
func (p *Program) Check(ctx context.Context) error {
	w, err := p.take(ctx)
	if err == nil {
		p.giveBack(w)
	}
	return err
}

// Close ends all processes.
func (p *Program) Close() {
	p.mu.Lock()
	idle := p.idle
	p.idle, p.closed = nil, true
	p.mu.Unlock()
	for _, w := range idle {
		w.End()
	}
}

// A batch is small enough to be retried event by event, and large enough that the pipe costs little.
const (
	batchEvents = 500
	batchBytes  = 1 << 20
)

// Project returns the result of each event. Its own error concerns no event: the context ended, or no process starts.
func (p *Program) Project(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	results := make([]replay.Result, 0, len(events))
	for len(events) > 0 {
		if r, ok := p.known(events[0]); ok {
			results, events = append(results, r), events[1:]
			continue
		}
		n := p.batchOf(events)
		answers, err := p.ask(ctx, events[:n])
		if err != nil {
			return nil, err
		}
		results, events = append(results, answers...), events[n:]
	}
	return results, nil
}

// known returns the result of an event on which a process failed before. Finding such events is slow if processes hang,
// and a caller with many of them gives up and retries: the memory lets each attempt get further.
func (p *Program) known(e replay.Event) (replay.Result, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.failed) == 0 {
		return replay.Result{}, false
	}
	r, ok := p.failed[identity(e)]
	return r, ok
}

func (p *Program) remember(e replay.Event, r replay.Result) {
	const most = 10_000
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.failed) == most {
		clear(p.failed)
	}
	p.failed[identity(e)] = r
}

func identity(e replay.Event) string { return e.ID + " " + hashOf(string(e.Payload)+string(e.Before)) }

// batchOf returns how many of the events form the next batch. Their ids are distinct, because answers refer to them.
func (p *Program) batchOf(events []replay.Event) int {
	seen, bytes := make(map[string]bool, min(len(events), batchEvents)), 0
	for i, e := range events {
		if bytes += len(e.Payload); i > 0 && (i == batchEvents || bytes > batchBytes || seen[e.ID]) {
			return i
		}
		if _, failed := p.known(e); failed {
			return i
		}
		seen[e.ID] = true
	}
	return len(events)
}

// ask processes a batch, and retries event by event if that fails.
func (p *Program) ask(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	for {
		w, err := p.take(ctx)
		if err != nil {
			return nil, err
		}
		first := !w.asked
		results, err := w.ask(ctx, events, p.o.Timeout)
		if err == nil {
			p.giveBack(w)
			return results, nil
		}
		said := w.End()
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, errOtherVersion):
			return nil, err
		case len(events) > 1:
			return p.askEach(ctx, events)
		case first: // a fresh process failed on this event alone
			reason := message.ProcessFailed(message.Of(err), said)
			result := replay.Result{Err: message.Refuse(reason, err)}
			p.remember(events[0], result)
			return []replay.Result{result}, nil
		}
	}
}

func (p *Program) askEach(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	results := make([]replay.Result, 0, len(events))
	for i := range events {
		answer, err := p.ask(ctx, events[i:i+1])
		if err != nil {
			return nil, err
		}
		results = append(results, answer...)
	}
	return results, nil
}

// take returns an idle process, or starts one.
func (p *Program) take(ctx context.Context) (*worker, error) {
	p.mu.Lock()
	if n := len(p.idle); n > 0 {
		w := p.idle[n-1]
		p.idle = p.idle[:n-1]
		p.mu.Unlock()
		return w, nil
	}
	p.mu.Unlock()
	if p.isElsewhere() {
		if err := p.identify(); err != nil {
			return nil, err
		}
		return p.start(ctx, "/")
	}
	folder, err := resolve(p.o.Folder) // once, so that the process runs the files that were read
	if err != nil {
		return nil, err
	}
	switch files, err := digest(folder, p.o.Files); {
	case err != nil:
		return nil, err
	case files.files != p.files.files:
		return nil, bilingual.Errorf(
			"files in %s changed since this program started: start it again",
			"arquivos em %s mudaram desde que este programa começou: reinicie-o",
			p.o.Folder,
		)
	}
	return p.start(ctx, folder)
}

// start starts a process in a folder, and hears its version.
func (p *Program) start(ctx context.Context, folder string) (*worker, error) {
	var stated gjson.Result
	started, err := child.Start(ctx, child.Options{
		Command: p.o.Command, Folder: folder, Env: p.env, Memory: p.o.Memory,
		Greets: func(line []byte) (is bool) {
			if !stated.Exists() {
				stated, is = statement(line)
			}
			return is
		},
	})
	if err != nil {
		return nil, err
	}
	if stated.Exists() {
		err = checkVersion(stated)
	}
	if err == nil {
		err = p.admit(stated.Str)
	}
	if err != nil {
		started.End()
		return nil, err
	}
	return &worker{Process: started, admit: p.admit}, nil
}

func (p *Program) giveBack(w *worker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		go w.End()
		return
	}
	p.idle = append(p.idle, w)
}
