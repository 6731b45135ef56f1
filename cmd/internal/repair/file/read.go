package file

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/schema/bilingual"
)

// Read is a question to a provider about each row. Its answer adds columns to the row, or skips it.
type Read struct {
	// Name is such as "read 1". The paths of the read's keys in [File.lines] begin with it.
	Name string
	// When names a column, or is empty.
	When     string
	Provider provider.Config
	// Columns is the text of Program.
	Columns string
	Program *jq.Program
	// KnowsIncompleteAnswers says that the read has its own uncertain_answers, which replace the usual signs of a
	// further page.
	KnowsIncompleteAnswers bool
}

// readKeys are those keys of a provider that say how to ask it over HTTP.
var readKeys = strings.Fields(`provider url like allow_http timeout concurrency rate burst headers secret token_url
	client_id client_secret scopes token_params ca client_certificate client_key proxy request request_file
	done_statuses not_sent_statuses refused_statuses not_sent_answers refused_answers uncertain_answers`)

func (f *File) readReads() error {
	tables := tablesOf(f.tree["read"])
	if f.tree["read"] != nil && len(tables) == 0 {
		return f.errorAt("read 1", bilingual.New("each read begins with two pairs of brackets: write [[read]]",
			"cada leitura começa com dois pares de colchetes: escreva [[read]]"))
	}
	var problems []error
	for i, table := range tables {
		read := &Read{Name: fmt.Sprint("read ", i+1)}
		problems = append(problems, f.configureRead(read, maps.Clone(table)))
		f.Reads = append(f.Reads, read)
	}
	return errors.Join(problems...)
}

func (f *File) configureRead(read *Read, table map[string]any) (err error) {
	for _, key := range slices.Sorted(maps.Keys(table)) {
		if cause := checkKeyOfRead(key, table[key]); cause != nil {
			return f.ErrorInRead(read, key, cause)
		}
	}
	read.When, _ = table["when"].(string)
	read.Columns, _ = table["columns"].(string)
	_, read.KnowsIncompleteAnswers = table["uncertain_answers"]
	maps.DeleteFunc(table, func(key string, _ any) bool { return !slices.Contains(readKeys, key) })
	if read.Columns == "" {
		return f.ErrorInRead(read, "columns", bilingual.New(
			"say what the answer means for the row, as in columns = '{currency: .body.currency}'",
			"diga o que a resposta significa para a linha, como em columns = '{currency: .body.currency}'"))
	}
	read.Program, err = jq.Compile("columns", read.Columns)
	if err != nil {
		return f.ErrorInRead(read, "columns", err)
	}
	asStep := &Step{path: read.Name, isRead: true}
	if table["url"] != nil || table["provider"] != nil {
		err = f.configure(asStep, table, nil)
	}
	if err == nil && !strings.HasPrefix(asStep.Provider.URL, "http") {
		return f.ErrorInRead(read, "url", bilingual.New(`a read asks over HTTP: give it url = "https://…"`,
			`uma leitura consulta por HTTP: dê a ela url = "https://…"`))
	}
	read.Provider = asStep.Provider
	read.Provider.Name = placeholder
	read.Provider.Step = nil
	// A provider of the main configuration has a receipt and an answer program for its effects. A read uses neither.
	read.Provider.Receipt = ""
	read.Provider.Answer = ""
	return err
}

func checkKeyOfRead(key string, value any) error {
	text, _ := value.(string)
	switch {
	case key == "when" || key == "columns" || key == "name":
		if text == "" {
			return bilingual.Errorf("%s must be a text, in quotes", "%s deve ser um texto, entre aspas", key)
		}
	case key == "statement":
		return bilingual.New("a read asks a provider, and takes no statement: select from your tables in rows",
			"uma leitura consulta um provedor, e não aceita statement: selecione das suas tabelas em rows")
	case !slices.Contains(readKeys, key):
		return bilingual.Errorf("a read has no key %s, only: columns, when, %s",
			"uma leitura não tem a chave %s, só: columns, when, %s", key, strings.Join(readKeys, ", "))
	}
	return nil
}

// ErrorInRead gives an error the line of a read's key.
func (f *File) ErrorInRead(read *Read, key string, err error) error {
	return f.errorAt(read.Name+"."+key, inWordsOfStep(err))
}

// Destination is the read's host, in the form of [Step.Destination].
func (r *Read) Destination() string { return hostOf(r.Provider.URL) }

// Uses reports whether the read may depend on a column.
func (r *Read) Uses(column string) bool {
	request := r.Provider.Request
	isAsked := request != "" && (jq.OutlineOf(request).Reads("content", column) || sendsContent(request, http.MethodGet))
	return column == r.When || isAsked || jq.OutlineOf(r.Columns).Reads("content", column)
}

// DigestOfReads changes with whatever may give a row other columns. It is empty for a file without reads.
func (f *File) DigestOfReads() string {
	if len(f.Reads) == 0 {
		return ""
	}
	sum := sha256.New()
	for _, read := range f.Reads {
		for _, text := range []string{read.Provider.URL, read.Provider.Request, read.Columns, read.When} {
			fmt.Fprintf(sum, "%q", strings.ReplaceAll(text, "\r\n", "\n"))
		}
		if jq.IsCorrected(read.Provider.Request) || jq.IsCorrected(read.Columns) {
			fmt.Fprint(sum, record.CorrectedJQ)
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:6])
}

// CheckColumnsOfReads refuses a read that uses a column which neither the query nor an earlier read gives. given are
// those that reads have given so far.
func (f *File) CheckColumnsOfReads(ofQuery []rowquery.Column, given []string) error {
	var known []string
	for _, column := range ofQuery {
		known = append(known, column.Name)
	}
	for i, read := range f.Reads {
		if i > 0 && given == nil {
			break // Only an answer shows what the earlier reads give.
		}
		for key, used := range map[string][]string{
			"when": strings.Fields(read.When), "columns": spelledMembers(read.Columns, ".content"),
			"request": spelledMembers(read.Provider.Request, ".content"),
		} {
			if at := slices.IndexFunc(used, func(name string) bool { return !slices.Contains(known, name) }); at >= 0 {
				return f.ErrorInRead(read, key, unknownName(used[at], known))
			}
		}
		var ofLater []string
		for _, later := range f.Reads[i+1:] {
			ofLater = append(ofLater, jq.OutlineOf(later.Columns).Keys...)
		}
		known = slices.Concat(known, namesInReads(f.Reads[i:i+1]), slices.DeleteFunc(slices.Clone(given),
			func(name string) bool { return slices.Contains(ofLater, name) }))
		known = slices.Compact(slices.Sorted(slices.Values(known)))
	}
	return nil
}

// namesInReads returns the columns that some reads write out, although no row may have got them yet.
func namesInReads(reads []*Read) (names []string) {
	for _, read := range reads {
		outline := jq.OutlineOf(read.Columns)
		names = append(names, outline.Keys...)
		if outline.HasComputedKeys {
			names = slices.Concat(names, outline.Texts, outline.Names)
		}
	}
	return names
}

// IsNameOfStepValue reports whether a name, such as "refund_receipt", is one under which a step's value can be read.
func (f *File) IsNameOfStepValue(name string) bool { return slices.Contains(namesOf(f.Steps), name) }

// Guards reports whether a step goes to the provider which the read asks.
func (r *Read) Guards(step *Step) bool {
	hasSameContract := r.Provider.Like != "" && r.Provider.Like == step.Provider.Like
	return hasSameContract || step.Destination() == r.Destination()
}
