package reads

import (
	"context"
	"maps"
	"reflect"

	"reprise.dev/reprise/batch/teamcode/jq"
)

// readsRowInList reports whether a program reads ".content" inside a loop such as "any(.body.data[]; …)", where that is
// a member of the list's item, and so null. It runs the program again with the row added to each item, and looks
// whether the result changes.
func readsRowInList(ctx context.Context, program *jq.Program, input map[string]any, outputs []any) bool {
	var hasItems bool
	widened := maps.Clone(input)
	widened["body"] = withChangedObjects(input["body"], false, func(object map[string]any, isItem bool) {
		if isItem && object["content"] == nil {
			object["content"] = input["content"]
			hasItems = true
		}
	})
	if !hasItems {
		return false
	}
	others, err := program.Once(ctx, widened)
	// A program may return whole items. The row that was added to them must not count as a difference.
	withoutRow := func(results []any) any {
		return withChangedObjects(results, false, func(object map[string]any, _ bool) { delete(object, "content") })
	}
	return err == nil && !reflect.DeepEqual(withoutRow(others), withoutRow(outputs))
}

// withChangedObjects returns a copy of a value in which change has had each object. isItem says that it stands in a
// list.
func withChangedObjects(value any, isItem bool, change func(object map[string]any, isItem bool)) any {
	switch value := value.(type) {
	case map[string]any:
		object := make(map[string]any, len(value))
		for name, member := range value {
			object[name] = withChangedObjects(member, false, change)
		}
		change(object, isItem)
		return object
	case []any:
		list := make([]any, len(value))
		for i, item := range value {
			list[i] = withChangedObjects(item, true, change)
		}
		return list
	}
	return value
}
