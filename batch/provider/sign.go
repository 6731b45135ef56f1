package provider

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
)

// Sign is a condition on a JSON answer: a dotted path that must have a value (not null, false, "" or []), or
// path=value, or path=value|value. A number in a path is an index into a list, from 0.
type Sign string

// anything matches every answer.
const anything Sign = "*"

// valid reports whether the sign names a path.
func (s Sign) valid() bool {
	path, _, _ := strings.Cut(string(s), "=")
	return path != "" && !slices.Contains(strings.Split(path, "."), "")
}

// in reports whether an answer matches. A truncated answer never does.
func (s Sign) in(r reply) bool {
	if s == anything {
		return true
	}
	if !r.whole {
		return false
	}
	path, values, named := strings.Cut(string(s), "=")
	found := at(r.body, path)
	if !found.Exists() {
		return false
	}
	if named {
		text := found.Raw // numbers, true, false and null as the provider wrote them
		if found.Type == gjson.String {
			text = found.Str
		}
		return slices.Contains(strings.Split(values, "|"), text)
	}
	if found.IsArray() {
		return len(found.Array()) > 0
	}
	return found.Type != gjson.Null && found.Type != gjson.False && (found.Type != gjson.String || found.Str != "")
}

// listsNoErrors reports whether a sign finds an empty table of errors, which many successes have. An empty "error" is
// none of those, because that is how JavaScript writes an exception.
func (s Sign) listsNoErrors(r reply) bool {
	found := at(r.body, string(s))
	return strings.HasSuffix(strings.ToLower(string(s)), "errors") && found.IsObject() && len(found.Map()) == 0
}

func isEmptyError(found gjson.Result) bool {
	for _, member := range found.Map() {
		if !member.IsArray() || len(member.Array()) > 0 {
			return false
		}
	}
	return found.IsObject() || (found.Type == gjson.Number && found.Num == 0)
}

// value returns what a sign that is a path alone finds in an answer; else nil.
func (s Sign) value(answer []byte) []byte {
	if s == "" || strings.Contains(string(s), "=") || !s.in(reply{body: answer, whole: true}) {
		return nil
	}
	return []byte(at(answer, string(s)).Raw)
}

func at(answer []byte, path string) gjson.Result {
	found := gjson.ParseBytes(answer)
	for name := range strings.SplitSeq(path, ".") {
		found = member(found, name)
	}
	return found
}

func anySign(signs []Sign, r reply) bool {
	return slices.ContainsFunc(signs, func(s Sign) bool { return s.in(r) && !s.listsNoErrors(r) })
}

// member returns an object's member by name, or a list's element by index.
func member(of gjson.Result, name string) (found gjson.Result) {
	place, err := strconv.Atoi(name)
	switch {
	case of.IsArray() && err == nil:
		if list := of.Array(); place >= 0 && place < len(list) {
			return list[place]
		}
	case of.IsObject():
		of.ForEach(func(key, value gjson.Result) bool {
			if key.Str == name {
				found = value
			}
			return true
		})
	}
	return found
}
