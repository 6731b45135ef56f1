package provider

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
)

// reader reads answers with a program in jq. The program receives {status, headers, body} and returns one of
//
//	{"receipt": …}     the provider acted; the receipt is stored with the answer
//	{"refused": …}     a definite refusal
//	{"not_sent": …}    refused before any processing: retried
//	{"uncertain": …}   the outcome is unknown
//
// or null, which leaves the answer to the contract's statuses and signs. The values of the last three are the reason,
// or true.
type reader struct {
	program *jq.Program
	// seesRequest gives the program of a contract the body of the request too.
	seesRequest bool
}

// The members of a reading.
const (
	readReceipt   = "receipt"
	readRefused   = "refused"
	readNotSent   = "not_sent"
	readUncertain = "uncertain"
)

// reading is the program's result for an answer; the zero value is none.
type reading struct {
	is    string // one of the members
	value any
}

// read runs the program on an answer. If it fails or returns another shape, the outcome is unknown: ok is false.
func (p *reader) read(ctx context.Context, r reply) (said reading, ok bool) {
	body, err := any(nil), error(nil)
	if len(r.body) > 0 {
		body, err = jq.Decode(r.body)
	}
	if err != nil {
		return reading{}, false
	}
	input := map[string]any{"status": r.status, "headers": plainHeaders(r.header), "body": body}
	if p.seesRequest {
		input["request"], _ = jq.Decode(r.asked) // A body that is no JSON is null.
	}
	values, err := p.program.Once(context.WithoutCancel(ctx), input)
	if err != nil || len(values) != 1 {
		return reading{}, false
	}
	if values[0] == nil {
		return reading{}, true
	}
	return readingOf(values[0])
}

func readingOf(result any) (said reading, ok bool) {
	members, _ := result.(map[string]any)
	if len(members) != 1 {
		return reading{}, false
	}
	for is, value := range members {
		said = reading{is, value}
	}
	switch said.is {
	case readReceipt:
		return said, said.value != nil
	case readRefused, readNotSent, readUncertain:
		text, why := said.value.(string)
		return said, why && text != "" || said.value == true
	}
	return reading{}, false
}

// plainHeaders returns the headers with lower-case names.
func plainHeaders(header http.Header) map[string]any {
	all := make(map[string]any, len(header))
	for name, values := range header {
		all[strings.ToLower(name)] = strings.Join(values, ", ")
	}
	return all
}

// byProgram judges an answer by the program's result; decided is false if that leaves it to the contract.
func (w *web) byProgram(ctx context.Context, program *reader, r reply) (decided bool, kept json.RawMessage, err error) {
	said, ok := reading{}, false
	if r.whole {
		said, ok = program.read(ctx, r)
	}
	if !ok {
		return true, nil, &ledger.AmbiguousError{Reason: r.unread(ReasonNotUnderstood), Answer: r.kept}
	}
	switch said.is {
	case "":
		return false, nil, nil
	case readNotSent:
		return true, nil, w.notSent(ctx, r)
	}
	kept, err = said.outcome(r)
	return true, kept, err
}

// outcome returns the result of a call whose request was accepted.
func (said reading) outcome(r reply) (json.RawMessage, error) {
	switch said.is {
	case readReceipt:
		return withValue(r, "recibo", said.value), nil
	case readRefused:
		return nil, ledger.RefusedBy(ReasonSaidNo, withValue(r, "motivo", said.value))
	}
	return nil, &ledger.AmbiguousError{Reason: ReasonPending, Answer: withValue(r, "motivo", said.value)}
}

// withValue returns the stored form of an answer, with the program's value.
func withValue(r reply, name string, value any) json.RawMessage {
	made, err := jq.Encode(value)
	if err != nil || value == true {
		return r.kept
	}
	return beside(name, evidence(storable(made), r.mask), r.kept)
}
