// Package examine finds the signs of a slip in the requests of a repair's plan. It goes by results: it runs the
// request's program on the planned rows, and again with one value changed, and compares what comes out.
package examine

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
)

// Step is the step that is examined. It has a statement, a program, or neither if it sends its content as it is.
type Step struct {
	Kind, URL, Program string
	Statement          *statement.Statement
	// Given are the names of the values that the program gets only when it is sent, such as receipts.
	Given []string
	// Columns has the names of the query's columns, and Numbers those of them that are amounts.
	Columns, Numbers []string
	// Addressee is nil unless the URL is looked up. It tells apart the contents that go to different URLs.
	Addressee func(row string, content json.RawMessage) string
	// HasOnlyGroups says that no step for rows would show a join that fans out.
	HasOnlyGroups bool
}

func (s Step) isWeb() bool {
	return strings.HasPrefix(s.URL, "http") || recipient.ColumnOf(s.URL) != ""
}

// Examiner collects the evidence about one step.
type Examiner struct {
	step     Step
	pool     *pgxpool.Pool
	requests *requests
	// withoutNullDefaults has false for each "// null". It is nil if the program has none.
	withoutNullDefaults *requests
	findings            map[slips.Name]*slips.Finding

	seed maphash.Seed
	// isToSend has a digest of each request so far, and whether any row is still to send it.
	isToSend     map[uint64]bool
	placeholders []string
	nulls        nulls
	// samples counts the rows to send, of which only the first get the costly examinations.
	samples int

	lastRequest string
}

// New returns an examiner that has seen no row.
func New(step Step, pool *pgxpool.Pool) (_ *Examiner, err error) {
	x := &Examiner{
		step: step, pool: pool, findings: map[slips.Name]*slips.Finding{}, seed: maphash.MakeSeed(),
		isToSend: map[uint64]bool{}, placeholders: placeholdersOf(step), nulls: newNulls(),
	}
	x.requests, err = newRequests(step)
	if declared := jq.WithoutNullDefaults(step.Program); err == nil && declared != "" {
		step.Program = declared
		x.withoutNullDefaults, err = newRequests(step)
	}
	return x, err
}

// Add examines the content of a row or group. One that is not to be sent only serves for comparison.
func (x *Examiner) Add(ctx context.Context, row string, content json.RawMessage, isToSend bool) error {
	if isToSend && x.step.HasOnlyGroups {
		x.compareMembers(ctx, row, content)
	}
	if x.step.Statement != nil {
		return x.addStatement(ctx, row, content, isToSend)
	}
	input := x.requests.inputOf(content)
	x.nulls.learnMembers(input)
	request, isKnown := x.requests.compute(ctx, row, input)
	x.lastRequest = request.text
	if !isKnown { // The simulation names such a row.
		return ctx.Err()
	}
	compared := request.text
	if x.step.Addressee != nil {
		compared = x.step.Addressee(row, content) + " ← " + compared
	}
	x.compareWithOthers(row, compared, isToSend)
	x.examineNulls(ctx, request, isToSend)
	if isToSend {
		x.examineTexts(ctx, request)
		x.examineDecimals(request, content)
	}
	if isToSend && x.takesSample() {
		x.examineDefaults(ctx, request)
	}
	return ctx.Err()
}

// LastRequest returns what a program has made of the content that was added last, or "".
func (x *Examiner) LastRequest() string { return x.lastRequest }

// Learn notes which members a content has, without a request for it.
func (x *Examiner) Learn(content json.RawMessage) {
	x.nulls.learnMembers(x.requests.inputOf(content))
}

func (x *Examiner) addStatement(ctx context.Context, row string, content json.RawMessage, isToSend bool) error {
	attempt := ledger.Attempt{Content: content}
	if values, mayBeEqual := x.step.Statement.SharableValues(content); mayBeEqual {
		x.compareWithOthers(row, values, isToSend)
	}
	if !isToSend {
		return nil
	}
	name, err := x.step.Statement.JSONText(ctx, x.pool, attempt)
	if name != "" {
		x.note(slips.JSONText, row, name)
	}
	return err
}

func (x *Examiner) takesSample() bool {
	const sampledRows = 5
	x.samples++
	return x.samples <= sampledRows
}

// compareMembers finds rows of a group that differ only by their ids, whose amounts it would count twice. Rows whose
// ids the request has are different things, as they are in a step for rows.
func (x *Examiner) compareMembers(ctx context.Context, group string, content json.RawMessage) {
	if len(x.step.Numbers) == 0 {
		return
	}
	isSeen := map[string]bool{}
	for _, row := range rowsOf(x.requests.inputOf(content))[1:] {
		delete(row, "id")
		values, _ := jq.Encode(row) // It was decoded just now.
		if isSeen[string(values)] {
			if !x.sendsEachID(ctx, group, content) {
				x.note(slips.EqualRequests, group, string(values))
			}
			return
		}
		isSeen[string(values)] = true
	}
}

// sendsEachID gives the rows of a group other ids, and reports whether the request has them all. To sort by the id, or
// to name the first, does not keep the rows apart.
func (x *Examiner) sendsEachID(ctx context.Context, group string, content json.RawMessage) bool {
	if x.step.Statement != nil {
		return false
	}
	const firstMark = 7_001_000_000
	input := x.requests.inputOf(content)
	rows := rowsOf(input)[1:]
	for i, row := range rows {
		_, isText := row["id"].(string)
		row["id"] = json.Number(strconv.FormatInt(firstMark+int64(i), 10))
		if isText {
			row["id"] = fmt.Sprint(row["id"])
		}
	}
	marked, _ := x.requests.compute(ctx, group, input)
	return !slices.ContainsFunc(rows, func(row map[string]any) bool {
		return !strings.Contains(marked.text, fmt.Sprint(row["id"]))
	})
}

func (x *Examiner) compareWithOthers(row, request string, isToSend bool) {
	// The rows of a join that fans out are many, so a part of a very long plan shows them too.
	const mostDigests = 2_000_000
	if len(x.isToSend) == mostDigests {
		clear(x.isToSend)
	}
	digest := maphash.String(x.seed, request)
	isOtherToSend, hasOther := x.isToSend[digest]
	if hasOther && (isToSend || isOtherToSend) {
		x.note(slips.EqualRequests, row, request)
	}
	x.isToSend[digest] = isToSend || isOtherToSend
}

func (x *Examiner) note(name slips.Name, row, example string) {
	const longestExample = 200
	if x.findings[name] == nil {
		if letters := []rune(example); len(letters) > longestExample {
			example = string(letters[:longestExample]) + "…"
		}
		x.findings[name] = &slips.Finding{Name: name, Kind: x.step.Kind, Row: row, Example: example}
	}
	x.findings[name].Count++
}

// Findings judges what has been added. Call it once.
func (x *Examiner) Findings(ctx context.Context) (findings []slips.Finding) {
	x.examineFixedTexts()
	x.concludeNulls(ctx)
	for _, name := range slices.Sorted(maps.Keys(x.findings)) {
		findings = append(findings, *x.findings[name])
	}
	return findings
}
