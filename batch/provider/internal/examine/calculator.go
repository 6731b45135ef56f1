package examine

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/teamcode/jq"
)

// Calculator computes the requests of a step from the text of its program alone, so it also serves for an earlier file.
type Calculator struct{ requests *requests }

// laterValue matches the names of the values that a program gets only when it is sent.
var laterValue = lazy.Regexp(`^(recipient|[a-z][a-z0-9_]*_(receipt|answer|key))$`)

// NewCalculator takes the step's kind, the scheme of its URL at least, and its program, which may be empty.
func NewCalculator(kind, url, program string) (Calculator, error) {
	given := slices.DeleteFunc(slices.Clone(jq.OutlineOf(program).Names), func(name string) bool {
		return !laterValue().MatchString(name)
	})
	slices.Sort(given)
	found, err := newRequests(Step{Kind: kind, URL: url, Program: program, Given: slices.Compact(given)})
	return Calculator{found}, err
}

// Request returns the program's result with its body, or nil if the program fails. stored is the request's context in
// the ledger, or nil. A value that it lacks is made up as a text that has the name of the row.
func (c Calculator) Request(ctx context.Context, row string, content, stored json.RawMessage) json.RawMessage {
	r := c.requests
	input := r.inputOf(content)
	if r.program == nil {
		input["content"] = map[string]any{"body": input["content"]}
	}
	if members, isObject := input["content"].(map[string]any); isObject && len(r.given) > 0 && stored != nil {
		decoded, _ := jq.Decode(stored) // The database has written it.
		ofContext, _ := decoded.(map[string]any)
		given := maps.Clone(members)
		maps.Copy(given, ofContext)
		if results, err := r.program.Once(ctx, jq.Given(input, given)); err == nil && len(results) == 1 {
			text, _ := jq.Encode(r.withBody(results[0], members)) // A result without a JSON form was never sent.
			return text
		}
	}
	if computed, isKnown := r.compute(ctx, row, input); isKnown {
		return json.RawMessage(computed.text)
	}
	return nil
}
