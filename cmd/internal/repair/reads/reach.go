package reads

import "reprise.dev/reprise/batch/teamcode/jq"

// reach says how far a path leads into the body of an answer. Through a list it leads as far as the best item does.
type reach int

const (
	// toAbsentMember means that the answer lacks a member of the path, or has another sort of value on its way.
	toAbsentMember reach = iota
	// toNull means that the path meets a null before its end. A path that ends at a null counts as reaching a value.
	toNull
	toEmptyList
	toValue
)

// reachOf follows a path that begins at ".body".
func reachOf(path jq.Path, body any) reach { return reachFrom(path, 1, body) }

func reachFrom(path jq.Path, at int, value any) (best reach) {
	if at == len(path.Steps) {
		return toValue
	}
	step := path.Steps[at]
	switch value := value.(type) {
	case nil:
		return toNull
	case []any:
		if step.IsAny && len(value) == 0 {
			return toEmptyList
		}
		for i := 0; step.IsAny && i < len(value) && best != toValue; i++ {
			best = max(best, reachFrom(path, at+1, value[i]))
		}
	case map[string]any:
		if member, isPresent := value[step.Name]; isPresent && !step.IsAny {
			return reachFrom(path, at+1, member)
		}
		if step.IsAny && len(value) == 0 {
			return toEmptyList
		}
		for _, member := range value {
			if !step.IsAny || best == toValue {
				break
			}
			best = max(best, reachFrom(path, at+1, member))
		}
	}
	return best
}

// listsOn reports whether a path meets an empty list, and whether it meets one with items, on its way or at its end.
func listsOn(path jq.Path, body any) (hasEmpty, hasItems bool) {
	value := body
	for at := 1; ; at++ {
		if list, isList := value.([]any); isList {
			return len(list) == 0, len(list) > 0
		}
		object, _ := value.(map[string]any)
		if at == len(path.Steps) || object == nil {
			return false, false
		}
		value = object[path.Steps[at].Name]
	}
}

// listsBefore reports whether an answer has an empty list where a member would be in the items, or has such items.
func (m *answerMembers) listsBefore(member bodyMember, body any) (hasEmpty, hasItems bool) {
	for at := len(member.path.Steps) - 1; at > 0; at-- {
		if member.path.Steps[at].IsAny {
			hasEmpty = reachOf(member.path, body) == toEmptyList
			return hasEmpty, reachOf(beginningOf(member.path, at+1), body) == toValue
		}
	}
	if len(member.path.Steps) > 0 {
		return false, false
	}
	// The member may come from any list that the program reads.
	for _, path := range m.paths {
		isEmpty, isFilled := listsOn(path, body)
		hasEmpty = hasEmpty || isEmpty
		hasItems = hasItems || isFilled
	}
	return hasEmpty, hasItems
}

func beginningOf(path jq.Path, steps int) jq.Path {
	return jq.Path{Steps: path.Steps[:steps]}
}
