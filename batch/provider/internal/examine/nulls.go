package examine

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/schema/lazy"

	"github.com/itchyny/gojq"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// These bound the memory for contents that use data as the names of their members.
const (
	mostPlaces  = 100_000
	mostSamples = 20
)

// nulls is where the requests have nulls, and which members their inputs have.
type nulls struct {
	isMember, hasNumber map[string]bool
	// places has the rows to send with a null at each place of the request.
	places map[string]*nullPlace
	// samples has a request for each pattern of nulls.
	samples map[string]request
}

type nullPlace struct {
	rows  int64
	first request
}

func newNulls() nulls {
	return nulls{
		isMember: map[string]bool{}, hasNumber: map[string]bool{}, places: map[string]*nullPlace{},
		samples: map[string]request{},
	}
}

func (n *nulls) learnMembers(input any) {
	if len(n.isMember) < mostPlaces {
		eachValue("", input, func(place string, _ any) { n.isMember[place] = true })
	}
}

// writtenNumber is an amount in a text, as "meta ->> 'cents'" gives it. A telephone's number is longer.
var writtenNumber = lazy.Regexp(`^-?(0|[1-9]\d{0,8})(\.\d+)?$`)

func (n *nulls) learnNumbers(result any) {
	eachValue("", result, func(place string, value any) {
		if n.hasNumber[place] || len(n.hasNumber) == mostPlaces {
			return
		}
		if text, _ := value.(string); gojq.TypeOf(value) == "number" || writtenNumber().MatchString(text) {
			n.hasNumber[place] = true
		}
	})
}

// nullPlaces returns the places at which a request has a null, also as a text.
func nullPlaces(result any) (places []string) {
	eachValue("", result, func(place string, value any) {
		if text, _ := value.(string); value == nil || text == "null" {
			places = append(places, place)
		}
	})
	slices.Sort(places)
	return slices.Compact(places)
}

// undeclaredNulls returns the places of a request's nulls, without those that come from "// null".
func (x *Examiner) undeclaredNulls(ctx context.Context, sent request) []string {
	places := nullPlaces(sent.result)
	if x.withoutNullDefaults == nil {
		return places
	}
	other, isKnown := x.withoutNullDefaults.compute(ctx, sent.row, sent.input)
	if !isKnown {
		return places
	}
	remaining := nullPlaces(other.result)
	return slices.DeleteFunc(places, func(place string) bool { return !slices.Contains(remaining, place) })
}

func (x *Examiner) examineNulls(ctx context.Context, sent request, isToSend bool) {
	n := &x.nulls
	n.learnNumbers(sent.result)
	if isToSend && x.sendsNullAmount(ctx, sent) {
		x.note(slips.NullNumber, sent.row, sent.text)
	}
	if !isToSend || sent.nullCount() == 0 {
		return
	}
	for _, place := range x.undeclaredNulls(ctx, sent) {
		if n.places[place] == nil && len(n.places) < mostPlaces {
			n.places[place] = &nullPlace{first: sent}
		}
		if known := n.places[place]; known != nil {
			known.rows++
		}
	}
	pattern := fmt.Sprint(nullPlaces(sent.result), sent.nullCount())
	if len(n.samples) < mostSamples && n.samples[pattern].text == "" {
		n.samples[pattern] = sent
	}
}

// sendsNullAmount goes by the columns' types, so it needs no other row. It also finds a null in a text, and one that a
// sum has swallowed. A program that expects the null gives the same request for false, as a default does.
func (x *Examiner) sendsNullAmount(ctx context.Context, sent request) bool {
	for _, column := range x.step.Numbers {
		isNull := func(row map[string]any) bool {
			value, isMember := row[column]
			return isMember && value == nil
		}
		if !slices.ContainsFunc(rowsOf(sent.input), isNull) {
			continue
		}
		textWith := func(filler any) string {
			input := changed(sent.input, func(string, map[string]any) {})
			for _, row := range rowsOf(input) {
				if isNull(row) {
					row[column] = filler
				}
			}
			filled, _ := x.requests.compute(ctx, sent.row, input)
			x.nulls.learnNumbers(filled.result) // The column may be null in every row.
			return filled.text
		}
		if textWith(7001) != textWith(7002) && textWith(false) != sent.text {
			return true
		}
	}
	return false
}

// examineDefaults finds ".cents // 0" for ".content.cents // 0", which sends no null. The request is then another once
// the input has the column where the program looks for it.
func (x *Examiner) examineDefaults(ctx context.Context, sent request) {
	changesRequest := func(name string, value any) bool {
		widened := maps.Clone(sent.input)
		widened[name] = value
		other, isKnown := x.requests.compute(ctx, sent.row, widened)
		return isKnown && other.text != sent.text
	}
	content := rowsOf(sent.input)[0]
	for _, word := range x.requests.words {
		isColumn := content[word] != nil && sent.input[word] == nil
		// A program that passes its whole input on would take any member.
		if isColumn && changesRequest(word, content[word]) && !changesRequest(word+" unused", content[word]) {
			x.note(slips.AbsentMember, sent.row, "."+word+" → "+sent.text)
			return
		}
	}
}

// rowsOf returns the content of an input, and the rows of its group.
func rowsOf(input map[string]any) []map[string]any {
	content, _ := input["content"].(map[string]any)
	rows := []map[string]any{content}
	members, _ := content["rows"].([]any)
	for _, member := range members {
		if row, isRow := member.(map[string]any); isRow {
			rows = append(rows, row)
		}
	}
	return rows
}

// fillsNull reports whether a value that fill puts into the input takes the place of a null in the request. Two values
// must give two requests, or the program has only tested for it.
func (r *requests) fillsNull(ctx context.Context, sent request, one, other any,
	fill func(place string, object map[string]any, filler any),
) bool {
	var texts []string
	for _, filler := range []any{one, other} {
		input := changed(sent.input, func(place string, object map[string]any) { fill(place, object, filler) })
		filled, isKnown := r.compute(ctx, sent.row, input)
		if !isKnown || filled.nullCount() >= sent.nullCount() {
			return false
		}
		texts = append(texts, filled.text)
	}
	return texts[0] != texts[1]
}

func (x *Examiner) concludeNulls(ctx context.Context) {
	n := &x.nulls
	for _, place := range slices.Sorted(maps.Keys(n.places)) {
		if found := n.places[place]; n.hasNumber[place] && x.findings[slips.NullNumber] == nil {
			x.note(slips.NullNumber, found.first.row, found.first.text)
			x.findings[slips.NullNumber].Count = found.rows
		}
	}
	if x.requests.program == nil || len(n.samples) == 0 || len(n.isMember) >= mostPlaces {
		return
	}
	// In this program, all nulls come from the input.
	withoutLiterals := *x.requests
	if program, err := jq.CompileGiven("", jq.WithoutChosenNulls(x.step.Program), x.step.Given...); err == nil {
		withoutLiterals.program = program
	}
	for _, name := range []slips.Name{slips.MissingMember, slips.AbsentMember} {
		for _, pattern := range slices.Sorted(maps.Keys(n.samples)) {
			sent := n.samples[pattern]
			asked := &withoutLiterals
			if _, isKnown := asked.compute(ctx, sent.row, sent.input); !isKnown {
				asked = x.requests
			}
			if member := n.findMissingMember(ctx, asked, sent, name); member != "" {
				delete(x.findings, slips.AbsentMember) // This says more than a default does.
				x.note(name, sent.row, "."+member+" → "+sent.text)
				return
			}
		}
	}
}

// findingAt returns what it means that no planned row has a member of the object at a place. The file fixes the members
// of the input and of its rows. Those inside a column of JSON are data, which the rows of another day may have.
func findingAt(place string) slips.Name {
	if slices.Contains([]string{"", ".content", ".content.rows[]"}, place) {
		return slips.MissingMember
	}
	return slips.AbsentMember
}

// findMissingMember gives each word of the program, as a member, to the objects in which no planned row has it. It
// takes only the objects for which that would be the sought finding.
func (n *nulls) findMissingMember(ctx context.Context, r *requests, sample request, sought slips.Name) string {
	sent, _ := r.compute(ctx, sample.row, sample.input)
	if sent.nullCount() == 0 {
		return ""
	}
	fillers := [][2]any{{7001, 7002}, {"a", "b"}, {r.nested(7001, 1), r.nested(7002, 1)}}
	for _, pair := range fillers {
		for _, word := range r.words {
			fill := func(place string, object map[string]any, filler any) {
				if !n.isMember[place+"."+word] && findingAt(place) == sought {
					object[word] = filler
				}
			}
			if !r.isOptional(word) && r.fillsNull(ctx, sent, pair[0], pair[1], fill) {
				return word
			}
		}
	}
	return ""
}

// isOptional reports whether the program reads a member of that name with a question mark.
func (r *requests) isOptional(name string) bool {
	isOptional := func(step jq.Step) bool { return step.Name == name && step.IsOptional }
	return slices.ContainsFunc(jq.OutlineOf(r.step.Program).Paths, func(path jq.Path) bool {
		return slices.ContainsFunc(path.Steps, isOptional)
	})
}
