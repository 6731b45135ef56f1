// Package cmd is the whole program: commands, dashboard and runner. A team with a handler written in Go builds its own
// program, which has all commands:
//
//	package main
//
//	import (
//		"context"
//
//		"reprise.dev/reprise/batch/replay"
//		"reprise.dev/reprise/cmd"
//	)
//
//	type mails struct{}
//
//	func (mails) Name() string               { return "mails" }
//	func (mails) Types() []string            { return []string{"order.placed"} }
//	func (mails) Kinds() []string            { return []string{"mail"} }
//	func (mails) State() *replay.Table       { return nil }
//	func (mails) Meaning() map[string]string { return map[string]string{"version": "1"} }
//
//	func (mails) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
//		return replay.Each(events, func(e replay.Event) replay.Result {
//			return replay.Result{Effects: []replay.Wanted{{Kind: "mail", Content: e.Payload}}}
//		})
//	}
//
//	func main() { cmd.Main(mails{}) }
//
// Its go.mod requires reprise.dev/reprise; a replace directive names a local copy. The program reads the same
// configuration. See [replay.Handler] for a handler with a state, and [RegisterTransport] for a provider in Go.
//
// The package follows the command line: each command has a file with its name, and so has each command of a group
// (replay.go, replay_diff.go). A command parses its flags, calls a package below, and prints the result. The packages
// under internal hold what commands share, and the doctor, the daemon and the repair.
package cmd
