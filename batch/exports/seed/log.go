package seed

import (
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// DefaultWithin is the default of [Log.Within].
const DefaultWithin = time.Hour

// Log describes a provider's log of one kind of effect, whose lines have neither event ids nor keys. A member is a path
// in the effect's content: keys joined by dots.
type Log struct {
	Match   map[string]string `toml:"match"`   // by member: the column that has the same value
	Time    string            `toml:"time"`    // the column with the time of sending; "": found in the file
	Within  time.Duration     `toml:"within"`  // the longest time from an event to its line; 0: [DefaultWithin]
	Told    map[string]string `toml:"told"`    // by member: the column that has the value that was sent
	Receipt string            `toml:"receipt"` // the column with the provider's id; "": none is stored
	// Sent and NotSent explain statuses, each as COLUMN=VALUE.
	Sent    []string `toml:"sent"`
	NotSent []string `toml:"not_sent"`
}

// Problems lists the invalid settings. where is the name of the table in the configuration.
func (l Log) Problems(where string) (problems []error) {
	say := func(bad bool, english, portuguese string, args ...any) {
		if bad {
			problems = append(problems, bilingual.Errorf("%s."+english, "%s."+portuguese, append([]any{where}, args...)...))
		}
	}
	say(len(l.Match) == 0,
		`match is missing: name a member of the content and its column in the log, such as match = { to = "To" }`,
		`match falta: indique um membro do conteúdo e a coluna dele no log, como match = { to = "To" }`)
	say(l.Within < 0, "within = %s: not negative", "within = %s: não pode ser negativo", l.Within)
	var earlier []string
	for _, table := range []struct {
		key     string
		columns map[string]string
	}{{"match", l.Match}, {"told", l.Told}} {
		for _, member := range slices.Sorted(maps.Keys(table.columns)) {
			say(slices.Contains(strings.Split(member, "."), ""), "%s: %q is no member: write keys joined by dots",
				"%s: %q não é um membro: escreva chaves unidas por pontos", table.key, member)
			say(strings.TrimSpace(table.columns[member]) == "", "%s: the column of %q is empty",
				"%s: a coluna de %q está vazia", table.key, member)
			for _, other := range earlier {
				overlap := strings.HasPrefix(member+".", other+".") || strings.HasPrefix(other, member+".")
				say(overlap, "%s: %q and %q overlap: a value is either matched or told, and only once",
					"%s: %q e %q se sobrepõem: um valor fica em match ou em told, e só uma vez", table.key, member, other)
			}
			earlier = append(earlier, member)
		}
	}
	for _, said := range slices.Concat(l.Sent, l.NotSent) {
		say(strings.Index(said, "=") < 1, "sent and not_sent take COLUMN=VALUE, not %q",
			"sent e not_sent recebem COLUNA=VALOR, e não %q", said)
	}
	for _, said := range l.Sent {
		say(slices.Contains(l.NotSent, said), "sent and not_sent both have %q", "sent e not_sent têm ambos %q", said)
	}
	return problems
}

// LogReport says how the lines of logs without event ids were matched to the wanted effects of one kind.
type LogReport struct {
	Matched int64    `json:"matched"`           // lines that are of exactly one effect
	Unclear int64    `json:"unclear"`           // lines that may be of an effect, but prove nothing
	Review  int64    `json:"review"`            // effects that a person has to decide
	Reviews []Review `json:"reviews,omitempty"` // the first ones
	Stray   int64    `json:"stray"`             // lines that match nothing
	Strays  []Line   `json:"strays,omitempty"`  // the first ones
	// Reserved are effects in doubt that a sender holds or has given back. They stay as they are, so they may be sent.
	Reserved int64 `json:"reserved,omitempty"`
	// OtherAmounts counts the effects that the ledger does not have as done, and whose lines have other amounts.
	// FirstOtherAmounts has some of them.
	OtherAmounts      int64        `json:"other_amounts,omitempty"`
	FirstOtherAmounts []Difference `json:"first_other_amounts,omitempty"`
	// SentTwice counts the done effects with two messages that stand. FirstSentTwice has some of them.
	SentTwice      int64    `json:"sent_twice,omitempty"`
	FirstSentTwice []Repeat `json:"first_sent_twice,omitempty"`

	Account Account `json:"account,omitzero"`
	// LastLine is the time of the latest line, whatever that line means. The export was made no earlier.
	LastLine time.Time `json:"-"`
}

// Line is a line of a log.
type Line struct {
	File   string            `json:"file"`
	Line   int64             `json:"line"`
	At     time.Time         `json:"at,omitzero"`
	Values map[string]string `json:"values,omitempty"` // of the matched and told members, by column
}

// Review is an effect of which the log does not show whether it was sent.
type Review struct {
	Key    string `json:"key"`
	Cause  string `json:"cause"`
	Line   Line   `json:"line"` // one that may be of this effect
	Reason string `json:"reason"`
	Why    error  `json:"-"` // the reason, for people
}
