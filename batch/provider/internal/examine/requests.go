package examine

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/teamcode/jq"
)

// request is what a program has made of one input.
type request struct {
	row    string
	input  map[string]any
	result any
	text   string
	// nearEdge is that of the run's [jq.Trace].
	nearEdge string
}

// nullCount also counts a null that has become part of a text.
func (r request) nullCount() int { return strings.Count(r.text, "null") }

// requests computes the requests of a step.
type requests struct {
	step    Step
	program *jq.Program // It is nil if the content is sent as it is.
	// words has all that the program could read as a member, and given the names of later values among them.
	words, given []string
}

func newRequests(step Step) (r *requests, err error) {
	outline := jq.OutlineOf(step.Program)
	words := slices.Sorted(slices.Values(slices.Concat(outline.Names, outline.Texts)))
	r = &requests{step: step, words: slices.Compact(words)}
	r.given = slices.DeleteFunc(slices.Clone(step.Given), func(name string) bool {
		return !slices.Contains(outline.Names, name)
	})
	if step.Program != "" {
		r.program, err = jq.CompileGiven("", step.Program, step.Given...)
	}
	return r, err
}

// inputOf gives all rows one key, because a request that differs only by its key does the same thing again.
func (r *requests) inputOf(content json.RawMessage) map[string]any {
	decoded, _ := jq.Decode(content) // The database has written it.
	_, name, _ := strings.Cut(r.step.Kind, ".")
	return map[string]any{"kind": name, "key": "(key)", "content": decoded}
}

// nested returns a value beneath so many levels of objects, which have every member that the program may read.
func (r *requests) nested(value any, levels int) any {
	for range levels {
		object := map[string]any{}
		for _, word := range r.words {
			object[word] = value
		}
		value = object
	}
	return value
}

// compute makes up the values that are still to come, in the first shape that the program takes.
func (r *requests) compute(ctx context.Context, row string, input map[string]any) (_ request, isKnown bool) {
	if r.program == nil {
		return r.requestOf(row, input, input["content"])
	}
	const deepestAnswer = 2
	content, _ := input["content"].(map[string]any)
	for levels := 0; levels <= deepestAnswer && (levels == 0 || len(r.given) > 0); levels++ {
		given := map[string]any{}
		for _, name := range r.given {
			given[name] = "(" + name + " " + strings.ReplaceAll(row, "/", " ") + ")"
			if stored := content[name]; stored != nil {
				given[name] = stored
			} else if strings.HasSuffix(name, "_answer") || name == "recipient" {
				given[name] = r.nested(given[name], levels)
			}
		}
		if results, trace, err := r.program.Trace(ctx, jq.Given(input, given)); err == nil && len(results) == 1 {
			computed, isKnown := r.requestOf(row, input, r.withBody(results[0], content))
			computed.nearEdge = trace.NearEdge
			return computed, isKnown
		}
	}
	return request{}, false
}

// withBody adds the content to an HTTP request that names no body, as its provider does.
func (r *requests) withBody(result, content any) any {
	members, isObject := result.(map[string]any)
	hasBody := members["body"] != nil || members["form"] != nil || members["text"] != nil
	needsNoBody := members["method"] == "GET" || members["method"] == "DELETE"
	if !isObject || hasBody || needsNoBody || !r.step.isWeb() {
		return result
	}
	whole := map[string]any{"body": content}
	maps.Copy(whole, members)
	return whole
}

func (*requests) requestOf(row string, input map[string]any, result any) (_ request, isKnown bool) {
	text, err := jq.Encode(result)
	return request{row: row, input: input, result: result, text: string(text)}, err == nil
}

// changed returns a copy of an input in which change has had each object. The items of a list share one place.
func changed(input map[string]any, change func(place string, object map[string]any)) map[string]any {
	var copyOf func(place string, value any) any
	copyOf = func(place string, value any) any {
		switch value := value.(type) {
		case map[string]any:
			object := make(map[string]any, len(value))
			for name, member := range value {
				object[name] = copyOf(place+"."+name, member)
			}
			change(place, object)
			return object
		case []any:
			list := make([]any, len(value))
			for i, item := range value {
				list[i] = copyOf(place+"[]", item)
			}
			return list
		}
		return value
	}
	return copyOf("", input).(map[string]any)
}

// eachValue visits a value and all inside it, with their places.
func eachValue(place string, value any, visit func(place string, value any)) {
	visit(place, value)
	switch value := value.(type) {
	case map[string]any:
		for name, member := range value {
			eachValue(place+"."+name, member, visit)
		}
	case []any:
		for _, item := range value {
			eachValue(place+"[]", item, visit)
		}
	}
}
