package provider

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/secret"
)

// The ledger stores only the beginning of a long answer. The members that later steps read are kept beside it.

// quotedPart is what the excerpt of a long answer gains.
type quotedPart struct {
	Paths   []string        `json:"lidos"`
	Members json.RawMessage `json:"membros"`
}

func (c *Config) evidenceOf(r reply) json.RawMessage {
	if r.whole && len(r.body) > longestKept {
		return c.quotedEvidence(r.body, r.mask)
	}
	return evidence(r.body, r.mask)
}

// withReceipt returns the stored form of a success. The excerpt of a long one would lose the receipt.
func (c *Config) withReceipt(r reply) json.RawMessage {
	if len(r.body) > longestKept && c.Receipt.value(r.body) != nil {
		return beside("recibo", evidence(c.Receipt.value(r.body), r.mask), r.kept)
	}
	return r.kept
}

// quotedEvidence is [evidence] for an answer that was read in full.
func (c *Config) quotedEvidence(answer json.RawMessage, mask secret.Mask) json.RawMessage {
	kept := evidence(answer, mask)
	paths := slices.Clone(c.QuotedPaths)
	for _, sign := range slices.Concat(c.like.AcceptedAnswers, c.like.TestAnswers) {
		if path, _, hasValues := strings.Cut(sign, "="); hasValues {
			paths = append(paths, path)
		}
	}
	if len(paths) == 0 || len(answer) <= longestKept || whole(kept) != nil {
		return kept
	}
	members := storable(mask.In(pruned(gjson.ParseBytes(answer), paths)))
	part, _ := json.Marshal(quotedPart{paths, members}) // A storable answer is valid JSON.
	return slices.Concat(kept[:len(kept)-1], []byte(","), part[1:])
}

// pruned returns a value with only those members to which some paths lead.
func pruned(value gjson.Result, paths []string) json.RawMessage {
	if !value.IsObject() || slices.Contains(paths, "") {
		return json.RawMessage(value.Raw)
	}
	below := map[string][]string{}
	for _, path := range paths {
		name, rest, _ := strings.Cut(path, ".")
		below[name] = append(below[name], rest)
	}
	members := map[string]json.RawMessage{}
	for name, rests := range below {
		if found := member(value, name); found.Exists() {
			members[name] = pruned(found, rests)
		}
	}
	object, _ := json.Marshal(members) // Its members come from valid JSON.
	return object
}

// quoted returns a stored answer for later steps. It is nil if the file now reads a member that was not kept, because
// that one would pass for null.
func (c Config) quoted(stored json.RawMessage) json.RawMessage {
	var part quotedPart
	if whole(stored) != nil || json.Unmarshal(stored, &part) != nil {
		return whole(stored)
	}
	for _, path := range c.QuotedPaths {
		covers := func(kept string) bool { return kept == "" || strings.HasPrefix(path+".", kept+".") }
		if !slices.ContainsFunc(part.Paths, covers) {
			return nil
		}
	}
	return part.Members
}
