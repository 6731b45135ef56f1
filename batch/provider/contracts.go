package provider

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

// contractFiles has what well-known providers say of themselves, as one small file for each. A configuration
// names one with the key "like".
//
// A file is a list of facts, each with the address of its document. A fact with routes holds only for those methods and
// paths, because one provider may deduplicate a refund and repeat a cancellation.
//
// A replay stores the keys that a contract gives to its provider, and no host with other values may work on it. So a
// contract never changes those keys, except for the rate. It learns more answers from facts with "fallback".
//
//go:embed contracts/*.toml
var contractFiles embed.FS

// contractFile is the file of one provider.
type contractFile struct {
	// Hosts may have a star for any text.
	Hosts []string       `toml:"hosts"`
	Facts []contractFact `toml:"fact"`
}

// contractFact is what one document says.
type contractFact struct {
	Source string  `toml:"source"`
	Routes []Route `toml:"routes"`
	// IsOfReads says that it holds for the reads of a repair file, and for nothing else.
	IsOfReads bool `toml:"of_reads"`
	// IsFallback says that its lists of refused and unsent answers are no keys of the configuration. They judge only
	// what those keys and the configuration's program have left open.
	IsFallback bool `toml:"fallback"`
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
	// KeysInUse are the signs of an answer that an earlier request with the same key still runs. A retry gets its
	// result.
	KeysInUse []string `toml:"keys_in_use"`
	// KeyConflicts are those of an answer about a request with the same key and other parameters, which may have acted.
	KeyConflicts []string `toml:"key_conflicts"`
	// StoresRefusals says that a refused key is refused again, whatever the request then has.
	StoresRefusals bool `toml:"stores_refusals"`
	// ReplayHeader is "true" in an answer that the provider has stored for the key, and gives without acting.
	ReplayHeader string `toml:"replay_header"`
	// AcceptedAnswers are the signs of a success whose outcome comes later.
	AcceptedAnswers []string `toml:"accepted_answers"`
	// Answer is a program like that of a configuration, which replaces it. It finds the answers to a request that has
	// acted in part, so it gives only {uncertain: …} or null.
	Answer string `toml:"answer"`

	// The signs of a provider's test mode are beginnings of a secret, answers and hosts.
	TestSecrets []string `toml:"test_secrets"`
	TestAnswers []string `toml:"test_answers"`
	TestHosts   []string `toml:"test_hosts"`
}

var byName = sync.OnceValue(func() map[string]contractFile {
	all := map[string]contractFile{}
	for _, name := range contractNames() {
		var contract contractFile
		meta, err := toml.DecodeFS(contractFiles, "contracts/"+name+".toml", &contract)
		if err != nil || len(meta.Undecoded()) > 0 {
			panic("the embedded contract " + name + " is faulty")
		}
		all[name] = contract
	}
	return all
})

// contractNames returns the values that "like" can have, sorted.
func contractNames() (names []string) {
	entries, _ := contractFiles.ReadDir("contracts") // The folder is embedded.
	for _, entry := range entries {
		names = append(names, strings.TrimSuffix(entry.Name(), ".toml"))
	}
	return names
}

// findContract returns the contract with a name.
func findContract(name string) (contract contractFile, isKnown bool) {
	contract, isKnown = byName()[name]
	return contract, isKnown
}

// contractOfHost returns the contract of a host, or "".
func contractOfHost(host string) string {
	for name, contract := range byName() {
		for _, pattern := range contract.Hosts {
			if isSame, _ := path.Match(pattern, strings.ToLower(host)); isSame {
				return name
			}
		}
	}
	return ""
}

// Listed returns the contract's route that covers that of a request which acts, or "".
func (c contractFile) Listed(request Route) Route {
	for _, fact := range c.Facts {
		for _, route := range fact.Routes {
			if !fact.IsOfReads && route.Covers(request) {
				return route
			}
		}
	}
	return ""
}

// FactsOf returns the facts of the whole provider, and those of a request's route.
func (c contractFile) FactsOf(request Route, isRead bool) []contractFact {
	listed := c.Listed(request)
	holdsFor := func(route Route) bool { return route == listed }
	if isRead {
		holdsFor = func(route Route) bool { return route.Covers(request) }
	}
	return slices.DeleteFunc(slices.Clone(c.Facts), func(fact contractFact) bool {
		if len(fact.Routes) == 0 {
			return fact.IsOfReads && !isRead
		}
		return fact.IsOfReads != isRead || !slices.ContainsFunc(fact.Routes, holdsFor)
	})
}

// termsOfAll returns what all contracts say together. Each request asks for it, so it is made once.
var termsOfAll = sync.OnceValue(func() Terms {
	var facts []contractFact
	for _, name := range contractNames() {
		facts = append(facts, byName()[name].Facts...)
	}
	return joinTerms(facts)
})

// joinTerms returns what some facts say together.
func joinTerms(facts []contractFact) (joined Terms) {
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
