// Package reads asks providers about the rows of a repair file, as its [[read]] tables say. It stores nothing:
// package planner decides which rows are asked for, and what follows from an answer.
//
// For example, the query finds {id: 7, charge: "ch_7"}. A read gets that charge, and its program gives {cents: 300}.
// The row is then {id: 7, charge: "ch_7", cents: 300}. Had the program given "refunded already", it would be skipped.
package reads

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidwall/gjson"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// Reading is what the reads have made of a row. A plan stores it beside the row's values.
type Reading struct {
	// Under is the digest of the reads, and Requests has that of each request which got an answer.
	Under    string   `json:"under"`
	Requests []string `json:"requests,omitempty"`
	// Subjects has a digest of each thing that a request with several columns may have asked about.
	Subjects []string `json:"subjects,omitempty"`
	// Columns has the names of those that the reads have added.
	Columns []string `json:"columns,omitempty"`
	// IsSkipped says that the row needs nothing. The program may give a Reason.
	IsSkipped bool     `json:"skipped,omitempty"`
	Reason    string   `json:"reason,omitempty"`
	Failure   *Failure `json:"failure,omitempty"`
}

// IsWanted reports whether the row gets its steps. One of a file without reads has no reading, and does.
func (r *Reading) IsWanted() bool { return r == nil || (!r.IsSkipped && r.Failure == nil) }

// Asked returns the digests by which another row shows that it has asked about the same thing.
func (r *Reading) Asked() []string { return slices.Concat(r.Requests, r.Subjects) }

// HasFailed reports whether nobody knows what the row needs.
func (r *Reading) HasFailed() bool { return r != nil && r.Failure != nil }

// Failure says why a row has no answer.
type Failure struct {
	// Cause is the part that stays the same while the failure does, unlike the id of a request in a body.
	Cause      string `json:"cause"`
	English    string `json:"en"`
	Portuguese string `json:"pt"`
}

// NewFailure returns the stored form of an error.
func NewFailure(cause string, err error) *Failure {
	said := func(language message.Language) string {
		return shortened(message.Of(err).Lines(language, time.UTC, func(text string) string { return text }))
	}
	return &Failure{shortened(cause), said(message.English), said(message.Portuguese)}
}

// Err returns the failure in both languages.
func (f *Failure) Err() error { return bilingual.New(f.English, f.Portuguese) }

func shortened(text string) string {
	const mostBytes = 400
	// The text may be a slice of a long answer. Cloning it lets the garbage collector free that answer.
	return strings.Clone(canonical.Text(strings.ToValidUTF8(text[:min(len(text), mostBytes)], "")))
}

// Result is a row after its reads.
type Result struct {
	Reading
	// Values has the columns of the query, and those that the reads have added.
	Values json.RawMessage
	// Fault is set if the failure is a mistake in the repair file, and not the provider's. It has the file's line.
	Fault error
}

// Asker runs the reads of a file for its rows. It is safe for concurrent use.
type Asker struct {
	file    *file.File
	digest  string
	clients func() ([]*client, error)
	// decoding counts the bytes of the answers that programs work on.
	decoding *semaphore.Weighted
}

// mostDecodedBytes bounds the memory of the reads, because a decoded answer may take a hundred times its length. A
// longer answer is decoded alone.
const mostDecodedBytes = 2 << 20

// client is the open provider of one read.
type client struct {
	read     *file.Read
	provider *provider.Provider
	places   chan struct{}
	members  *answerMembers
	subjects *subjects
	// quickest is the least duration that an answer has taken.
	quickest *atomic.Int64
	// nearEdge is the first rounding that floating point may have spoilt.
	nearEdge *atomic.Pointer[string]
}

// NewAsker returns an asker for the reads of a file. Their secrets are read only when they are first needed.
func NewAsker(file *file.File) *Asker {
	a := &Asker{file: file, digest: file.DigestOfReads(), decoding: semaphore.NewWeighted(mostDecodedBytes)}
	a.clients = sync.OnceValues(func() (clients []*client, err error) {
		for _, read := range file.Reads {
			opened, err := provider.New(read.Provider)
			if err != nil {
				return nil, file.ErrorInRead(read, "secret", err)
			}
			subjects, err := newSubjects(file, read)
			if err != nil {
				return nil, file.ErrorInRead(read, "request", err)
			}
			clients = append(clients, &client{
				read: read, provider: opened, subjects: subjects, places: make(chan struct{}, opened.Concurrency),
				members: newAnswerMembers(read.Columns), quickest: new(atomic.Int64),
				nearEdge: new(atomic.Pointer[string]),
			})
		}
		return clients, nil
	})
	return a
}

// Check returns why this process cannot ask, such as a secret that is not set.
func (a *Asker) Check() error {
	_, err := a.clients()
	return err
}

// UsualTime returns the least time that the reads for a row have taken in this process, without any wait for a rate.
func (a *Asker) UsualTime() (took time.Duration) {
	clients, _ := a.clients() // Without a secret nothing was read.
	for _, c := range clients {
		took += time.Duration(c.quickest.Load())
	}
	return took
}

// Ask takes the values of some rows through all reads. It calls done, concurrently, as each row ends. A row that the
// end of the context interrupts has failed.
func (a *Asker) Ask(ctx context.Context, rows []json.RawMessage, done func(Result)) ([]Result, error) {
	clients, err := a.clients()
	if err != nil {
		return nil, err
	}
	places := 0
	for _, c := range clients {
		places += cap(c.places)
	}
	results := make([]Result, len(rows))
	var group errgroup.Group
	// Twice as many rows are under way as there are places for requests, so that no place stands empty while a program
	// works on an answer.
	group.SetLimit(max(2*places, 1))
	for i, values := range rows {
		group.Go(func() error {
			results[i] = a.askEach(ctx, clients, values)
			done(results[i])
			return nil
		})
	}
	return results, group.Wait()
}

func (a *Asker) askEach(ctx context.Context, clients []*client, values json.RawMessage) Result {
	result := Result{Reading: Reading{Under: a.digest}, Values: values}
	for _, c := range clients {
		if result.IsWanted() {
			a.askOne(ctx, c, &result)
		}
	}
	return result
}

func (a *Asker) askOne(ctx context.Context, c *client, result *Result) {
	fail := func(cause string, err error) {
		result.Failure = NewFailure(c.read.Name+" "+cause, bilingual.Errorf("%s: %w", "%s: %w", c.read.Name, err))
	}
	blameFile := func(key string, err error) {
		fail(key, err)
		result.Fault = a.file.ErrorInRead(c.read, key, bilingual.Errorf("for row %s, %w", "para a linha %s, %w",
			gjson.GetBytes(result.Values, "id").String(), err))
	}
	if condition := gjson.GetBytes(result.Values, gjson.Escape(c.read.When)); c.read.When != "" {
		if !condition.IsBool() && condition.Type != gjson.Null {
			blameFile("when", bilingual.Errorf("column %s is not true or false", "a coluna %s não é verdadeiro ou falso",
				c.read.When))
		}
		if condition.Type != gjson.True {
			return
		}
	}
	answer, release, err := a.fetch(ctx, c, result.Values)
	if err != nil {
		cause, _, _ := strings.Cut(err.Error(), ":")
		fail(cause, err)
		return
	}
	defer release()
	result.Requests = append(result.Requests, answer.Digest)
	result.Subjects = append(result.Subjects, c.subjects.note(ctx, result.Values, answer.Digest)...)
	input, err := inputOf(result.Values, answer)
	var outputs []any
	ran := c.read.Columns
	if err == nil {
		var trace *jq.Trace
		outputs, trace, err = c.read.Program.Trace(ctx, input)
		ran = trace.Ran()
		if trace.NearEdge != "" {
			c.nearEdge.CompareAndSwap(nil, &trace.NearEdge)
		}
	}
	taken := c.members.takenBy(ran)
	c.members.learn(result.Values, answer, input["body"], taken)
	if err := c.members.refuseForeignAnswer(result.Values, answer, taken); err != nil {
		fail("foreign answer", err)
		return
	}
	if err := c.members.refuseDeadEnd(ctx, answer, input); err != nil {
		fail("dead end", err)
		return
	}
	if !c.read.KnowsIncompleteAnswers {
		if err := c.members.refuseFirstPage(answer, input["body"]); err != nil {
			fail("more pages", err)
			return
		}
	}
	if err != nil {
		fail(err.Error(), err)
	} else if meant := c.members.findLostPrefix(ctx, c.read.Program, input, outputs); meant != "" {
		blameFile("columns", bilingual.Errorf("columns takes a member that its input lacks: write %s",
			"columns usa um membro que a entrada não tem: escreva %s", meant))
	} else if c.members.readsRow && readsRowInList(ctx, c.read.Program, input, outputs) {
		blameFile("columns", bilingual.New(
			`columns takes .content from an item of a list, where it is null: begin with ".content as $row |", and write $row there`,
			`columns usa .content de um item de uma lista, onde é nulo: comece com ".content as $row |", e escreva $row ali`))
	} else if err := a.takeOutputs(result, outputs); err != nil {
		blameFile("columns", err)
	}
}

// fetch returns an answer once there is room to decode it, and a function that gives the room back. The answer keeps
// its place until then, so that no more of them wait than the read's concurrency allows.
func (a *Asker) fetch(ctx context.Context, c *client, row json.RawMessage) (provider.Reading, func(), error) {
	c.places <- struct{}{}
	defer func() { <-c.places }()
	ctx = c.provider.AwaitTurnToRead(ctx)
	began := time.Now()
	answer, err := c.provider.Read(ctx, row)
	if err != nil {
		return answer, nil, err
	}
	took := int64(time.Since(began))
	if quickest := c.quickest.Load(); quickest == 0 || took < quickest {
		c.quickest.Store(took)
	}
	size := min(int64(len(answer.Body)), mostDecodedBytes)
	return answer, func() { a.decoding.Release(size) }, a.decoding.Acquire(ctx, size)
}

func inputOf(row json.RawMessage, answer provider.Reading) (map[string]any, error) {
	content, errOfRow := jq.Decode(row)
	if len(answer.Body) == 0 {
		answer.Body = []byte("null")
	}
	body, errOfBody := jq.Decode(answer.Body)
	input := map[string]any{"content": content, "status": answer.Status, "headers": answer.Headers, "body": body}
	return input, errors.Join(errOfRow, errOfBody)
}

// takeOutputs gives a row the columns that a read's program has returned, or skips the row. An error means a mistake in
// the repair file.
func (a *Asker) takeOutputs(result *Result, outputs []any) error {
	var output any = outputs
	if len(outputs) <= 1 {
		output = append(outputs, nil)[0]
	}
	switch output := output.(type) {
	case nil:
		result.IsSkipped = true
	case string:
		result.IsSkipped = true
		result.Reason = shortened(output)
	case map[string]any:
		return a.addColumns(result, output)
	default:
		return bilingual.Errorf(
			"columns gives %s; it must give one object with the new columns, or a text or nothing to skip the row",
			"columns dá %s; precisa dar um objeto com as novas colunas, ou um texto ou nada para pular a linha",
			jq.Preview(output))
	}
	return nil
}

func (a *Asker) addColumns(result *Result, columns map[string]any) error {
	present := gjson.ParseBytes(result.Values).Map()
	for _, name := range slices.Sorted(maps.Keys(columns)) {
		if present[name].Exists() || name == "" || a.file.IsNameOfStepValue(name) {
			return bilingual.Errorf("columns gives %q, and the row has that name already: choose another",
				"columns dá %q, e a linha já tem esse nome: escolha outro", name)
		}
		result.Columns = append(result.Columns, strings.Clone(name))
	}
	added, err := jq.Encode(columns)
	if err == nil && len(columns) > 0 {
		result.Values = slices.Concat(result.Values[:len(result.Values)-1], []byte(","), added[1:])
	}
	return err
}
