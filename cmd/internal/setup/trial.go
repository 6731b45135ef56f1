package setup

import (
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/bilingual"
)

// Topics of a concern, as --accept names them. Those of the events' key and time are their parts.
const (
	OfKey         = "key"
	OfTime        = "time"
	OfOrder       = "order"
	OfStateKey    = "state-key"
	OfStatePrefix = "state-prefix"
)

// Concern is a guess that the rows speak against. A person takes a remedy, or accepts the guess.
type Concern struct {
	Topic    string
	Reason   error
	Remedies []Remedy
}

// Remedy is another choice, with what the rows say for it.
type Remedy struct {
	Flag, Value string // as "--column" and "key=tenant_id,order_id"
	Evidence    error
}

// Findings is what the rows say of the guesses about a table.
type Findings struct {
	Concerns []Concern
	Evidence []error // for the guesses that passed
}

// trial tests the guesses about a table against its sampled events.
type trial struct {
	*Table
	Findings
	places []*place
	every  []int     // the indexes of all events
	byKey  histories // of all events
	key    []*place  // what the key is made of; the last one is the thing's own id
}

// Test compares the key, the time and the order of a table's events with its other columns. It goes by values and
// indexes, so it holds for a known format too. chosen has the paths that a person has named.
func (t *Table) Test(chosen map[string]string) Findings {
	if t.Rows != nil {
		return Findings{Concerns: t.Rows.concerns}
	}
	if t.Archive {
		return Findings{}
	}
	x := &trial{Table: t, places: placesOf(t.rows), every: make([]int, len(t.rows))}
	for i := range x.every {
		x.every[i] = i
	}
	x.byKey = group(t.rows, x.every, true)
	if t.keyFault != nil {
		x.doubt(OfKey, t.keyFault, nil)
	}
	if t.Mapping == "" { // the flags of the remedies do not go with a mapping of the user's own
		x.testKey(strings.Contains(chosen["pedido_id"], ","))
		if _, named := chosen["ocorrido_em"]; !named {
			x.testTime()
		}
	}
	x.testOrder()
	return x.Findings
}

func (x *trial) place(path string) *place {
	if i := slices.IndexFunc(x.places, func(p *place) bool { return p.path == path }); i >= 0 {
		return x.places[i]
	}
	return nil
}

// mostRemedies keeps a question short.
const mostRemedies = 4

func (x *trial) doubt(topic string, reason error, remedies []Remedy) {
	x.Concerns = append(x.Concerns, Concern{
		Topic: topic, Reason: fmt.Errorf("%s: %w", x.Name, reason), Remedies: remedies[:min(len(remedies), mostRemedies)],
	})
}

// testOrder looks for events of one key that only their place on disk would sort.
func (x *trial) testOrder() {
	cursor := x.place(pathOf(x.Cursor))
	if cursor == nil {
		return
	}
	unversioned := slices.DeleteFunc(slices.Clone(x.every), func(i int) bool {
		return x.rows[i].version != 0 || cursor.values[i] == ""
	})
	tied := len(unversioned) - len(group(x.rows, unversioned, true, cursor).groups)
	if tied == 0 {
		return
	}
	var remedies []Remedy
	for _, p := range x.places {
		if p.nested || len(p.filled()) < len(x.rows) || len(group(x.rows, x.every, true, p).groups) < len(x.rows) {
			continue
		}
		sorts := bilingual.Errorf("%s differs in all events of a key", "%s difere em todos os eventos de uma chave", p.path)
		if p.timed() {
			remedies = append(remedies, Remedy{"--cursor", p.column, sorts})
		} else if p.numbers() != nil && x.Mapping == "" {
			remedies = append(remedies, Remedy{"--column", "version=" + p.path, sorts})
		}
	}
	x.doubt(OfOrder, bilingual.Errorf(
		`%d of %d events have the same %s as an earlier one of their key, so "paid" may be archived before "placed"; `+
			"a bigserial column as --cursor sorts new rows for certain, and so does --column version=NAME",
		`%d de %d eventos têm o mesmo %s que um anterior da sua chave, e "pago" pode ser arquivado antes de "criado"; `+
			"uma coluna bigserial como --cursor ordena as linhas novas com certeza, e --column version=NOME também",
		tied, len(x.rows), x.Cursor), remedies)
}

func joined(places []*place) string { return strings.Join(pathsOf(places), ",") }
