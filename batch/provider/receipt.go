package provider

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger/canonical"
)

// givenNames are the members of [ledger.Effect.Context] that a request program can read.
var givenNames = []string{
	"original_key", "original_answer", "original_receipt", "after_key", "after_answer", "after_receipt", "recipient",
}

// Reads reports whether the request program or the statement may read a member of [ledger.Effect.Context]. A part of
// a name, such as "after_", stands for all names that have it.
func (c Config) Reads(name string) bool {
	outline := jq.OutlineOf(c.Request)
	hasName := func(word string) bool { return strings.Contains(word, name) }
	// A text may name a member that the program takes by a computed key.
	isText := slices.Contains(outline.Texts, name) && outline.Reads("content", "rows", "[]", name)
	return isText || slices.ContainsFunc(outline.Names, hasName) || strings.Contains(c.Statement, "@"+name)
}

// whyAbsent explains a member that the context lacks. In its place, "without_" and its name give the effect at fault.
func (c Config) whyAbsent(name string, given map[string]any) message.Message {
	switch key, _ := given["without_"+name].(string); {
	case key == "" && slices.Contains(c.OfEarlierSteps, name):
		return message.OfSkippedStep(name)
	case key == "":
		return message.NotGiven(name)
	case strings.HasSuffix(name, "_answer"):
		return message.LacksAnswer(key)
	default:
		return message.LacksReceipt(key)
	}
}

// ReadStored returns the provider's answer and its receipt from what the ledger stores; nil for one that is missing. A
// person's receipt counts only where the provider gave none.
func (c Config) ReadStored(stored json.RawMessage) (answer, receipt json.RawMessage) {
	members := map[string]json.RawMessage{}
	if object := gjson.ParseBytes(stored); object.IsObject() {
		for name, member := range object.ForEach {
			members[name.Str] = json.RawMessage(member.Raw)
		}
	}
	inner := members["resposta"]
	switch person, own := members["recibo_informado"], members["recibo"]; {
	case person != nil:
		if answer, receipt = c.ReadStored(inner); receipt != nil {
			if answer == nil && person[0] == '{' {
				answer = person
			}
			return answer, receipt
		}
		if person[0] != '{' {
			return answer, person
		}
		if c.Receipt == "" {
			return person, person
		}
		return person, c.Receipt.value(person)
	case own != nil && inner != nil && len(members) == 2:
		return c.quoted(inner), whole(own)
	case own != nil && len(members) == 1 && c.Receipt == "" && c.makesReceipts():
		return c.quoted(own), whole(own)
	case bytes.HasPrefix(members["motivo"], []byte(`"resposta-`)): // of [doneBefore]: about the key, not the effect
		return nil, nil
	}
	return c.quoted(stored), c.Receipt.value(stored)
}

// makesReceipts reports whether a receipt may be stored without an answer.
func (c Config) makesReceipts() bool {
	return c.Answer != "" || c.way() != byHTTP || c.like.ReceiptHeader != ""
}

// whole returns nil for a stored value that is null, purged, or the excerpt that [evidence] makes.
func whole(stored json.RawMessage) json.RawMessage {
	v := gjson.ParseBytes(stored)
	if v.Type == gjson.Null || canonical.IsPurged(stored) || v.Get("trecho").Exists() && v.Get("sha256").Exists() {
		return nil
	}
	return stored
}

// beside returns the stored form of an answer with a value that was read from it.
func beside(name string, value, answer json.RawMessage) json.RawMessage {
	stored := map[string]json.RawMessage{name: value}
	if len(answer) > 0 {
		stored["resposta"] = answer
	}
	text, err := json.Marshal(stored)
	if err != nil {
		return answer
	}
	return text
}
