package process

import (
	"context"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/teamcode/child"
)

// worker is one process.
type worker struct {
	*child.Process
	asked bool // it has seen events
	admit func(version string) error
}

// ask processes a batch. After an error the process must not be reused.
func (w *worker) ask(ctx context.Context, events []replay.Event, timeout time.Duration) ([]replay.Result, error) {
	w.asked = true
	var lines []byte
	results, open := make([]replay.Result, len(events)), make([]bool, len(events)) // open marks unanswered events
	left := 0
	for i, e := range events {
		line, err := handler.AppendEvent(lines, e)
		if err != nil {
			results[i].Err = message.Refuse(message.NotJSON(), err)
			continue
		}
		lines, open[i] = append(line, '\n'), true
		left++
	}
	next := 0 // answers usually come in order
	err := w.Exchange(ctx, lines, timeout, func(line []byte) error {
		a, ok := read(line)
		if !ok {
			return w.hear(line)
		}
		if next == len(events) || events[next].ID != a.id {
			next = slices.IndexFunc(events, func(e replay.Event) bool { return e.ID == a.id })
		}
		switch {
		case next < 0:
			return message.NewError(message.NoAnswer(message.Excerpt(string(line))))
		case !open[next]:
			return message.NewError(message.AnsweredTwice())
		}
		results[next], open[next] = a.result(), false
		next++
		left--
		return nil
	})
	if err == nil && left > 0 {
		unanswered := message.NewError(message.Unanswered())
		if len(events) > 1 {
			return results, unanswered // the empty line may have come too early
		}
		results[0].Err = unanswered
	}
	return results, err
}

// hear takes a line that answers no event. A process that only relays may state the version of each batch.
func (w *worker) hear(line []byte) error {
	stated, is := statement(line)
	if !is {
		return message.NewError(message.NoAnswer(message.Excerpt(string(line))))
	}
	if err := checkVersion(stated); err != nil {
		return err
	}
	return w.admit(stated.Str)
}

// answer is the process's answer for one event: a result or an error.
type answer struct {
	id           string
	said, failed gjson.Result
	wrong        error // it has other members, or one twice
}

// read reads an answer; ok is false if it names no event.
func read(line []byte) (a answer, ok bool) {
	if !gjson.ValidBytes(line) {
		return a, false
	}
	gjson.ParseBytes(line).ForEach(func(name, v gjson.Result) bool {
		switch {
		case name.Str == "id":
			a.id, ok = v.Str, v.Type == gjson.String
		case name.Str == "result" && !a.said.Exists():
			a.said = v
		case name.Str == "error" && !a.failed.Exists():
			a.failed = v
		case name.Str == "result", name.Str == "error":
			a.wrong = message.NewError(message.Repeated(name.Str))
		default:
			a.wrong = message.NewError(message.UnknownMember(message.Excerpt(name.Str), "id, result, error"))
		}
		return true
	})
	return a, ok
}

func (a answer) result() replay.Result {
	if a.wrong != nil {
		return replay.Result{Err: message.Refuse(message.BadResult(message.Of(a.wrong)), a.wrong)}
	}
	if a.failed.Exists() {
		return replay.Result{Err: message.NewError(message.Failed(message.Excerpt(a.failed.String())))}
	}
	r, err := handler.ReadResult(a.said)
	r.Err = err
	return r
}
