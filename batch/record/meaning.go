package record

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Meaning holds every setting that the result of a replay depends on, by configuration key: the handler's options, the
// rules of its effects, the settings of their providers, and timeouts. It holds no secrets. nil: unknown.
//
// Stored replays outlive the program's version. So the default of a new setting keeps the behaviour from before it, and
// a new key of a handler is "" or absent until somebody sets it.
type Meaning map[string]string

// ofSchedule is the prefix of schedules among the names of handlers.
const ofSchedule = "schedule "

// OfSchedule returns the name under which a process publishes the settings of a schedule, beside those of its handlers.
func OfSchedule(name string) string { return ofSchedule + name }

// IsSchedule reports whether a name is that of a schedule's settings.
func IsSchedule(name string) bool { return strings.HasPrefix(name, ofSchedule) }

// DifferencesOf compares the handlers and schedules that two processes have in common.
func DifferencesOf(want, have map[string]Meaning) []Difference {
	var all []Difference
	for _, name := range slices.Sorted(maps.Keys(want)) {
		for _, d := range want[name].Differences(have[name]) {
			if !slices.Contains(all, d) {
				all = append(all, d)
			}
		}
	}
	return all
}

// Difference is a configuration key with different values in two configurations; "" is a missing value.
type Difference struct {
	Key  string
	Want string // in the replay, or on the comparing host
	Have string // on the other host
}

// OfCode reports whether the key is a part of a handler's code, rather than of what the handler takes and writes. The
// database has the same rule, in reprocessamento_sem_codigo.
func (d Difference) OfCode() bool {
	last := d.Key[strings.LastIndexByte(d.Key, '.')+1:]
	return (strings.HasPrefix(d.Key, "handlers.") || strings.HasPrefix(d.Key, "commission.")) &&
		d.Want != someTable && d.Have != someTable && !slices.Contains([]string{"events", "effects", "state", "ordered"}, last)
}

// WithCodeOf returns a copy of m with the handler's code of another configuration.
func (m Meaning) WithCodeOf(other Meaning) Meaning {
	both := maps.Clone(m)
	maps.DeleteFunc(both, func(key, _ string) bool { return Difference{Key: key}.OfCode() })
	for key, value := range other {
		if (Difference{Key: key}).OfCode() {
			both[key] = value
		}
	}
	return both
}

// CodeDigest returns the digest under which runners record the code of a handler with these settings. programs are the
// digests of what else determines its results.
func (m Meaning) CodeDigest(programs ...string) string {
	sum := sha256.New()
	for _, key := range slices.Sorted(maps.Keys(m)) {
		ofHandler := strings.HasPrefix(key, "handlers.") || strings.HasPrefix(key, "commission.")
		if ofHandler && !strings.HasSuffix(key, AsWritten) {
			fmt.Fprintf(sum, "%q %q\n", key, m[key])
		}
	}
	for _, program := range programs {
		fmt.Fprintln(sum, program)
	}
	return hex.EncodeToString(sum.Sum(nil)[:16])
}

// OnlyCode reports whether there are differences, and all are in a handler's code.
func OnlyCode(moved []Difference) bool {
	return len(moved) > 0 && !slices.ContainsFunc(moved, func(d Difference) bool { return !d.OfCode() })
}

// someTable stands for a whole table that the other configuration lacks.
const someTable = "{…}"

// Differences compares a replay's configuration with that of a process. Unknown values never differ: neither a whole
// Meaning that is nil, nor a key that one of the two program versions does not have.
func (m Meaning) Differences(here Meaning) []Difference {
	if m == nil || here == nil {
		return nil
	}
	var list []Difference
	for key, want := range m {
		if strings.HasSuffix(key, AsWritten) || want != "" && want == here[key+AsWritten] {
			continue
		}
		have, ok := here[key]
		if !ok {
			key, want = here.missing(key, want)
		}
		if want != have && !sameTable(key, want, have) {
			list = append(list, Difference{key, want, have})
		}
	}
	for key, have := range here {
		if _, ok := m[key]; !ok && !strings.HasSuffix(key, AsWritten) {
			if key, have = m.missing(key, have); have != "" {
				list = append(list, Difference{key, "", have})
			}
		}
	}
	slices.SortFunc(list, func(a, b Difference) int { return cmp.Compare(a.Key, b.Key) })
	return slices.Compact(list)
}

// sameTable reports whether a key holds two descriptions of one [replay.Table]. Versions of the program write different
// fields, and one that is not set says nothing.
func sameTable(key, want, have string) bool {
	var a, b any
	return strings.HasSuffix(key, ".state") &&
		json.Unmarshal([]byte(want), &a) == nil && json.Unmarshal([]byte(have), &b) == nil &&
		reflect.DeepEqual(withoutZeros(a), withoutZeros(b))
}

// withoutZeros removes the members of decoded JSON that are not set. It returns nil for such a value.
func withoutZeros(v any) any {
	switch v := v.(type) {
	case map[string]any:
		maps.DeleteFunc(v, func(_ string, member any) bool { return withoutZeros(member) == nil })
		return v
	case []any:
		for i := range v {
			v[i] = withoutZeros(v[i])
		}
		if len(v) > 0 {
			return v
		}
	default:
		if v != "" && v != false && v != 0.0 {
			return v
		}
	}
	return nil
}

// EffectsOnly reports whether the replay's handler keeps no state.
func (r Replay) EffectsOnly() bool { return r.Meaning["handlers."+r.Handler+".state"] == "null" }

// Folds reports whether the state of the replay's handler builds on the one before.
func (r Replay) Folds() bool {
	var state struct{ Fold bool }
	return json.Unmarshal([]byte(r.Meaning["handlers."+r.Handler+".state"]), &state) == nil && state.Fold
}

// HostHandler marks an experiment without a handler of its own: only hosts with the tested handler work it.
const HostHandler = "{}"

// Mismatch returns the keys because of which a process with this configuration must not work the replay.
func (r Replay) Mismatch(here Meaning) []Difference {
	// Most hosts lack the file of a repair, and must not even try its jobs.
	if handler := "handlers." + r.Handler; here == nil && r.Meaning[handler+".repair_rows"] != "" {
		return []Difference{{Key: handler, Want: r.Handler + ".toml"}}
	}
	switch string(r.Experiment) {
	case "":
		return r.Meaning.Differences(here)
	case HostHandler: // its rules are stored, and it sends nothing
		return slices.DeleteFunc(r.Meaning.Differences(here), func(d Difference) bool {
			return !strings.HasPrefix(d.Key, "handlers.") && !strings.HasPrefix(d.Key, "commission")
		})
	}
	return nil
}

// missing returns how m, which lacks a key, differs from a configuration that has it: by the key, by the whole table,
// or not at all (""). The tables of effects, providers and ages always have all keys of a program version, so a single
// missing key there is from another version.
func (m Meaning) missing(key, value string) (differs, by string) {
	if strings.HasSuffix(key, ".like") || strings.HasSuffix(key, CorrectedJQ) {
		return key, value // It is stored only if it is set.
	}
	if strings.HasSuffix(key, ".key_digest") && value == "true" {
		return key, value // a version without it sent plain keys, and a retry must repeat its key
	}
	table := key[:strings.LastIndexByte(key, '.')]
	for other := range m {
		if strings.HasPrefix(other, table+".") {
			section, _, _ := strings.Cut(key, ".")
			if slices.Contains([]string{"effects", "providers", "ledger", "review"}, section) {
				return key, ""
			}
			return key, value
		}
	}
	return table, someTable
}
