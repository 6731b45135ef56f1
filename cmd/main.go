package cmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	_ "time/tzdata"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/sandbox"
	"reprise.dev/reprise/schema"
)

// Main runs the program with the arguments of this process, and ends it with the exit code. handlers are added to those
// of the configuration. The built-in handler is then left out, unless the configuration has its table [commission].
func Main(handlers ...replay.Handler) {
	app.TuneMemory(400)
	code := run(handlers)
	console.Stderr().Flush(console.LastWords)
	os.Exit(code)
}

func run(handlers []replay.Handler) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	// The second signal ends the program at once.
	context.AfterFunc(ctx, stop)
	if sandbox.Inside() {
		handlers = nil // the demo's database lacks their tables
	}
	a := &app.App{Version: version(), Handlers: handlers}
	root := newRootOf(a)
	root.Version += releaseOf(buildInfo())
	root.AddCommand(newMan(a))
	explainUsage(a, root)
	err := errors.Join(root.ExecuteContext(ctx), a.Misuse)
	if a.Untrace != nil {
		a.Untrace()
	}
	if err == nil {
		return exit.Done
	}
	defer awaitCancels(a)
	err = exit.Interruption(ctx, err)
	code := exit.CodeOf(err)
	var quiet exit.Silent
	if !errors.As(err, &quiet) {
		fmt.Fprintln(console.Stderr(), "reprise: "+a.Printer().Lines(schema.Explain(err)))
		a.TellReplica(ctx, err)
	}
	return code
}

// awaitCancels gives the requests that cancel statements a moment to be answered, where a pooler needs that.
func awaitCancels(a *app.App) {
	if a.Pool != nil && schema.BehindPooler(a.Pool) {
		a.Leave()
	}
}
