// Package contracts has what well-known providers say of themselves, as one small file for each. A configuration
// names one with the key "like".
//
// A file is a list of facts, each with the address of its document. A fact with routes holds only for those methods and
// paths, because one provider may deduplicate a refund and repeat a cancellation.
package contracts

import (
	"embed"
	"path"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/BurntSushi/toml"
)

//go:embed *.toml
var files embed.FS

// Contract is the file of one provider.
type Contract struct {
	// Hosts may have a star for any text.
	Hosts []string `toml:"hosts"`
	Facts []Fact   `toml:"fact"`
}

// Fact is what one document says.
type Fact struct {
	Source string  `toml:"source"`
	Routes []Route `toml:"routes"`
	// IsOfReads says that it holds for the reads of a repair file, and for nothing else.
	IsOfReads bool `toml:"of_reads"`
	Terms
}

// Terms say how a provider behaves. Those of the first group are keys of a configuration too.
type Terms struct {
	Rate             float64       `toml:"rate"`
	NotSentStatuses  []int         `toml:"not_sent_statuses"`
	RefusedStatuses  []int         `toml:"refused_statuses"`
	NotSentAnswers   []string      `toml:"not_sent_answers"`
	RefusedAnswers   []string      `toml:"refused_answers"`
	UncertainAnswers []string      `toml:"uncertain_answers"`
	Receipt          string        `toml:"receipt"`
	KeyHeader        string        `toml:"key_header"`
	KeyMaxLength     int           `toml:"key_max_length"`
	DedupWindow      time.Duration `toml:"dedup_window"`

	// SecretHeader takes the bare secret. Without one it goes into Authorization, under SecretScheme. A Basic secret is
	// the password of SecretUser, or else has the form USER:PASSWORD.
	SecretHeader string `toml:"secret_header"`
	SecretScheme string `toml:"secret_scheme"`
	SecretUser   string `toml:"secret_user"`
	// ReceiptHeader has the provider's id, if the body has none.
	ReceiptHeader string `toml:"receipt_header"`
	// KeyConflicts are the signs of an answer about another request with the same key, which may have acted.
	KeyConflicts []string `toml:"key_conflicts"`
	// StoresRefusals says that a refused key is refused again, whatever the request then has.
	StoresRefusals bool `toml:"stores_refusals"`
	// ReplayHeader is "true" in an answer that the provider has stored for the key, and gives without acting.
	ReplayHeader string `toml:"replay_header"`
	// AcceptedAnswers are the signs of a success whose outcome comes later.
	AcceptedAnswers []string `toml:"accepted_answers"`
}

var byName = sync.OnceValue(func() map[string]Contract {
	all := map[string]Contract{}
	for _, name := range Names() {
		var contract Contract
		meta, err := toml.DecodeFS(files, name+".toml", &contract)
		if err != nil || len(meta.Undecoded()) > 0 {
			panic("the embedded contract " + name + " is faulty")
		}
		all[name] = contract
	}
	return all
})

// Names returns the values that "like" can have, sorted.
func Names() (names []string) {
	entries, _ := files.ReadDir(".") // The folder is embedded.
	for _, entry := range entries {
		names = append(names, strings.TrimSuffix(entry.Name(), ".toml"))
	}
	return names
}

// Find returns the contract with a name.
func Find(name string) (contract Contract, isKnown bool) {
	contract, isKnown = byName()[name]
	return contract, isKnown
}

// NameOfHost returns the contract of a host, or "".
func NameOfHost(host string) string {
	for name, contract := range byName() {
		for _, pattern := range contract.Hosts {
			if isSame, _ := path.Match(pattern, strings.ToLower(host)); isSame {
				return name
			}
		}
	}
	return ""
}

// Listed returns the contract's route that covers that of a request, or "".
func (c Contract) Listed(request Route) Route {
	for _, fact := range c.Facts {
		for _, route := range fact.Routes {
			if route.Covers(request) {
				return route
			}
		}
	}
	return ""
}

// FactsOf returns the facts of the whole provider, and those of a route that [Contract.Listed] has returned.
func (c Contract) FactsOf(listed Route, isRead bool) []Fact {
	return slices.DeleteFunc(slices.Clone(c.Facts), func(fact Fact) bool {
		isOfOtherRoute := len(fact.Routes) > 0 && !slices.Contains(fact.Routes, listed)
		return isOfOtherRoute || (fact.IsOfReads && !isRead)
	})
}

// Join returns what some facts say together.
func Join(facts []Fact) (joined Terms) {
	for _, fact := range facts {
		for field, value := range reflect.ValueOf(fact.Terms).Fields() {
			term := reflect.ValueOf(&joined).Elem().FieldByIndex(field.Index)
			if value.Kind() == reflect.Slice {
				term.Set(reflect.AppendSlice(term, value))
			} else if !value.IsZero() {
				term.Set(value)
			}
		}
	}
	return joined
}
