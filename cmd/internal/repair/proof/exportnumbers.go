package proof

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/sent"
)

// The last columns of the list for finance have the numbers that the requests have carried.

// sentColumn is a member of the requests of one step, or of its undo.
type sentColumn struct {
	step   int // This is an index of the exporter's steps.
	kind   string
	member string
}

// kindsOf returns the kind of a step, and that of its undo.
func kindsOf(step *file.Step) []string { return []string{step.Kind, step.Kind + ".undo"} }

// numbersOf returns the numbers in the request of a step or an undo. It returns none if that certainly has not left, or
// if somebody else has sent it.
func (x *exporter) numbersOf(ctx context.Context, e *rowstore.Event, step *file.Step, kind string) (
	numbers facts.Sums, isComputed bool,
) {
	found := e.Entries[kind]
	mayHaveLeft := found.Outcome == rowstore.Done || (found.HasBegun && found.Outcome.IsOpen())
	if !mayHaveLeft || e.Values == nil {
		return nil, false
	}
	key := e.KeyOf(kind)
	if found.IsUndo {
		key = rowstore.IDOfEvent(e.Key, e.Version+1) + ":" + kind
	}
	content := rowstore.ContentOf(step, e.WithNewValues())
	request, isComputed := x.requests.Sent(ctx, key, found, content)
	var sums sent.Sums
	sums.Add(request, content)
	return sums.All(), isComputed
}

// findSentColumns finds the numeric members that the requests have had, each of which becomes a column. It leaves out a
// step that has only ever sent its rows as they are.
func (x *exporter) findSentColumns(ctx context.Context) error {
	isFound := map[sentColumn]bool{}
	noteMembers := func(events []*rowstore.Event) error {
		for _, e := range events {
			for at, step := range x.steps {
				for _, kind := range kindsOf(step) {
					numbers, isComputed := x.numbersOf(ctx, e, step, kind)
					for i := 0; isComputed && i < len(numbers); i++ {
						isFound[sentColumn{at, kind, numbers[i].Member}] = true
					}
				}
			}
		}
		return nil
	}
	for _, list := range []rowstore.List{rowstore.Rows, rowstore.Groups} {
		if err := x.events.Each(ctx, list, nil, noteMembers); err != nil {
			return err
		}
	}
	x.sentColumns = slices.SortedFunc(maps.Keys(isFound), func(a, b sentColumn) int {
		return cmp.Or(a.step-b.step, cmp.Compare(a.kind, b.kind), cmp.Compare(a.member, b.member))
	})
	return nil
}

func (x *exporter) writeSentTitles() {
	for _, column := range x.sentColumns {
		name := strings.ReplaceAll(strings.TrimPrefix(column.kind, x.File.Name+"."), ".", " ")
		x.writeTitles(name + " sent " + column.member)
	}
}

// writeSentNumbers gives the numbers of a group to its first row alone, so that a column adds up to what was sent.
func (x *exporter) writeSentNumbers(ctx context.Context, row *rowstore.Event, subjects []*rowstore.Event) {
	numbersOf := map[string]facts.Sums{}
	for _, column := range x.sentColumns {
		step := x.steps[column.step]
		subject := subjects[column.step]
		if _, isKnown := numbersOf[column.kind]; !isKnown && subject != nil && isFirstRowOf(subject, row, step) {
			numbersOf[column.kind], _ = x.numbersOf(ctx, subject, step, column.kind)
		}
		ofMember := slices.DeleteFunc(slices.Clone(numbersOf[column.kind]), func(sum facts.Sum) bool {
			return sum.Member != column.member
		})
		if len(ofMember) == 1 {
			x.out.Number(ofMember[0].Total.String())
			continue
		}
		var amounts []string
		for _, sum := range ofMember {
			amounts = append(amounts, sum.Total.String()+" "+sum.Currency)
		}
		x.out.Text(strings.Join(amounts, "; "))
	}
}

func isFirstRowOf(subject, row *rowstore.Event, step *file.Step) bool {
	first := slices.IndexFunc(subject.Members, func(member rowstore.Member) bool { return member.IsToldBy(step) })
	return subject == row || (first >= 0 && subject.Members[first].Position == row.Position)
}
