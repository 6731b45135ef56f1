package reads

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

// Two orders may have one charge, so that the refund of the first changes the answer for the second. Equal requests
// show that. But the requests differ if they also have the order's number. So a read with several columns also notes
// its subjects: the columns that may name the thing which it asks about.

// subjects finds the rows that ask about one thing in different requests.
type subjects struct {
	read      *file.Read
	calculate func(ctx context.Context, row string, content, stored json.RawMessage) json.RawMessage

	lock sync.Mutex
	seed maphash.Seed
	// requests has a hash of the first request about each subject, by a hash of that.
	requests map[uint64]uint64
	// shared is the first column whose value two different requests have had.
	shared string
}

// newSubjects returns nil for a read whose answers no step changes.
func newSubjects(f *file.File, read *file.Read) (*subjects, error) {
	if read.Provider.Request == "" || !slices.ContainsFunc(f.Steps, read.Guards) {
		return nil, nil
	}
	calculate, err := provider.NewRequestCalculator("", "", read.Provider.Request)
	return &subjects{read: read, calculate: calculate, seed: maphash.MakeSeed(), requests: map[uint64]uint64{}}, err
}

// note returns the digests of a row's subjects. request is the digest of its request, which says all if that has only
// one column.
func (s *subjects) note(ctx context.Context, row json.RawMessage, request string) (digests []string) {
	if s == nil {
		return nil
	}
	values := gjson.ParseBytes(row).Map()
	outline := jq.OutlineOf(s.read.Provider.Request)
	asked := slices.DeleteFunc(slices.Sorted(maps.Keys(values)), func(column string) bool {
		return !outline.Reads("content", column)
	})
	if len(asked) < 2 {
		return nil
	}
	marked, marks := withMarks(values, asked)
	columns := subjectsOf(s.calculate(ctx, "", marked, nil), marks)
	s.lock.Lock()
	defer s.lock.Unlock()
	for _, column := range columns {
		if values[column].Type == gjson.Null {
			continue
		}
		subject := column + " " + values[column].String()
		sum := sha256.Sum256([]byte(s.read.Provider.URL + " " + subject))
		digests = append(digests, hex.EncodeToString(sum[:12]))
		about := maphash.String(s.seed, subject)
		asking := maphash.String(s.seed, request)
		if first, isKnown := s.requests[about]; !isKnown {
			s.requests[about] = asking
		} else if first != asking && s.shared == "" {
			s.shared = column
		}
	}
	return digests
}

// firstShared returns the first column whose value two different requests have had, or "".
func (s *subjects) firstShared() string {
	if s == nil {
		return ""
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	return s.shared
}

// withMarks returns a row in which some columns have digits that can be found in a request, and those digits.
func withMarks(values map[string]gjson.Result, columns []string) (row json.RawMessage, marks map[string]string) {
	members := map[string]json.RawMessage{}
	for column, value := range values {
		members[column] = json.RawMessage(value.Raw)
	}
	marks = map[string]string{}
	for i, column := range columns {
		marks[column] = fmt.Sprintf("7001%03d917", i)
		if values[column].Type == gjson.Number {
			members[column] = json.RawMessage(marks[column])
		} else {
			members[column] = json.RawMessage(`"` + marks[column] + `"`)
		}
	}
	row, _ = json.Marshal(members) // Each member is JSON.
	return row, marks
}

// subjectsOf returns the columns that may name what a request asks about. If the path ends with a column, that one
// names it, and the others only say where to look, as an account does. Otherwise nothing tells a charge from an
// account, so each column may, except one that stands only in the headers while another does not.
func subjectsOf(request json.RawMessage, marks map[string]string) (columns []string) {
	parts := gjson.ParseBytes(request).Map()
	path := strings.TrimSuffix(parts["path"].Str, "/")
	lastSegment := path[strings.LastIndexByte(path, '/')+1:]
	var atEnd []string
	for _, column := range slices.Sorted(maps.Keys(marks)) {
		mark := marks[column]
		inHeaders := strings.Count(parts["headers"].Raw, mark)
		if inHeaders == 0 || inHeaders < strings.Count(string(request), mark) {
			columns = append(columns, column)
		}
		if strings.Contains(lastSegment, mark) {
			atEnd = append(atEnd, column)
		}
	}
	switch {
	case len(atEnd) > 0:
		return atEnd
	case len(columns) > 0:
		return columns
	}
	return slices.Sorted(maps.Keys(marks))
}
