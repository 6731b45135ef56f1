// Package handlers answers Reprise by the protocol in cmd/manual/handlers.md. Copy this file into your program, and
// call [Serve] with the function that says what an event means.
package handlers

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
)

// Result is the result of an event.
type Result struct {
	State   any      `json:"state,omitempty"` // of the key from now on; nil: it does not change
	Effects []Effect `json:"effects,omitzero"`
	Skip    string   `json:"skip,omitempty"`   // why the event leads to nothing
	Delete  bool     `json:"delete,omitempty"` // removes the row of the key
}

// Effect is one effect that an event asks for.
type Effect struct {
	Kind    string `json:"kind"`
	Part    string `json:"part,omitempty"` // tells several of one kind apart
	Content any    `json:"content"`
}

// Serve returns at the end of the input. Event is your own type; cmd/manual/handlers.md lists its members.
func Serve[Event any](handle func(Event) (Result, error)) error { return ServeVersion("", handle) }

// ServeVersion is [Serve] for code that states its version, such as its commit.
func ServeVersion[Event any](version string, handle func(Event) (Result, error)) error {
	in, out := bufio.NewReader(os.Stdin), bufio.NewWriter(os.Stdout)
	os.Stdout = os.Stderr // standard output belongs to the protocol
	answers := json.NewEncoder(out)
	if version != "" {
		if err := answers.Encode(map[string]string{"version": version}); err != nil {
			return err
		}
	}
	for {
		line, err := in.ReadBytes('\n')
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case len(line) == 1:
			if err := out.WriteByte('\n'); err != nil {
				return err
			}
			if err := out.Flush(); err != nil {
				return err
			}
		default:
			if err := answers.Encode(answer(handle, line)); err != nil {
				return err
			}
		}
	}
}

func answer[Event any](handle func(Event) (Result, error), line []byte) any {
	var event Event
	err := json.Unmarshal(line, &event)
	if err == nil {
		var result Result
		if result, err = handle(event); err == nil {
			if result.Effects == nil && result.Skip == "" {
				result.Effects = []Effect{} // none, and said so
			}
			return struct {
				ID     json.RawMessage `json:"id"`
				Result Result          `json:"result"`
			}{idOf(line), result}
		}
	}
	return struct {
		ID    json.RawMessage `json:"id"`
		Error string          `json:"error"`
	}{idOf(line), err.Error()}
}

// idOf returns the event's id as written: no other string precedes it.
func idOf(line []byte) json.RawMessage {
	_, id, _ := bytes.Cut(line, []byte(`"id":`))
	for i := 1; i < len(id); i++ {
		switch id[i] {
		case '\\':
			i++
		case '"':
			return id[:i+1]
		}
	}
	return nil
}
