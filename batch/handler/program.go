package handler

import (
	"context"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// Program interprets events with a program in jq, which returns one result for each event.
type Program struct {
	text    string
	program *jq.Program
}

// Compile compiles a program; file names it in errors. The program of a fold has the previous state as $before.
func Compile(file, text string, fold bool) (*Program, error) {
	var members []string
	if fold {
		members = []string{"before"}
	}
	program, err := jq.Compile(file, text, members...)
	if err != nil {
		return nil, err
	}
	return &Program{text, program}, nil
}

// Meaning returns the settings that determine the results.
func (p *Program) Meaning() map[string]string { return map[string]string{"program": p.text} }

// Project returns the result of each event. Its own error is the context's.
func (p *Program) Project(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	results := make([]replay.Result, 0, len(events))
	next := func() (any, bool) {
		for len(results) < len(events) {
			v, err := valueOf(events[len(results)])
			if err == nil {
				return v, true
			}
			results = append(results, replay.Result{Err: message.Refuse(message.NotJSON(), err)})
		}
		return nil, false
	}
	err := p.program.Run(ctx, next, func(o jq.Output) { results = append(results, resultOf(o)) })
	return results, err
}

func resultOf(o jq.Output) replay.Result {
	if o.Err != nil {
		return failed(o.Err)
	}
	if len(o.Values) != 1 {
		return replay.Result{Err: message.NewError(message.Results(len(o.Values)))}
	}
	text, err := jq.Encode(o.Values[0])
	if err != nil {
		return failed(err)
	}
	r, err := ParseResult(text)
	r.Err = err
	return r
}

func failed(err error) replay.Result {
	return replay.Result{Err: message.Refuse(message.Failed(message.Excerpt(err.Error())), err)}
}
